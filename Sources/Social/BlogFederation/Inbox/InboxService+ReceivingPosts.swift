import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import RichText
import TupleSpace

/// Applies new, edited, boosted and deleted remote posts.
extension InboxService {
    /// - Returns: false if there is nothing to store: no local user may read the post, or it is known.
    func post(
        _ note: Note, _ answered: KnownPost?, _ activity: VerifiedActivity, _ transaction: inout BlogTransaction
    ) async throws -> Bool {
        switch try await presence(of: note.id) {
        case .stored(let id):
            if try await deliver(id, by: AccountName(activity.person.name), &transaction) { return true }
            // This may be an edit that arrived together with the post.
            return note.updated == nil ? false : try await edit(note, by: activity.person, &transaction)
        // Instances may send a post again after its deletion.
        case .gone: return false
        case .unknown:
            let hasResponse = try await respond(
                toReply: note, answered, by: AccountName(activity.person.name), &transaction)
            return try await self.steps(
                toStore: note, answering: answered, by: activity.person, isFetched: false, &transaction) || hasResponse
        }
    }

    /// Treats a post as new that was fetched before its instance delivered it.
    private func deliver(_ id: TupleID, by name: AccountName, _ transaction: inout BlogTransaction) async throws -> Bool
    {
        let tuple = index.read { state -> TupleID? in
            guard let post = state.limited[id], post.isBackfilled, state.author(ofPost: id) == name else { return nil }
            return post.tuple
        }
        guard let tuple, let known = try await database.remotePost(in: tuple), known.post.isBackfilled else {
            return false
        }
        var post = known.post
        post.isBackfilled = false
        transaction.replace(Template(exactly: known.fields), in: post.space, with: post.fields)
        return true
    }

    /// Stores a fetched post, and boosts it.
    /// - Returns: false if the post cannot be stored, or the person has boosted it before.
    func boost(_ fetched: FetchedNote, _ activity: VerifiedActivity, _ transaction: inout BlogTransaction) async throws
        -> Bool
    {
        let stored = try await store([fetched]).first ?? nil
        guard stored != nil, let post = federation.post(uri: fetched.note.id), post.isForAll else { return false }
        return try await boost(post, activity, &transaction)
    }

    /// The stored version of a remote post.
    struct StoredVersion: Sendable {
        var post: Post
        var fields: [Value]
        var parent: KnownPost?

        var updated: UInt64? { post.remote?.updated?.milliseconds }
    }

    /// Nil unless a post of this author has the note's id.
    func storedVersion(of note: Note, by author: RemotePerson) async throws -> StoredVersion? {
        let known = index.read { state -> (tuple: TupleID, parent: KnownPost?)? in
            guard let id = state.federation.posts.post(uri: note.id),
                state.author(ofPost: id) == AccountName(author.name),
                let tuple = state.limited.tuple(of: id)
            else { return nil }
            return (tuple, state.parent(of: id).map { KnownPost(id: $0.post, author: $0.author.text, isForAll: true) })
        }
        guard let known, let (post, fields) = try await database.remotePost(in: known.tuple) else { return nil }
        return StoredVersion(post: post, fields: fields, parent: known.parent)
    }

    /// Compares a copy with the stored post, however it came here. The later edit wins. For equal times, see `EditTie`.
    /// - Returns: false if the post is not known here, or has not changed.
    func edit(_ note: Note, by author: RemotePerson, _ transaction: inout BlogTransaction) async throws -> Bool {
        guard let stored = try await storedVersion(of: note, by: author) else { return false }
        if let updated = stored.updated, note.updated ?? updated <= updated {
            return note.updated ?? updated == updated && refresh((stored.post, stored.fields), from: note, &transaction)
        }
        return try await replace(stored, with: note, by: author, &transaction)
    }

    /// - Returns: false if the post stays as it is.
    func replace(
        _ stored: StoredVersion, with note: Note, by author: RemotePerson, _ transaction: inout BlogTransaction
    )
        async throws -> Bool
    {
        let (name, old, fields) = (AccountName(author.name), stored.post, stored.fields)
        guard var new = post(from: note, answering: stored.parent, at: old.remote?.answers, by: author) else {
            // No local user may read the new version. So the old text must not stay public.
            guard !old.visibility.isClosed else { return false }
            try await delete(note.id, by: name, &transaction)
            return true
        }
        new.takePlace(of: old)
        (new.topic, new.isBackfilled) = (old.topic, old.isBackfilled)
        new.remote?.written = old.remote?.written
        new.keepReaders(of: old)
        new.details.updateRules(from: old.details, by: note, now: clock.now)
        // An update of the totals is no edit.
        guard new.differsVisibly(from: old) else { return refresh((old, fields), from: note, &transaction) }
        do { try await database.checkForSpam(remote: new) } catch {
            // The old version stays, unless its author no longer shows the post to the same people.
            guard new.visibility.isClosed, new.visibility != old.visibility else { return false }
            try await delete(note.id, by: name, &transaction)
            return true
        }
        new.remote?.isRelayed = old.remote?.isRelayed ?? false
        unlinkQuote(of: old, unlessIn: note, &transaction)
        // One former version is enough: the other instance may send any number.
        let edits = FactKind.edit.template(by: name, about: .id(old.id))
        let edit = old.formerVersion
        // Earlier releases stored polls and events as text.
        let wasText = (note.poll != nil || note.content.event != nil) && old.details.questionLines.isEmpty
        if note.updated != nil || !wasText {
            transaction.add(.takeIfAny(space: edit.space, .init(edits)))
            transaction.add(.write(edit.fields, to: edit.space))
        }
        transaction.replace(Template(exactly: fields), in: new.space, with: new.fields)
        return true
    }

    /// Takes over the parts of a note that change without an edit: its numbers, rules and approval, and the end of its poll.
    /// - Returns: false if none has changed.
    func refresh(_ stored: (post: Post, fields: [Value]), from note: Note, _ transaction: inout BlogTransaction) -> Bool
    {
        var (post, note) = (stored.post, note)
        let poll = note.poll.flatMap { Poll($0, now: min(clock.now, post.details.poll?.end ?? .distantFuture)) }
        if poll?.digest == post.details.poll?.digest {
            post.details.question = poll.map { .poll($0) }
        } else {
            note.poll = nil
        }
        post.remote?.count(note, at: clock.now)
        // An edit may restore the stored text, and overtake the edit that it takes back.
        if let updated = note.updated { post.remote?.updated = WallTime(milliseconds: updated) }
        let old = post.details
        post.details.updateRules(from: old, by: note, now: clock.now)
        post.details.remote?.quote = note.quote
        post.details.remote?.quoteApproval = note.quoteApproval
        guard post != stored.post else { return false }
        unlinkQuote(of: stored.post, unlessIn: note, &transaction)
        transaction.replace(Template(exactly: stored.fields), in: post.space, with: post.fields)
        return true
    }

    /// A quote ends if a new version of its note names another post or another approval. A local post needs no approval here.
    private func unlinkQuote(of post: Post, unlessIn note: Note, _ transaction: inout BlogTransaction) {
        guard let old = post.details.remote, let quoted = index.read({ $0.quoted(by: post.id) }),
            // A withdrawn quote keeps its place, so that readers learn why it is empty.
            note.quote != nil && old.quote != note.quote
                || index.read({ $0.quoteRules.refusal(ofQuotesOf: quoted)(post.id) }) == nil,
            old.quote != note.quote
                || old.quoteApproval != note.quoteApproval && index.read({ $0.federation.posts[quoted] != nil })
        else { return }
        let fact = Fact.quote(by: post.user, post: post.id, of: quoted)
        transaction.add(.takeIfAny(space: fact.space, .init(fact.template)))
    }

    /// Takes a post with the facts about it, and remembers that it is deleted: instances may send it again later.
    func delete(_ uri: String, by name: AccountName, _ transaction: inout BlogTransaction) async throws {
        let known = index.read { state -> (id: TupleID, tuple: TupleID)? in
            guard let id = state.federation.posts.post(uri: uri), state.author(ofPost: id) == name else { return nil }
            return state.limited[id].map { (id, $0.tuple) }
        }
        if let known {
            let facts = try await database.facts(about: known.id)
            try await database.addSteps(toDeleteRemotePostIn: known.tuple, with: facts, &transaction)
        }
        transaction.add(
            contentsOf: FederationMark.steps(toMarkDeleted: uri, for: .milliseconds(FederationLimits.markMilliseconds)))
    }
}

extension Post {
    /// This version for the history. A large one keeps only its beginning, because no quota counts it.
    fileprivate var formerVersion: Fact {
        var details = details
        if Value.list(fields).encodedByteCount > 8 << 10 {
            var content = RemoteContent()
            content.tags.mentions = details.remote?.tags.mentions.filter { !$0.name.contains("@") } ?? []
            details.attachments = []
            details.question = nil
            details.remote = content
        }
        return .edit(
            by: user, post: id, message: FormattedText(message).shortened(toBytes: 8 << 10).text, details)
    }

    /// Whether readers would see a difference to another version of a remote post.
    fileprivate func differsVisibly(from old: Post) -> Bool {
        func content(_ post: Post) -> PostDetails {
            var details = post.details
            (details.quoteRuleSince, details.quoteRule, details.boostRule) = (nil, nil, nil)
            details.remote?.quote = nil
            details.remote?.quoteApproval = nil
            details.endPoll(at: .epoch)
            return details
        }
        func localReaders(_ post: Post) -> [AccountName] { post.audience.people.filter { !$0.isRemote } }
        return message != old.message || visibility != old.visibility || content(self) != content(old)
            || localReaders(self) != localReaders(old)
    }
}
