import BlogIndexing
import BlogStore
import Federation
import Localization
import Semaphores
import TupleSpace

package struct AccountImport: Equatable, Sendable {
    /// The number of new posts.
    package var posts = 0
    /// The number of posts that were here already.
    package var knownPosts = 0
    /// The number of new follows, mutes, blocks, bookmarks and other personal entries.
    package var marks = 0
    package var leftOut = SkippedItems()
    /// The number of entries that wait for other instances.
    package var waiting = 0
    /// Whether the stored failures may lack some of the entries that were left out.
    package var hasUnlistedFailures = false
}

/// Adds exported data to an account. It acts through the other services, so their rules and limits apply.
package final class ImportService: BlogService {
    package let database: BlogDatabase
    package let pictures: PictureService
    let timelines: TimelineService
    let posts: PostService
    let relationships: RelationshipService
    let accounts: AccountService
    package let federation: FederationService
    let site: SiteService
    let exports: ExportService
    /// Account archives during their upload, at most one per person.
    package let uploads: UploadSpace
    let pictureTurns: FairSemaphore
    package var queue: ImportQueue { ImportQueue(database: database) }
    var subjects: RowSubjects { RowSubjects(database: database, federation: federation) }

    init(
        database: BlogDatabase, pictures: PictureService, timelines: TimelineService, posts: PostService,
        relationships: RelationshipService, accounts: AccountService, federation: FederationService, site: SiteService,
        exports: ExportService, uploads: UploadSpace, pictureTurns: FairSemaphore
    ) {
        self.database = database
        self.pictures = pictures
        self.timelines = timelines
        self.posts = posts
        self.relationships = relationships
        self.accounts = accounts
        self.federation = federation
        self.site = site
        self.exports = exports
        self.uploads = uploads
        self.pictureTurns = pictureTurns
    }

    /// The number of entries that are written at the same time, because each one waits for a round trip in the cluster.
    private static let writtenAtOnce = 16

    /// Imports data from another service or an earlier account. Posts keep their times, and nobody is notified of them. Existing data stays
    /// unchanged, so a second import adds nothing twice and continues where the first one ended. Entries that need another instance go on in the background.
    /// - Parameter progress: called with the number of finished entries and the number of all.
    package func importData(
        _ export: AccountExport, as user: SignedInUser, progress: @Sendable (Int, Int) -> Void = { _, _ in }
    ) async throws -> AccountImport {
        try await importData(export, from: nil, as: user, progress: progress)
    }

    /// - Parameter archive: has the pictures; nil to import only their descriptions.
    /// - Parameter unread: the entries that the file's reader left out. They are stored with the failures, but are not in the result.
    package func importData(
        _ export: AccountExport, from archive: (any ImportedPictures)?, unread: SkippedItems = SkippedItems(),
        as user: SignedInUser,
        progress: @Sendable (Int, Int) -> Void
    ) async throws -> AccountImport {
        try exports.memory.beginImport(by: user.name)
        defer { exports.memory.endImport(by: user.name) }
        let known = try await exports.export(of: user)
        try checkFollowers(of: user.name, mayRead: export, over: known)
        var export = export
        if let site = export.site, federation.ownAddress?.owns(site) != true {
            // A local user with the same name is somebody else.
            export.mapNames { $0.isRemote ? $0 : AccountName("\($0.plain)@\(site)") }
        }
        let remote = subjects.separate(&export, known, of: user.name)
        var result = try await write(export, over: known, from: archive, as: user, progress: progress)
        var skipped = unread
        skipped.add(result.leftOut)
        try await ImportHandover(imports: self, user: user).run(
            remote.rows, retrying: remote.all, skipped: skipped, &result)
        return result
    }

    /// An import turns on the approval of followers, but that keeps the present ones.
    private func checkFollowers(of name: AccountName, mayRead export: AccountExport, over known: AccountExport)
        throws(BlogError)
    {
        guard export.personal.preferences.approvesFollowers, !known.personal.preferences.approvesFollowers,
            (export.posts + export.scheduled).contains(where: { $0.visibility == .private }),
            index.read({ !$0.followers.names(of: name).isEmpty })
        else { return }
        throw BlogError(
            .conflict,
            "These posts were only for approved followers, but people follow you here without approval. Turn on “I approve who follows me” in your preferences, remove the followers who should not read the posts, and import again."
        )
    }

    /// Imports the entries that need no other instance.
    private func write(
        _ export: AccountExport, over known: AccountExport, from archive: (any ImportedPictures)?,
        as user: SignedInUser,
        progress: @Sendable (Int, Int) -> Void
    ) async throws -> AccountImport {
        var (export, known) = (export, known)
        let here =
            known.posts.compactMap { post in TupleID(post.id).map { (id: $0, message: post.message) } }
            + formerMessages(of: user.name)
        var plan = ImportPlan(
            export.posts, here: here, clock, hasPictures: archive != nil, postLength: site.current.postLength)
        var result = AccountImport(knownPosts: plan.knownPosts, leftOut: plan.leftOut)
        let ids = Set(here.map(\.id))
        func key(_ name: AccountName) -> AccountName {
            index.read { $0.federation.account(handle: name.plain)?.name } ?? name
        }
        export.mapNames(key)
        known.mapNames(key)
        let marks = newMarks(export, known, of: user.name, &result.leftOut)
        let bookmarks = newBookmarks(export, known, of: user.name, &result.leftOut)
        if let archive {
            // Refuse the import now if the quota or the free space is too small. Posts without their pictures would not
            // get them from a second import.
            let pictures = plan.rounds.joined().flatMap(\.pictures) + export.scheduled.flatMap(\.pictures)
            try self.pictures.checkRoom(forArchive: archive.byteCount(of: pictures), of: user)
        }
        // The posts must never have more readers than they had, so this comes first, and a failure ends the import.
        try await accounts.set(known.personal.preferences.narrowed(by: export.personal.preferences), as: user)
        let total = plan.count + marks.count + bookmarks.count
        var done = 0
        for round in plan.rounds {
            try await each(round) { [self, ids = plan.ids] post in
                var (draft, leftOut) = try await add(post.pictures, of: archive, to: self.draft(post), as: user)
                let outcome = try await attempt("Posts") {
                    try await linking(draft, like: post, ids, &leftOut) { try await self.posts.post($0, as: user) }
                }
                return (post.id, leftOut, outcome)
            } then: { name, leftOut, outcome in
                done += 1
                progress(done, total)
                result.leftOut.add(leftOut)
                guard let id = result.leftOut.take(outcome) else { return }
                // A post with the same text and time is the same post, even if that becomes clear only now.
                if ids.contains(id) { result.knownPosts += 1 } else { result.posts += 1 }
                plan.ids[name] = id
            }
        }
        try await OldLinks(database: database).record(export, plan.ids, of: user)
        for post in export.scheduled {
            let outcome = try await attempt("Scheduled posts") {
                try await schedule(post, plan.ids, of: known, from: archive, as: user)
            }
            guard let leftOut = result.leftOut.take(outcome) ?? nil else { continue }
            result.leftOut.add(leftOut)
            result.posts += 1
        }
        // One record has the settings for somebody whom the user follows and mutes, so these two must not be written at the same time.
        for marks in [marks.filter(\.isFollow), marks.filter { !$0.isFollow }] {
            try await each(marks) { [self] mark in
                try await attempt(mark.name) { try await set(mark, as: user) }
            } then: { outcome in
                done += 1
                progress(done, total)
                if result.leftOut.take(outcome) != nil { result.marks += 1 }
            }
        }
        for posts in bookmarks.batches(of: Self.writtenAtOnce) {
            try await bookmark(posts, as: user, &result)
            done += posts.count
            progress(done, total)
        }
        let missing = try await complete(with: export.personal, plan.ids, as: user) { what, body in
            if result.leftOut.take(try await attempt(what, body)) != nil { result.marks += 1 }
        }
        result.leftOut.add(missing)
        _ = result.leftOut.take(try await attempt("Profile") { try await complete(export.profile, as: user) })
        if let archive {
            let outcome = try await attempt("Profile pictures") {
                try await completePictures(of: export, from: archive, as: user)
            }
            _ = result.leftOut.take(outcome)
        }
        return result
    }

    /// The texts of the user's posts before they were edited.
    private func formerMessages(of name: AccountName) -> [(id: TupleID, message: String)] {
        index.read { $0.people.number(of: name).map($0.facts.edits) ?? [] }.map { ($0.post, $0.message) }
    }

    /// - Parameter then: called for one result after the other.
    private func each<Item: Sendable, Result: Sendable>(
        _ items: [Item], _ body: @escaping @Sendable (Item) async throws -> Result, then: (Result) -> Void
    ) async throws {
        try await withThrowingTaskGroup(of: Result.self) { group in
            for (number, item) in items.enumerated() {
                if number >= Self.writtenAtOnce, let result = try await group.next() { then(result) }
                group.addTask { try await body(item) }
            }
            for try await result in group { then(result) }
        }
    }

    /// Catches problems with a single entry, so that the import continues with the others.
    private func attempt<Done>(
        _ what: Phrase, _ body: () async throws -> Done
    ) async throws -> Result<Done, SkippedItems.Refusal> {
        do {
            return .success(try await body())
        } catch let problem as BlogError where ![.signedOut, .notReady, .outOfOrder, .noRoom].contains(problem.kind) {
            return .failure(.init(what, problem.phrase))
        } catch let problem as PostError {
            return .failure(.init(what, problem.phrase))
        } catch let failure as Failure where failure.code == .notAllowed {
            return .failure(.init(what, Phrase("you may not write there")))
        }
    }

    // MARK: - Posts

    /// - Returns: the parts that could not be imported, or nil if the post was here already.
    private func schedule(
        _ post: AccountExport.Post, _ ids: [String: TupleID], of known: AccountExport,
        from archive: (any ImportedPictures)?,
        as user: SignedInUser
    ) async throws -> SkippedItems? {
        func isPresent(_ message: String) -> Bool {
            known.scheduled.contains { $0.time == post.time && $0.message == message }
        }
        // After the import of a single file, the post has descriptions instead of its pictures.
        let described = ImportPlan.message(post.message, describing: post.pictures)
        guard !isPresent(post.message), !isPresent(described) else { return nil }
        guard let time = post.time, time > clock.now else {
            throw BlogError(.invalid, "Their time has passed.")
        }
        let pictures = post.pictures.filter { archive != nil && $0.path != nil }.prefix(ImportPlan.pictureLimit)
        var (draft, leftOut) = try await add(Array(pictures), of: archive, to: draft(post), as: user)
        for picture in post.pictures where !pictures.contains(picture) {
            leftOut.add("Pictures of scheduled posts", draft.describe(picture) ? nil : picture.description)
        }
        guard !isPresent(draft.message) else { return nil }
        draft.written = nil
        _ = try await linking(draft, like: post, ids, &leftOut) { try await posts.schedule($0, at: time, as: user) }
        return leftOut
    }

    // MARK: - The rest

    private enum NewMark: Sendable {
        case relation(Relation, AccountName, FollowOptions?)
        case topic(String)

        var isFollow: Bool { if case .relation(.follow, _, _) = self { true } else { false } }

        var name: Phrase {
            switch self {
            case .relation(_, let name, _): Phrase(verbatim: name.text)
            case .topic(let name): Phrase(verbatim: name)
            }
        }
    }

    private func newMarks(
        _ export: AccountExport, _ known: AccountExport, of name: AccountName, _ leftOut: inout SkippedItems
    ) -> [NewMark] {
        var marks: [NewMark] = []
        let blocked = Set(known.blocked + export.blocked.compactMap { accounts.account(named: $0.plain)?.name })
        for (names, relation, there) in [
            (export.following, Relation.follow, known.following), (export.muted, .mute, known.muted),
            (export.blocked, .block, known.blocked),
        ] {
            // Somebody can be on several lists.
            var (there, seen) = (Set(there), Set<AccountName>())
            for name in names {
                guard let account = accounts.account(named: federation.localName(of: name.plain) ?? name.plain) else {
                    if relation == .block, let site = federation.ownAddress,
                        case .name(let handle)? = RemoteAddress(name.plain.text, at: site)
                    {
                        // The instance cannot be asked. The block holds for the first actor who arrives with this handle.
                        if there.insert(AccountName(handle)).inserted {
                            marks.append(.relation(.block, AccountName(handle), nil))
                        }
                    } else if relation == .follow, blocked.contains(name) {
                        leftOut.add("Follows of people you block", name.text)
                    } else if name.isRemote {
                        leftOut.add("People on other instances who were not found", name.text)
                    } else {
                        leftOut.add("People who have no account here", name.text)
                    }
                    continue
                }
                // The file with the lists has no options, and may have been imported first.
                let known = known.followOptions[account.name] ?? FollowOptions()
                let hasNewOptions = relation == .follow && known.adding(export.followOptions[name] ?? known) != known
                guard seen.insert(account.name).inserted, !there.contains(account.name) || hasNewOptions else {
                    continue
                }
                if relation == .follow, blocked.contains(account.name) {
                    leftOut.add("Follows of people you block", name.text)
                    continue
                }
                let options = export.followOptions[name]
                if relation == .mute, let end = options?.mutedUntil, end <= clock.now {
                    leftOut.add("Mutes that have ended", name.text)
                    continue
                }
                marks.append(.relation(relation, account.name, options))
            }
        }
        return marks + Set(export.topics).subtracting(known.topics).sorted().map { .topic($0) }
    }

    private func newBookmarks(
        _ export: AccountExport, _ known: AccountExport, of name: AccountName, _ leftOut: inout SkippedItems
    ) -> [TupleID] {
        var (posts, seen) = ([TupleID](), Set(known.bookmarks.map(\.id)))
        for post in export.bookmarks where seen.insert(post.id).inserted {
            let id = TupleID(post.id)
            // A post that is hidden from the user counts as missing, so that the result does not reveal it.
            let author = id.flatMap { id in
                index.read { $0.access(for: .member(name)).allows(id) ? $0.author(ofPost: id) : nil }
            }
            guard let id, let author, ["", author].contains(post.user) else {
                leftOut.add("Bookmarks of posts that are not here", id == nil ? post.id : nil)
                continue
            }
            posts.append(id)
        }
        return posts
    }

    /// Bookmarks are listed in the order of their writing. A transaction keeps that order, and concurrent writes do not.
    private func bookmark(_ posts: some Collection<TupleID>, as user: SignedInUser, _ result: inout AccountImport)
        async throws
    {
        var transaction = BlogTransaction(as: user, federating: .nothing)
        for post in posts { _ = transaction.set(.bookmark(by: user.name, post: post)) }
        switch try await attempt("Bookmarks", { try await database.commit(transaction) }) {
        case .success: result.marks += posts.count
        case .failure(let refusal): result.leftOut.add(refusal.text, count: posts.count)
        }
    }

    private func set(_ new: NewMark, as user: SignedInUser) async throws {
        switch new {
        case .relation(.follow, let name, let options?):
            guard name != user.name else { throw BlogError(.invalid, "This is your own account.") }
            let all = relationships.followOptions(of: user.name, about: name).adding(options)
            try await relationships.follow(name, all, as: user)
            // The file with the lists may have made the follow already.
            try await relationships.setFollowOptions(all, about: name, as: user)
        case .relation(.mute, let name, let options?):
            let seconds = options.mutedUntil.map { $0.since(clock.now).wholeSeconds + 1 }
            try await relationships.mute(name, hearsThem: options.hearsMuted, seconds: seconds, as: user)
        case .relation(let relation, let name, _): try await relationships.relate(name, relation, true, as: user)
        case .topic(let topic): try await relationships.follow(topic: topic, true, as: user)
        }
    }

    /// Fills the empty parts of the user's profile. Existing texts stay.
    private func complete(_ profile: Profile, as user: SignedInUser) async throws {
        // The user may have changed the profile during the import.
        let old = try await database.currentAccount(user.name)?.profile ?? user.account.profile
        var new = old
        if old.displayName.isEmpty { new.displayName = profile.displayName }
        if old.note.isEmpty { new.note = profile.note }
        if old.fields.isEmpty { new.fields = profile.fields }
        if new != old { _ = try await accounts.update(new, of: user) }
    }
}

extension SkippedItems {
    struct Refusal: Error {
        var text: Phrase

        init(_ what: Phrase, _ why: Phrase) { text = "\(what): \(why)" }
    }

    /// - Returns: the result, or nil if the entry was refused. The refusal is recorded.
    fileprivate mutating func take<Done>(_ outcome: Result<Done, Refusal>) -> Done? {
        switch outcome {
        case .success(let done): return done
        case .failure(let refusal):
            add(refusal.text)
            return nil
        }
    }
}
