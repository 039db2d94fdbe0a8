import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Changes to stored pictures, and how long they are kept.
extension PictureService {
    /// Sets the description of a picture, for people who cannot see it. Posts with the picture keep the former one: see `PostService.describe`.
    package func describe(_ id: TupleID, _ description: String, as user: SignedInUser) async throws -> AttachedPicture {
        try Self.check(description)
        return AttachedPicture(id, try await change(id, as: user) { $0.description = description })
    }

    package func focus(_ id: TupleID, on focus: PictureFocus, as user: SignedInUser) async throws {
        _ = try await change(id, as: user) { $0.files?.focus = focus }
    }

    private func change(
        _ id: TupleID, as user: SignedInUser, _ body: (inout PictureRecord) -> Void
    ) async throws -> PictureRecord {
        try await database.check(user)
        // Read the newest version, so that a change at another server is not lost.
        guard let found = try await stored(id, .linearizable), found.record.owner == user.name else {
            throw Self.noPicture
        }
        if found.record.isProcessing {
            guard let changed = try await changePending(id, body) else { return try await change(id, as: user, body) }
            return changed
        }
        var record = found.record
        body(&record)
        let content = record.files?.value ?? found.content
        let result = try await database.server(chargingTo: user.name).replace(
            id, in: BlogSpaces.media, with: Tuple(record.fields(content)))
        guard let result else { throw Self.noPicture }
        await index.wait(for: result.position)
        return record
    }

    /// Deletes a picture that nothing shows.
    package func removePicture(_ id: TupleID, as user: SignedInUser) async throws {
        try await database.check(user)
        guard try await image(id)?.owner == user.name else { throw Self.noPicture }
        let inUse = BlogError(.invalid, "This picture is in use: in a post, a scheduled post or your profile.")
        // The mark of a new post needs no index, but it expires. So an index that lags for longer must not decide.
        let mark = PictureUse.shown.layout.template([.user: .name(user.name), .picture: .id(id)])
        guard try await server.count(mark, in: BlogSpaces.own, consistency: .local).count == 0 else { throw inUse }
        try await database.confirmView()
        let isShown = index.read { state in
            state.pictureAccess.isPosted(picture: id, of: user.name)
                || state.pictureAccess.isShown(picture: id, of: user.name, to: nil)
                || state.ownRecords.isScheduled(picture: id, by: user.name)
        }
        guard !isShown, try await claimRemoval(of: id, by: user.name) else { throw inUse }
        _ = try await server.take(id, from: BlogSpaces.media)
    }

    static let noPicture = BlogError(.notFound, "You have no such picture.")

    static func noPicture(_ id: TupleID) -> BlogError {
        BlogError(.invalid, "You have no picture \(id).")
    }

    /// Those of a post's images that nothing else of the author's shows.
    private func onlyShown(by post: TupleID, _ images: [TupleID], of author: AccountName) -> [TupleID] {
        index.read { state in
            let profile = state.account(author)?.profile
            return images.filter { image in
                if [profile?.avatar, profile?.header].contains(image) { return false }
                let posts = state.picturedPosts.posts(showing: image, by: author)
                return !posts.contains { $0 != post && state.author(ofPost: $0) == author }
                    && !state.ownRecords.isScheduled(picture: image, by: author)
            }
        }
    }

    /// Makes pictures permanent before something is written that shows them. If this server crashes in between, the post still has its pictures.
    /// - Parameter write: must include `steps(toShow:by:)` in its transaction.
    package func holding<Result>(
        _ images: [TupleID], of user: SignedInUser, allowsProcessing: Bool = false,
        while write: () async throws -> Result
    ) async throws -> Result {
        guard !images.isEmpty else { return try await write() }
        try await checkProcessed(images, allowsProcessing: allowsProcessing)
        try await show(images, by: user.name)
        do { return try await write() } catch {
            // If the outcome is unknown, the post may exist and needs its pictures.
            if (error as? Failure)?.code != .outcomeUnknown { await leave(images, by: user.name) }
            // The transaction may have failed because a picture was deleted. If that cannot be checked, the caller gets the first error.
            guard (error as? Failure)?.code ?? .statementFailed == .statementFailed,
                let removed = try? await removedPicture(among: images, by: user.name)
            else { throw error }
            throw Self.noPicture(removed)
        }
    }

    /// Keeps pictures for as long as a post or profile shows them. Anybody can write tuples that name any image, so only the user's own images change.
    package func show(_ images: [TupleID], by name: AccountName) async throws {
        for id in Set(images).prefix(BlogLimits.picturesPerClubPost) where try await image(id)?.owner == name {
            _ = try await server.renew(id, in: BlogSpaces.media, lease: .forever)
        }
    }

    /// Like `expire`, after a change that must not fail because of this. In case of doubt, the pictures stay.
    package func leave(_ images: [TupleID], of post: TupleID = TupleID.zero, by name: AccountName) async {
        await log.attempt(to: "let unused pictures expire") { try await expire(images, of: post, by: name) }
    }

    /// Lets those of the user's images expire that nothing else shows. An old index may not know of a newer post, so this confirms the view.
    /// - Parameter delay: nil for the time that any unused picture stays.
    package func expire(_ images: [TupleID], of post: TupleID, by name: AccountName, after delay: TimeSpan? = nil)
        async throws
    {
        guard !images.isEmpty else { return }
        try await database.confirmView()
        let unused = Array(onlyShown(by: post, images, of: name).prefix(BlogLimits.picturesPerClubPost))
        for id in unused where try await image(id)?.owner == name {
            let lease = Timeout.lasting(delay ?? looseImageLifetime)
            _ = try await server.renew(id, in: BlogSpaces.media, lease: lease)
            try await release(id, by: name)
        }
        // The user may have posted one of them meanwhile.
        try await database.catchUp(.local)
        try await show(Array(Set(unused).subtracting(onlyShown(by: post, unused, of: name))), by: name)
    }
}
