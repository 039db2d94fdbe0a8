import Federation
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
            return note.updated == nil ? false : try await edit(note, activity, &transaction)
        // Instances may send a post again after its deletion.
        case .gone: return false
        case .unknown:
            return try await self.steps(
                toStore: note, answering: answered, by: activity.person, isFetched: false, &transaction)
        }
    }

    /// Treats a post as new that was fetched before its instance delivered it.
    private func deliver(_ id: UInt64, by name: AccountName, _ transaction: inout BlogTransaction) async throws -> Bool
    {
        let tuple = index.read { state -> UInt64? in
            guard let post = state.limited[id], post.isBackfilled, state.author(ofPost: id) == name else { return nil }
            return post.tuple
        }
        guard let tuple, let known = try await database.remotePost(in: tuple), known.post.isBackfilled else {
            return false
        }
        var post = known.post
        post.limited?.isBackfilled = false
        transaction.replace(Template(exactly: known.fields), in: BlogSpaces.limited, with: post.fields)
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

    /// - Returns: false if the post is not known here, or has not changed.
    func edit(_ note: Note, _ activity: VerifiedActivity, _ transaction: inout BlogTransaction) async throws -> Bool {
        let name = AccountName(activity.person.name)
        let known = index.read { state -> (id: UInt64, tuple: UInt64, parent: KnownPost?)? in
            guard let id = state.federation.post(uri: note.id), state.author(ofPost: id) == name,
                let tuple = state.limited[id]?.tuple
            else { return nil }
            let parent = state.parent(of: id)
            return (id, tuple, parent.map { KnownPost(id: $0.post, author: $0.author.text, isForAll: true) })
        }
        guard let known, let (old, fields) = try await database.remotePost(in: known.tuple), let limited = old.limited,
            note.updated ?? .max > limited.remote?.updated ?? 0
        else { return false }
        guard
            var new = post(from: note, answering: known.parent, at: limited.remote?.answers, by: activity.person)
        else {
            // No local user may read the new version. So the old text must not stay public.
            guard !limited.visibility.isClosed else { return false }
            try await delete(note.id, by: name, &transaction)
            return true
        }
        (new.id, new.topic) = (old.id, old.topic)
        new.limited?.tuple = limited.tuple
        new.limited?.isBackfilled = limited.isBackfilled
        new.limited?.remote?.written = limited.remote?.written
        // An edit cannot show a private post to more people.
        if limited.visibility.isClosed, new.visibility != limited.visibility, new.visibility != .direct {
            new.limited?.visibility = limited.visibility
            new.limited?.audience = limited.audience
        }
        guard new.fields != old.fields else { return false }
        // One former version is enough: the other instance may send any number.
        let edits = Template([.literal(.string("edit")), .literal(.name(name)), .literal(.id(known.id)), .any, .any])
        let edit = Fact.edit(by: name, post: known.id, message: old.message, limited.details)
        transaction.add(.takeIfAny(space: edit.space, .init(edits)))
        transaction.add(.write(edit.fields, to: edit.space))
        transaction.replace(Template(exactly: fields), in: BlogSpaces.limited, with: new.fields)
        return true
    }

    /// Takes a post with the facts about it, and remembers that it is deleted: instances may send it again later.
    func delete(_ uri: String, by name: AccountName, _ transaction: inout BlogTransaction) async throws {
        let known = index.read { state -> (id: UInt64, tuple: UInt64)? in
            guard let id = state.federation.post(uri: uri), state.author(ofPost: id) == name else { return nil }
            return state.limited[id].map { (id, $0.tuple) }
        }
        if let known {
            let facts = try await database.facts(about: known.id)
            try await database.addSteps(toDeleteRemotePostIn: known.tuple, with: facts, &transaction)
        }
        transaction.add(contentsOf: Self.steps(toMarkDeleted: uri, for: FederationLimits.markMilliseconds))
    }
}
