import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import RecordCoding
import Sodium
import TupleSpace

/// Stores remote posts, each once, and links replies to their parents, in whatever order they arrive. They are limited
/// posts, so that threads, searches, reports and rights work as for local posts.
///
/// Several servers may do this at the same time. So a transaction fails if another server has just stored the same
/// post, its parent, or a reply. Then this server looks again.
extension InboxService {
    private static let tries = 8

    // MARK: - Fetched posts

    /// Stores posts that were fetched, and not sent to this site. They notify nobody.
    /// - Parameter notes: the oldest first, so that a reply finds its parent.
    /// - Returns: the posts' local ids, also of those that were known; nil for a post that cannot be stored.
    package func store(_ notes: [FetchedNote]) async throws -> [TupleID?] {
        // An index that is being built may lack the replies to these posts.
        guard index.isServing else { throw BlogError.reading }
        var ids: [TupleID?] = []
        for fetched in notes {
            do { ids.append(try await store(fetched)) } catch is RefusedPost.Reason { ids.append(nil) }
        }
        return ids
    }

    private func store(_ fetched: FetchedNote) async throws -> TupleID? {
        let note = fetched.note
        for _ in 0..<Self.tries {
            let author = federation.identify(fetched.author)
            switch try await presence(of: note.id) {
            case .stored(let id):
                if note.updated != nil { try await refresh(fetched) }
                return id
            case .gone: return nil
            case .unknown: break
            }
            // For other audiences, the readers of a fetched post would be a guess.
            guard [.public, .unlisted].contains(note.audience), !federation.refuses(author),
                federation.setting?.state == .on
            else {
                return nil
            }
            guard try await hasRoom() else { return nil }
            var transaction = BlogTransaction(federating: .nothing)
            guard
                try await self.steps(
                    toStore: note, answering: nil, by: author, isFetched: true, isRelayed: fetched.isRelayed,
                    &transaction)
            else {
                return nil
            }
            try await federation.steps(toRemember: author, in: &transaction)
            do {
                try await database.commit(transaction)
            } catch let failure as Failure where failure.code == .statementFailed {
                // Another server was faster.
                try await database.catchUp(.local)
            }
        }
        return index.read { $0.federation.posts.post(uri: note.id) }
    }

    /// Updates a stored post from a copy that was just fetched.
    package func refresh(_ fetched: FetchedNote) async throws {
        guard let post = federation.post(uri: fetched.note.id), post.author == federation.identify(fetched.author).name,
            let tuple = index.read({ $0.limited[post.id]?.tuple }),
            let stored = try await database.remotePost(in: tuple)
        else { return }
        var transaction = BlogTransaction(federating: .nothing)
        let (note, author) = (fetched.note, federation.identify(fetched.author))
        let isChanged =
            note.updated == nil
            ? refresh(stored, from: note, &transaction) : try await edit(note, by: author, &transaction)
        if isChanged { try await database.commitUnlessChanged(transaction) }
    }

    /// Stores an actor whom a remote post mentions, if there is room.
    package func store(mentioned person: RemotePerson) async throws {
        if try await hasRoom() { try await federation.remember(person) }
    }

    // MARK: - Stored posts

    enum Presence {
        case stored(TupleID)
        /// The post was stored within the last days, and was deleted.
        case gone
        case unknown
    }

    func presence(of uri: String) async throws(Failure) -> Presence {
        if let id = index.read({ $0.federation.posts.post(uri: uri) }) { return .stored(id) }
        let mark = FederationMark.template(FederationMark.digest(ofPost: uri))
        let found = try await server.read(mark, from: FederationSpaces.marks, timeout: .none, consistency: .local)
        guard found.tuple != nil else { return .unknown }
        // Another server may have stored the post a moment ago.
        try await database.catchUp(.local)
        return index.read { $0.federation.posts.post(uri: uri) }.map { .stored($0) } ?? .gone
    }

    // MARK: - Seen posts

    /// A reply to a missing post is announced for a minute: `(SHA-256, answer)` in `FederationSpaces.marks`. After
    /// that, all servers know it.
    private static let announcementLease = Timeout.milliseconds(60_000)

    private static func digest(ofAwaited uri: String) -> [UInt8] { SHA256.hash("awaited \(uri)") }
    private static func announcement(of uri: String) -> Template {
        AwaitedParent.layout.template([.digest: .bytes(digest(ofAwaited: uri))])
    }

    // MARK: - The transaction

    /// The replies that one transaction links to their parent.
    private static let answersAtOnce = 500
    /// The difference between the time of a post and that in its id from which people see the former.
    private static let noticedDifference = TimeSpan.minutes(1)

    /// Adds the steps that store a post, and link it to its parent and to its stored replies.
    /// - Parameters:
    ///   - answered: the parent post, if the caller knows it.
    ///   - isFetched: whether the post was fetched rather than delivered. Then it notifies nobody.
    /// - Returns: false if no local user may read the post.
    /// - Throws: `RefusedPost.Reason` if the post is spam.
    func steps(
        toStore note: Note, answering answered: KnownPost?, by person: RemotePerson, isFetched: Bool,
        isRelayed: Bool = false, _ transaction: inout BlogTransaction
    ) async throws -> Bool {
        guard !note.id.isEmpty, note.id.utf8.count <= Self.longestAddress else { return false }
        let (parent, uri) = try await self.parent(of: note, answered, by: person, &transaction)
        if let parent, isRefused(reply: note, to: parent, by: AccountName(person.name)) { return false }
        guard var post = post(from: note, answering: parent, at: uri, by: person) else { return false }
        try await database.checkForSpam(remote: post)
        // The space opens with the first post, and everything that is older than that is deleted.
        try await database.openLimited()
        let answers = try await answers(to: note.id, &transaction)
        let (now, published) = (clock.now, note.published.map(WallTime.init(milliseconds:)))
        // Ids that were made for a thread can be some milliseconds ahead of the tuples' own.
        let second: UInt64 = 1_000 << 16
        let isParentAhead = parent.map {
            $0.id.isSynthetic && TupleID($0.id.rawValue + second) > clock.firstID(at: now)
        }
        var id: TupleID?
        if isFetched || !answers.isEmpty || isParentAhead ?? false {
            let time = isFetched ? min(published ?? now, now) : now
            id = madeID(at: time, above: parent?.id, below: answers.first?.id)
        }
        let shown = id.map { clock.time(of: $0) } ?? now
        let distance = published?.distance(to: shown) ?? .zero
        if distance > Self.noticedDifference, let written = published, written <= now {
            post.remote?.written = written
        }
        post.isBackfilled = isFetched
        post.remote?.isRelayed = isRelayed
        if let id {
            post.id = id
            transaction.add(PostTuple.stepToRequireUnused(post.id))
        }
        let written = transaction.add(.write(post.fields, to: post.space))
        let idField = id.map { Transaction.Field.value(.id($0)) } ?? written.id
        if let parent {
            let author = AccountName(parent.author)
            transaction.add(Self.link(idField, by: post.user, to: .value(.id(parent.id)), of: author))
        } else if let uri {
            announce(answer: idField, to: uri, &transaction)
        }
        transaction.add(contentsOf: steps(toLinkQuoteIn: note, idField, by: post.user))
        // False dates could make a cycle of replies. Each reply must have a higher id than its parent.
        for answer in answers.prefix(Self.answersAtOnce) where answer.id > id ?? .max {
            transaction.add(Self.link(.value(.id(answer.id)), by: answer.author, to: idField, of: post.user))
        }
        transaction.add(contentsOf: SeenActivity.steps(for: FederationMark.digest(ofPost: note.id)))
        return true
    }

    /// The post that a note replies to, and its address if it is remote.
    private func parent(
        of note: Note, _ known: KnownPost?, by person: RemotePerson, _ transaction: inout BlogTransaction
    ) async throws -> (post: KnownPost?, uri: String?) {
        var found = known ?? note.inReplyTo.flatMap { federation.post(uri: $0) }
        let here = index.read(\.federation.site)?.host
        let uri = note.inReplyTo.flatMap { uri -> String? in
            let host = RemotePerson.host(of: uri)
            return host.isEmpty || host == here || uri == note.id || uri.utf8.count > Self.longestAddress ? nil : uri
        }
        if found == nil, let uri {
            switch try await presence(of: uri) {
            case .stored: found = federation.post(uri: uri)
            case .gone: break
            case .unknown:
                transaction.add(
                    .absent(
                        space: FederationSpaces.marks,
                        .init(exactly: FederationMark.fields(digest: .bytes(FederationMark.digest(ofPost: uri))))))
            }
        }
        // A reply would reveal the topic of a post that the reply's author may not read.
        if let post = found, !post.isForAll, !AccountName(post.author).isRemote,
            !federation.mayRead(post.id, person.name)
        {
            found = nil
        }
        return (found, uri)
    }

    /// The stored replies to a post that is not stored yet. The transaction fails if another server stores a further
    /// one.
    private func answers(
        to uri: String, _ transaction: inout BlogTransaction
    ) async throws(Failure) -> [(id: TupleID, author: AccountName)] {
        let template = Self.announcement(of: uri)
        let found = try await server.read(
            template, from: FederationSpaces.marks, timeout: .none, consistency: .local
        ).tuple?.tuple.fields
        if let found {
            try await database.catchUp(.local)
            transaction.add(.read(space: FederationSpaces.marks, .init(exactly: found)))
        } else {
            transaction.add(.absent(space: FederationSpaces.marks, .init(template)))
        }
        return index.read { $0.threads.repliesWithoutParent(to: uri) }
    }

    /// Announces a new reply to the server that will store its parent.
    private func announce(answer: Transaction.Field, to uri: String, _ transaction: inout BlogTransaction) {
        transaction.add(.takeIfAny(space: FederationSpaces.marks, .init(Self.announcement(of: uri))))
        let tuple = AwaitedParent.layout.expression {
            switch $0 {
            case .digest: .value(.bytes(Self.digest(ofAwaited: uri)))
            case .reply: answer
            }
        }
        transaction.add(.write(space: FederationSpaces.marks, tuple, lease: Self.announcementLease))
    }

    /// An id for a post that is older than its tuple: above that of the parent post, and below those of the replies.
    ///
    /// Its discriminator is random, so that nobody can occupy the ids of a moment.
    private func madeID(at time: WallTime, above parent: TupleID?, below answer: TupleID?) -> TupleID {
        var moment = clock.firstID(at: time).milliseconds
        if let answer { moment = min(moment, max(answer.milliseconds, 1) - 1) }
        if let parent { moment = max(moment, parent.milliseconds + 1) }
        return TupleID(syntheticAt: TupleID(max(moment, 1) << 16), discriminator: .random(in: 0 ... .max))
    }

    // MARK: - Facts

    /// The step that records a post as a reply to another one.
    private static func link(
        _ answer: Transaction.Field, by author: AccountName, to post: Transaction.Field, of other: AccountName
    ) -> Transaction.Step {
        FactKind.reply.step(by: author, [.post: answer, .parent: post, .parentAuthor: .value(.name(other))])
    }
}
