import Blobs
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Localization
import Pictures
import RecordCoding
import Sodium
import TupleSpace

/// A picture as it is served.
package struct ServedPicture: Sendable {
    package var content: any OpenBlob
    /// Nil if the bytes are no picture, video or sound, whatever type the tuple names.
    package var type: ServedType?
    /// Whether everybody may see it.
    package var isForAll: Bool
}

/// A picture that the reader may see, before its file is opened.
package struct FoundPicture: Sendable {
    var record: PictureRecord
    var content: Value
    /// Whether everybody may see it.
    package var isForAll: Bool
    /// Whether it is on its owner's profile.
    package var isOnProfile = false

    /// Distinguishes the picture from the one that was at the same address before a server made it smaller.
    package var version: String { "\(record.width)" }
}

extension PictureService {
    // MARK: - Who may see a picture

    /// A picture as a page or a client shows it.
    /// - Parameter post: the post that shows the picture. Remote pictures have an address only within their post.
    package func shown(
        _ image: AttachedPicture, of owner: AccountName, in post: TupleID? = nil, for reader: AccountName?
    ) -> ShownPicture {
        index.read { state in
            post.flatMap { image.proxied(in: $0, of: owner, state.settings.secret) }
                ?? state.pictureAccess.shown(image, of: owner, for: reader)
        }
    }

    /// An upload as its owner sees it. The record may be newer than that in the index.
    package func shown(upload id: TupleID, _ record: PictureRecord) -> ShownPicture {
        index.read { $0.pictureAccess.shown(AttachedPicture(id, record), record, of: record.owner, for: record.owner) }
    }

    /// A picture as other instances get it.
    package func sent(_ image: AttachedPicture, of owner: AccountName) -> ShownPicture {
        index.read { $0.pictureAccess.sent(image, of: owner) }
    }

    /// A picture with the addresses for an app, which sends no token when it loads pictures.
    package func signed(_ picture: ShownPicture, for session: SessionRecord?) -> ShownPicture {
        guard picture.needsReader, let session else { return picture }
        let query = index.read { $0.pictureKeys.query(for: picture.image.id, of: session) }
        var signed = picture
        signed.address += query
        signed.small?.address += query
        return signed
    }

    /// Whether everybody may see the person's avatar and header.
    package func hasPublicProfile(_ name: AccountName) -> Bool {
        index.read { $0.pictureAccess.hasPublicProfile(name) }
    }

    /// The address of an avatar or header for an app.
    package func address(ofProfilePicture id: TupleID, of owner: AccountName, for session: SessionRecord?) -> String {
        index.read { state in
            guard !state.pictureAccess.hasPublicProfile(owner) else { return "/media/\(id)" }
            return state.pictureAccess.address(ofClosedProfilePicture: id, of: owner, for: session)
        }
    }

    package func descriptions(ofProfile account: Account) -> ProfileDescriptions {
        let profile = account.shownProfile
        var descriptions = ProfileDescriptions()
        if let person = account.remote, account.standing == .active {
            descriptions.avatar = person.avatarDescription
            descriptions.header = person.headerDescription
        }
        guard profile.avatar != nil || profile.header != nil else { return descriptions }
        index.read { state in
            func description(_ picture: TupleID?) -> String {
                picture.flatMap { state.media[$0] }.map {
                    $0.owner == account.name ? $0.description : ""
                }
                    ?? ""
            }
            descriptions.avatar = description(profile.avatar)
            descriptions.header = description(profile.header)
        }
        return descriptions
    }

    /// - Parameter isSmall: whether to open the small version, if there is one.
    /// - Returns: nil in the same cases as `findPicture`.
    package func picture(
        _ id: TupleID, isSmall: Bool = false, key: String?, for reader: Reader?
    ) async throws -> ServedPicture? {
        guard let found = try await findPicture(id, key: key, for: reader) else { return nil }
        return try await open(found, isSmall: isSmall)
    }

    /// - Parameters:
    ///   - key: the signature at the end of the picture's address; nil if there is none.
    ///   - reader: the user who asks; nil if they are not signed in.
    /// - Returns: nil if there is no such picture or the reader may not see it. The two look the same, so that guesses reveal nothing.
    ///   It finds no PDF: see `PDFFiles`.
    package func findPicture(_ id: TupleID, key: String?, for reader: Reader?) async throws -> FoundPicture? {
        guard index.isServing else { throw BlogError.reading }
        let named = key.flatMap { key in index.read { $0.pictureKeys.session(namedBy: key, of: id) } }
            .flatMap(index.user(by:))?.reader
        // An app gets such an address from the routes for moderators, whatever its other scopes are.
        let seesReports = reader?.isStaff == true || named?.hearsOfReports == true
        if let copy = index.read({ state in
            state.pictureAccess.reportedCopy(of: id).flatMap { copy in
                let hasKey = key.map { state.pictureKeys.admits($0, toReported: id, of: copy.owner) } ?? false
                return hasKey || seesReports ? copy : nil
            }
        }) {
            return copy.isReady && copy.kind != .pdf ? FoundPicture(record: copy, content: .null, isForAll: false) : nil
        }
        guard let (record, content) = try await current(id), record.isReady, record.kind != .pdf else { return nil }
        let owner = record.owner
        let (isOnProfile, isForAll) = index.read {
            ($0.pictureAccess.isOnProfile(picture: id, of: owner), $0.pictureAccess.isPublic(picture: id, of: owner))
        }
        let found = FoundPicture(record: record, content: content, isForAll: isForAll, isOnProfile: isOnProfile)
        if isForAll || isShown(id, of: owner, to: [reader, named].compactMap { $0 }, key: key) { return found }
        guard seesReports else { return nil }
        // A report does not keep every picture of its posts.
        let posts = index.read { $0.pictureAccess.posts(showing: id, of: owner) }
        return try await database.reportedPosts(of: owner, evenIfResolved: false).isDisjoint(with: posts) ? nil : found
    }

    private func isShown(_ id: TupleID, of owner: AccountName, to readers: [Reader], key: String?) -> Bool {
        index.read { state in
            readers.contains { $0.name == owner || state.pictureAccess.isShown(picture: id, of: owner, to: $0) }
                || key.map { state.pictureKeys.admits($0, to: id, of: owner) } ?? false
        }
    }

    /// Opens a picture of the site, which everybody may see.
    package func open(_ picture: SitePicture, isSmall: Bool) async throws -> ServedPicture {
        guard let (record, content) = try await stored(picture.id) else { throw BlogError.noRecord }
        return try await open(FoundPicture(record: record, content: content, isForAll: true), isSmall: isSmall)
    }

    package func open(_ found: FoundPicture, isSmall: Bool) async throws -> ServedPicture {
        do {
            let open = try await open(found.record, found.content, isSmall: isSmall)
            let format = PictureFile.format(beginning: try await open.read(at: 0, upTo: 16))
            let type = format?.rawValue ?? (found.record.kind.isPicture ? "" : found.record.type)
            return ServedPicture(content: open, type: ServedType(rawValue: type), isForAll: found.isForAll)
        } catch let failure as BlobFailure where failure.kind == .outOfOrder {
            throw BlogError(.outOfOrder, "This picture cannot be shown now.")
        } catch let failure as BlobFailure {
            throw BlogError(.notReady, Phrase(verbatim: failure.description.sentence))
        }
    }

    func open(_ record: PictureRecord, _ content: Value, isSmall: Bool) async throws -> any OpenBlob {
        guard let files = record.files else { return BytesInMemory(content.bytes ?? []) }
        if let recording = files.recording, !isSmall || files.small == nil {
            return PartedFile(recording.parts, byteCount: files.byteCount, in: blobs)
        }
        let blob = isSmall ? files.small?.blob ?? files.full : files.full
        guard let open = try await blobs.open(blob) else {
            throw BlogError(.notReady, "This picture is not available right now. Try again in a minute.")
        }
        return open
    }

    /// The record of a picture, without the bytes.
    package func image(_ id: TupleID) async throws -> PictureRecord? { try await current(id)?.record }

    /// Reads a pending upload again from the leader, because another server may have reported already that it is ready.
    private func current(_ id: TupleID) async throws -> (record: PictureRecord, content: Value)? {
        let found = try await stored(id)
        return found?.record.isProcessing == true ? try await stored(id, .linearizable) : found
    }

    /// The hash of the picture's bytes, which is the same for copies of a picture.
    package func digest(ofPicture id: TupleID) async throws -> [UInt8] {
        guard let (record, content) = try await stored(id) else { return [] }
        return (record.files?.recording?.source ?? record.files?.full)?.bytes ?? SHA256.hash(content.bytes ?? [])
    }

    /// - Returns: the record, and the tuple's last field.
    func stored(
        _ id: TupleID, _ consistency: Consistency = .local
    ) async throws -> (record: PictureRecord, content: Value)? {
        func read(_ consistency: Consistency) async throws -> StoredTuple? {
            try await server.readAll(
                PictureRecord.template, from: BlogSpaces.media, page: Page(only: id), consistency: consistency
            ).tuples.first
        }
        var found = try await read(consistency)
        // The picture may be so new that this server does not have it yet.
        if found == nil, consistency == .local { found = try await read(.linearizable) }
        guard let row = PictureRecord.layout.row(found), let record = PictureRecord(row.fields) else { return nil }
        return (record, row[.content])
    }

    /// The images for a new post.
    /// - Throws: `invalid` if there is no such image, or it belongs to somebody else.
    package func images(_ ids: [TupleID], of user: SignedInUser) async throws -> [AttachedPicture] {
        var images: [AttachedPicture] = []
        for id in ids.prefix(BlogLimits.picturesPerClubPost + 1) {
            // Read the newest version: apps describe a picture, perhaps at another server, and post it at once.
            guard let (record, _) = try await stored(id, .linearizable), record.owner == user.name else {
                throw Self.noPicture(id)
            }
            images.append(AttachedPicture(id, record))
        }
        return images
    }
}
