import Blobs
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Pictures
import Semaphores
import TupleSpace

/// Previews of the pages to which posts link. Servers fetch the pages (`PreviewFetcher`). Here are the rules, and what all servers share.
package struct PreviewService: BlogService {
    /// The time for which no server asks again for a page without a preview.
    private static let emptyLifetime = TimeSpan.days(1)
    /// New previews stay for this time, even if no post has the link: somebody may undo the deletion of the post.
    private static let looseLifetime = TimeSpan.hours(1)
    /// The time for which servers remember that one of them has made a preview.
    package static let memory = Duration.seconds(600)
    /// Pages ask for pictures of 1200 by 630 pixels. Posts show a small version.
    private static let pictureBytes = 256 << 10
    /// Pixels of each side. Sites count their readers by smaller pictures.
    private static let leastSide = 32

    package let database: BlogDatabase
    let pictures: PictureService
    /// Processes one picture at a time.
    let turns: FairSemaphore

    package init(database: BlogDatabase, pictures: PictureService, turns: FairSemaphore) {
        self.database = database
        self.pictures = pictures
        self.turns = turns
    }

    // MARK: - Making previews

    /// The link of a new post whose page has to be fetched, and the post's author.
    package func missing(in post: TupleID) -> (link: PreviewedLink, author: AccountName)? {
        index.read { state in
            guard state.previews.link(of: post) != nil,
                let link = state.previews.latestLink(of: post),
                state.previewCards.lacksPreview(post, link)
            else { return nil }
            return state.author(ofPost: post).map { (link, $0) }
        }
    }

    /// Whether visitors can read a post here. Only then may the linked site learn which site asks.
    package func isPublic(_ post: TupleID) -> Bool { index.read { $0.access(for: nil).allows(post) } }

    package func isMissing(_ link: PreviewedLink) -> Bool { index.read { $0.previewCards.lacksPreview(link) } }

    /// The latest posts with links. A server that starts looks at those of the last minutes.
    package var latestPosts: [TupleID] {
        let first = clock.firstID(at: clock.now - TimeSpan(Self.memory) / 2)
        return index.read { $0.previews.latest }.filter { $0 >= first }
    }

    /// The work of making one preview.
    package func claim(for link: PreviewedLink) -> Claim {
        Claim(.linkPreview(digest: .unsigned(link.digest)), of: database)
    }

    /// Gives a preview to all servers, in place of a former one.
    /// - Parameters:
    ///   - card: without a title if the page has no preview.
    ///   - picture: a file of any format, from any stranger.
    ///   - claim: this server's claim, which ends.
    /// - Returns: false if the claim had expired. Then nothing is stored, because another server may have the work.
    @discardableResult
    package func keep(_ card: PreviewCard, picture: [UInt8]?, after claim: Claim) async throws -> Bool {
        let card = card.plain()
        // A page may be gone for a while, or for good. Its former preview is better than none.
        if card.title.isEmpty, index.read({ $0.previewCards.hasCard(of: card.link) }) {
            return try await claim.finish(rememberedFor: Self.memory)
        }
        var record: PictureRecord?
        // A page without a usable picture still has a title.
        do {
            if let picture { record = try await self.record(of: picture) }
        } catch let error as PictureError where error.isFinal {
            // Many sites have pictures that cannot be read. Operators can do nothing about that.
        } catch {
            log.record(error, failingTo: "store the picture of a link preview")
        }
        let lease: Timeout = card.title.isEmpty ? .lasting(Self.emptyLifetime) : .forever
        return try await claim.finish(
            rememberedFor: Self.memory,
            [
                .takeIfAny(space: BlogSpaces.media, .init(PreviewCard.template(of: card.link))),
                .write(card.fields(record), to: BlogSpaces.media, lease: lease),
            ])
    }

    /// Stores the small version of a picture.
    private func record(of file: [UInt8]) async throws -> PictureRecord? {
        // People's own pictures are more important.
        guard pictures.pictureRoom.map({ $0 > BlogLimits.pictureBytesForStaff }) ?? true
        else { return nil }
        // Make sure that the secret exists, because it signs the picture's address.
        _ = try await database.clusterSecret()
        let made = try await turns.run {
            try await pictures.processor.process(try pictures.uploads.file(of: file), PictureRequest(.post))
        }
        let version = made.small ?? made.full
        guard version.bytes.count <= Self.pictureBytes, min(version.width, version.height) >= Self.leastSide else {
            return nil
        }
        var files = PictureRecord.Files(
            full: try await pictures.blobs.add(version.bytes), byteCount: version.bytes.count)
        files.blurhash = made.blurhash
        return PictureRecord(
            owner: PreviewCard.owner, type: version.format.rawValue, description: "", width: version.width,
            height: version.height, files: files)
    }

    // MARK: - Deleting previews

    /// Deletes previews that no post shows.
    package func prune(_ permit: JobPermit) async throws {
        let now = permit.time
        let (cards, isOn) = index.read { ($0.previews.entries, $0.previewCards.makesPreviews) }
        guard isOn else {
            if !cards.isEmpty { try await database.takeAll(PreviewCard.all, BlogSpaces.media) }
            return
        }
        let before = clock.firstID(at: now - Self.looseLifetime)
        let old = cards.filter { $0.value.id < before }.sorted { $0.key < $1.key }
        let loose = index.read(each: old) { $0.previews.isUsed($1.key) ? nil : $1.value.id }.compactMap { $0 }
        let others = Set(cards.values.map(\.id)).subtracting(loose).sorted()
        for id in loose + others.dropLast(BlogLimits.previews) {
            _ = try await server.take(id, from: BlogSpaces.media)
        }
    }
}

extension PreviewService {
    /// Whether the servers make previews.
    package var isOn: Bool { index.read { $0.previewCards.makesPreviews } }

    /// The same, for programs without an index.
    package func readIsOn() async throws -> Bool {
        let choice = try await server.read(
            PreviewChoice.template, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable)
        let addresses = try await server.readAllPages(ServedAddress.template, from: BlogSpaces.settings)
        return PreviewChoice.makesPreviews(
            choice.tuple.flatMap { PreviewChoice($0.tuple.fields) },
            at: addresses.compactMap { ServedAddress($0.tuple.fields)?.address })
    }

    /// Whether an admin has decided about previews, or has no choice.
    package var isDecided: Bool {
        index.read { [.on, .off].contains($0.previews.choice.value) }
    }

    package func turn(on isOn: Bool, by user: SignedInUser) async throws {
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, steps(toTurnOn: isOn, user.name)))
    }

    package func turn(on isOn: Bool, byOperator name: AccountName) async throws {
        try await database.submit(BlogTransaction(steps(toTurnOn: isOn, name)))
    }

    private func steps(toTurnOn isOn: Bool, _ name: AccountName) -> [Transaction.Step] {
        let choice = isOn ? PreviewChoice.on : .off
        return choice.steps + [.auditEntry("describe the site", name, "link previews: \(choice.rawValue)")]
    }
}
