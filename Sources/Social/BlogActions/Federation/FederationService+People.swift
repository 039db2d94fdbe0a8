import BlogIndexing
import BlogModel
import BlogStore
import Federation
import RecordCoding
import TupleSpace

/// Stores and forgets remote actors.
extension FederationService {
    /// The person with this full name, as far as this server knows.
    package func person(_ name: AccountName) -> RemotePerson? {
        index.read { $0.federation.account(named: name)?.remote }
    }

    /// Stores a person, or replaces what is known of them. Their API id follows from the account's key.
    /// - Parameter post: the outbox entry of a post that mentions the actor, who was unknown when it was written. The
    ///   same transaction sends the post to them, too: otherwise, they would never get it if this server died in
    ///   between.
    package func remember(_ person: RemotePerson, resending post: OutboxEntry? = nil) async throws {
        for attempt in 0..<8 {
            var transaction = BlogTransaction(federating: .nothing)
            let person = identify(person)
            try await self.steps(toRemember: person, in: &transaction)
            if let post, [.post, .edit].contains(post.action), setting?.state == .on {
                var entry = OutboxEntry(post.action, by: post.person, isByServer: true, object: post.object)
                entry.to = [person.name]
                transaction.add(entry.step())
            }
            do {
                try await database.commit(transaction)
            } catch let failure as Failure where failure.code == .statementFailed && attempt < 7 {
                // Another server stored the same person.
                try await database.catchUp(.local)
                continue
            }
            return
        }
    }

    /// Adds the steps that store a person. The tuple keeps its id, which tells since when the actor's instance has been
    /// known.
    /// - Parameter person: an actor that `identify` returned. The steps fail if another server has given it another key.
    /// - Parameter isChange: whether an activity has changed the actor. Otherwise, the copy may have been read before another activity
    ///   changed it, so the newer of the two stays.
    package func steps(toRemember person: RemotePerson, isChange: Bool = false, in transaction: inout BlogTransaction)
        async throws
    {
        var person = person
        let (space, known) = (FederationSpaces.people, RemotePerson.template(id: person.id))
        let found = try await server.read(known, from: space, timeout: .none, consistency: .local).tuple
        let former = found.flatMap { RemotePerson($0.tuple.fields) }
        if !isChange, let former, person.fetched < former.fetched, former.fetched <= clock.now.milliseconds { return }
        // An actor's document does not have the survey.
        if person.survey?.time ?? 0 < former?.survey?.time ?? 0 { person.survey = former?.survey }
        if former?.isSame(as: person) == true { return }
        if former == nil {
            transaction.add(.absent(space: space, .init(known)))
            transaction.add(.absent(space: space, .init(RemotePerson.template(name: person.name))))
            transaction.add(.write(person.fields, to: space))
        } else {
            transaction.replace(RemotePerson.template(id: person.id, name: person.name), in: space, with: person.fields)
        }
        if person.handle != former?.handle ?? person.name {
            try await steps(toRename: person, from: former, &transaction)
        }
    }

    /// A rule for one account follows its handle. And an account that takes the handle of a blocked one is blocked, too.
    private func steps(toRename person: RemotePerson, from former: RemotePerson?, _ transaction: inout BlogTransaction)
        async throws
    {
        let holder = index.read { $0.federation.account(handle: AccountName(person.handle))?.remote }
        if let holder, holder.id != person.id, holder.handle.lowercased() == person.handle.lowercased() {
            try await copy(.block, of: AccountName(holder.name), to: AccountName(person.name))
        }
        guard let former, let rule = steps(toCopyRuleOf: former, to: person, &transaction),
            !index.read({ $0.federation.actors.isShared(handle: former.handle) })
        else { return }
        transaction.add(.takeIfAny(space: FederationSpaces.rules, .init(exactly: rule.fields)))
    }

    /// Forgets a person who is gone, with everything that they did here.
    package func forget(_ id: String) async throws {
        let found = try await database.readAll(RemotePerson.template(id: id), from: FederationSpaces.people)
        for person in found.compactMap({ RemotePerson($0.tuple.fields) }) {
            try await deleteData(of: AccountName(person.name))
            try await database.takeAll(RemotePerson.template(id: id), FederationSpaces.people)
        }
    }

    /// Deletes the posts, likes and follows of a remote account.
    package func deleteData(of name: AccountName) async throws {
        try await PollResults(database: database).storeMissing(withVoteBy: name)
        for stored in try await database.readAll(
            PostTuple.layout.template([.author: .name(name)]), from: BlogSpaces.limited)
        {
            guard let post = Post(stored, in: BlogSpaces.limited) else { continue }
            try await database.take(
                database.facts(about: post.id).filter { $0.owner != name })
        }
        let posts = [PostTuple.layout.shape, DeletedPost.layout.shape].flatMap { $0.removals(of: name) }
        let follows = [FactKind.follow.shape, RemoteFollow.layout.shape].flatMap { $0.removals(of: name) }
        for (template, space) in posts + OwnedLayout.templates(ownedBy: name) + follows {
            try await database.takeAll(template, space)
        }
    }
}

extension RemotePerson {
    /// Whether nothing has changed that anybody sees or needs. The time of the last look matters only after some hours.
    fileprivate func isSame(as new: RemotePerson) -> Bool {
        var former = self
        former.fetched = new.fetched
        return former == new && new.fetched < fetched + FederationLimits.profileMilliseconds / 2
    }

}
