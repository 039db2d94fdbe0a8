import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Collections of people whom users recommend.
extension RelationshipService {
    /// The collections of a user, the newest first. Others see only those that are listed on the profile.
    package func collections(of name: AccountName, for reader: Reader?) -> [ShownCollection] {
        index.read { state in
            let known = state.personal.collections(of: name).values.sorted { $0.id > $1.id }
            return known.filter { $0.isDiscoverable || name == reader.name }.compactMap {
                state.collections.shown($0, of: name, to: reader)
            }
        }
    }

    /// The collections that contain the user.
    package func collections(with user: SignedInUser) -> [ShownCollection] {
        index.read { state in
            state.personal.collections(with: user.name)
                .compactMap { state.collections.shown($0.collection, of: $0.owner, to: user.reader) }
                .sorted { $0.collection.id > $1.collection.id }
        }
    }

    /// - Throws: `notFound` if there is no such collection, or the reader may not see its owner's profile.
    package func collection(_ id: TupleID, for reader: Reader?) throws -> ShownCollection {
        let found = index.read { state -> ShownCollection? in
            guard case .record(let record)? = state.facts[id],
                let collection = state.personal.collections(of: record.by)[id]
            else { return nil }
            return state.collections.shown(collection, of: record.by, to: reader)
        }
        guard let found else { throw BlogError.noRecord }
        return found
    }

    /// The collection that a notification is about; nil for other notifications.
    package func collection(of notification: BlogNotification, for reader: Reader?) -> ShownCollection? {
        guard notification.kind.has(.isAboutCollection), let reader else { return nil }
        return index.read { state in
            state.collections.collection(of: notification, for: reader.name).flatMap {
                state.collections.shown($0, of: notification.from, to: reader)
            }
        }
    }

    /// Makes a collection with all these people, or none.
    package func add(
        _ collection: PeopleCollection, with people: [AccountName], as user: SignedInUser
    ) async throws -> TupleID {
        try collection.check()
        var people = people
        var known: Set<AccountName> = []
        people.removeAll { !known.insert($0).inserted }
        guard people.count <= BlogLimits.collectedPeople else { throw Self.isFull }
        let count = index.read { $0.personal.collections(of: user.name).count }
        guard count < BlogLimits.collections else {
            throw BlogError(.tooMany, "You already have \(BlogLimits.collections) collections, the most you can.")
        }
        for name in people { try checkCanCollect(name, in: .zero, for: user) }
        var transaction = BlogTransaction(as: user, federating: .nothing)
        let written = transaction.add(collection.record(by: user.name).written)
        // The people beyond the steps of one transaction follow.
        let first = people.prefix(Limits.fewSteps - 1)
        let kind = PersonalRecord.Kind.collected
        for name in first {
            transaction.add(kind.step(by: user.name, [.collection: written.id, .user: .value(.name(name))]))
        }
        let made = try await database.commit(transaction).id(of: written)
        for name in people.dropFirst(first.count) { _ = try await add(name, toCollection: made, as: user) }
        return made
    }

    private static let isFull = BlogError(
        .tooMany, "A collection has at most \(BlogLimits.collectedPeople) people.")

    package func changeCollection(
        _ id: TupleID, as user: SignedInUser, _ body: (inout PeopleCollection) throws -> Void
    ) async throws {
        let _: PeopleCollection = try await database.change(id, as: user, body)
    }

    package func deleteCollection(_ id: TupleID, as user: SignedInUser) async throws {
        let people = PersonalRecord.Kind.collected.template(by: user.name, about: .id(id))
        // Delete the people first. If the server crashes here, the user still finds the collection, and can delete it again.
        try await database.takeAll(people, BlogSpaces.relations)
        try await database.delete(PeopleCollection.self, id, as: user)
        try await database.takeAll(CollectionRefusal.template(of: id, owner: user.name), BlogSpaces.settings)
        try await database.takeAll(CollectionUpdate(of: id, owner: user.name).template, BlogSpaces.settings)
    }

    /// - Returns: the id of the entry.
    package func add(_ name: AccountName, toCollection id: TupleID, as user: SignedInUser) async throws -> TupleID {
        try checkCanCollect(name, in: id, for: user)
        let (known, shown) = index.read { state in
            (state.personal.members(ofCollection: id, of: user.name), state.collections.people(in: id, of: user.name))
        }
        if let there = known[name] { return there }
        guard shown.count < BlogLimits.collectedPeople else { throw Self.isFull }
        func entry(of name: AccountName) -> PersonalRecord {
            PersonalRecord.collected(by: user.name, collection: .id(id), user: .name(name))
        }
        let (new, space) = (entry(of: name), PersonalRecord.Kind.collected.space)
        var transaction = BlogTransaction(as: user, federating: .nothing)
        // First remove somebody whom the collection no longer shows, to stay within the limit.
        if known.count >= BlogLimits.collectedPeople, let hidden = known.keys.filter({ shown[$0] == nil }).min() {
            transaction.add(.takeIfAny(space: space, .init(entry(of: hidden).template)))
        }
        transaction.add(.absent(space: space, .init(new.template)))
        let written = transaction.add(new.written)
        do {
            return try await database.commit(transaction).id(of: written)
        } catch let failure as Failure where failure.code == .statementFailed {
            // Another app of the user has just added the same person.
            let there = try await server.read(new.template, from: space, timeout: .none, consistency: .linearizable)
            if let id = there.tuple?.id { return id }
        }
        throw BlogDatabase.notSaved
    }

    /// Removes somebody from a collection. Its owner can do that, and the person, who then cannot be added again.
    package func remove(_ entry: TupleID, fromCollection id: TupleID, as user: SignedInUser) async throws {
        guard case .record(let record)? = index.read({ $0.facts[entry] }), record.kind == .collected,
            record[.collection].tupleID == id
        else { throw BlogError.noRecord }
        guard [record.by, record[.user].name].contains(user.name) else { throw BlogError.noRecord }
        // The server does it, because the tuple may belong to somebody else.
        let step = Transaction.Step.takeIfAny(space: record.kind.space, .init(record.template))
        let refusal = try await steps(toStore: CollectionRefusal(by: user.name, of: id, owner: record.by))
        try await database.commit(BlogTransaction(for: user, [step] + refusal, federating: .nothing).essential)
        // A program may have written the tuple several times.
        try await database.takeAll(record.template, record.kind.space)
    }

    private func steps(toStore refusal: CollectionRefusal) async throws -> [Transaction.Step] {
        guard refusal.user != refusal.owner else { return [] }
        // A program that deletes a collection leaves its refusals behind. They must not pile up.
        let earlier = try await database.readAll(
            CollectionRefusal.template(by: refusal.user, owner: refusal.owner), from: BlogSpaces.settings)
        let outdated = earlier.compactMap { CollectionRefusal($0.tuple.fields) }.filter { old in
            index.read { $0.facts[old.collection] == nil }
        }
        return outdated.map(\.removal) + refusal.steps
    }

    /// Removes two people from each other's collections.
    func separateCollections(of one: AccountName, and other: AccountName) async throws {
        for (owner, name) in [(one, other), (other, one)]
        where index.read({ !$0.personal.collections(of: owner).isEmpty }) {
            let kind = PersonalRecord.Kind.collected
            try await database.takeAll(kind.template(by: owner, [.user: .name(name)]), kind.space)
        }
    }

    /// - Parameter id: zero for a new collection.
    package func canCollect(_ name: AccountName, in id: TupleID, for user: SignedInUser) -> Bool {
        index.read { $0.collections.obstacle(to: name, in: id, of: user.name) == nil }
    }

    private func checkCanCollect(_ name: AccountName, in id: TupleID, for user: SignedInUser) throws(BlogError) {
        if let obstacle = index.read({ $0.collections.obstacle(to: name, in: id, of: user.name) }) {
            throw obstacle.error(about: name)
        }
    }
}

extension PeopleCollection: ChangeableRecord {
    package static let kind = PersonalRecord.Kind.collection

    package func check(by _: AccountName, in _: BlogIndex) throws(BlogError) { try check() }

    package func steps(toAnnounceChangeOf former: Self, by name: AccountName, in database: BlogDatabase) -> [Transaction
        .Step]
    {
        saysTheSame(as: former) ? [] : CollectionUpdate(of: id, owner: name).steps
    }
}
