import Federation
import TupleSpace

/// Stores and forgets remote actors.
extension FederationService {
    /// The person with this full name, as far as this server knows.
    package func person(_ name: AccountName) -> RemotePerson? {
        index.read { $0.federation.account(named: name)?.remote }
    }

    /// Stores a person, or replaces what is known of them. Their API id follows from the name.
    /// - Parameter post: the outbox entry of a post that mentions the actor, who was unknown when it was written. The
    ///   same transaction sends the post to them, too: otherwise, they would never get it if this server died in
    ///   between.
    package func remember(_ person: RemotePerson, resending post: OutboxEntry? = nil) async throws {
        for attempt in 0..<8 {
            var transaction = BlogTransaction(federating: .nothing)
            let known = try await self.steps(toRemember: person, in: &transaction, isLinked: isLinked(person.name))
            // A replaced tuple keeps its lease, which began when the person was stored. Renew it first: after an error,
            // callers write the outbox entry again.
            if let known, !isLinked(person.name) {
                let lease = Timeout.milliseconds(FederationLimits.personMilliseconds)
                _ = try await server.renew(known, in: FederationSpaces.people, lease: lease)
            }
            if let post, [.post, .edit].contains(post.action), setting?.state == .on {
                var entry = OutboxEntry(post.action, by: post.person, isByServer: true, object: post.object)
                entry.to = [person.name]
                transaction.add(entry.step())
            }
            do {
                try await database.commit(transaction)
            } catch let failure as Failure where failure.code == .statementFailed && attempt < 7 {
                // Another server stored the same person.
                continue
            }
            return
        }
    }

    /// Adds the steps that store a person. The tuple keeps its id, which tells since when the actor's instance has been
    /// known.
    /// - Parameter isLinked: whether a follow links the person to a local user. Then the tuple needs no lease.
    /// - Returns: the tuple that is replaced; nil if the person is new.
    @discardableResult
    func steps(
        toRemember person: RemotePerson, in transaction: inout BlogTransaction, isLinked: Bool
    ) async throws -> TupleID? {
        let person = person.bounded
        try await forgetFormerOwner(of: person.name, now: person.id)
        let known = RemotePerson.template(id: person.id)
        let found = try await server.read(
            known, from: FederationSpaces.people, timeout: .none, consistency: .local
        ).tuple
        guard let found else {
            transaction.add(.absent(space: FederationSpaces.people, .init(known)))
            let lease = isLinked ? Timeout.forever : .milliseconds(FederationLimits.personMilliseconds)
            transaction.add(.write(person.fields, to: FederationSpaces.people, lease: lease))
            return nil
        }
        if let former = RemotePerson(found.tuple.fields), former.isSame(as: person) { return found.id }
        transaction.replace(known, in: FederationSpaces.people, with: person.fields)
        return found.id
    }

    /// Forgets the person who had a name before somebody else at that instance got it. The new owner must not take over
    /// the follows and posts, and two people with one name would keep the sender waiting.
    /// - Parameter id: the id of the new owner.
    private func forgetFormerOwner(of name: String, now id: String) async throws {
        let page = Page(limit: 10)
        let found = try await server.readAll(
            RemotePerson.template(name: name), from: FederationSpaces.people, page: page, consistency: .local)
        for former in found.tuples.compactMap({ RemotePerson($0.tuple.fields) }) where former.id != id {
            try await forget(former.id)
        }
    }

    /// Forgets a person who is gone, with everything that they did here.
    package func forget(_ id: String) async throws {
        let found = try await database.readAll(RemotePerson.template(id: id), from: FederationSpaces.people)
        for person in found.compactMap({ RemotePerson($0.tuple.fields) }) {
            let own = TemplateField.literal(.string(person.name))
            func any(_ count: Int) -> [TemplateField] { Array(repeating: .any, count: count) }
            // Deleted posts have one more field.
            for arity in 5...6 { try await database.takeAll(Template([own] + any(arity - 1)), BlogSpaces.limited) }
            for (space, arities) in Fact.arities {
                for arity in arities { try await database.takeAll(Template([.any, own] + any(arity - 2)), space) }
            }
            // No local user can follow them any more, either.
            let follow = TemplateField.literal(.string("follow"))
            try await database.takeAll(Template([follow, .any, own]), BlogSpaces.relations)
            for ends in [[own, .any], [.any, own]] as [[TemplateField]] {
                try await database.takeAll(Template(ends + [.any, follow]), FederationSpaces.people)
            }
            try await database.takeAll(RemotePerson.template(id: id), FederationSpaces.people)
        }
    }

    /// Runs a transaction of the server, and waits until this server's index has its effects. They are not federated.
    func run(_ transaction: Transaction) async throws {
        let (done, position) = try await LocalAction.$current.withValue(.nothing) { try await server.run(transaction) }
        if done != nil { await index.wait(for: position) }
    }
}

extension RemotePerson {
    /// Whether nothing has changed that anybody sees or needs. The time of the last look matters only after some hours.
    fileprivate func isSame(as new: RemotePerson) -> Bool {
        var former = self
        former.fetched = new.fetched
        return former == new && new.fetched < fetched + FederationLimits.profileMilliseconds / 2
    }

    /// The person without texts that are too long to be stored.
    fileprivate var bounded: RemotePerson {
        var person = self
        person.displayName = RemoteText.cut(displayName, toBytes: 300)
        person.note = RemoteText.cut(note, toBytes: 1_500)
        person.properties = properties.prefix(Profile.fieldLimit).map {
            .init(name: RemoteText.cut($0.name, toBytes: 80), value: RemoteText.cut($0.value, toBytes: 200))
        }
        func address(_ url: String?) -> String? { url.flatMap { $0.utf8.count <= 500 ? $0 : nil } }
        (person.avatar, person.header) = (address(avatar), address(header))
        person.url = address(url) ?? ""
        return person
    }
}
