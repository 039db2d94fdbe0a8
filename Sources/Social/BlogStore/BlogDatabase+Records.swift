import BlogIndexing
import BlogModel
import Localization
import TupleSpace

/// A record that its owner can change in place, so that it keeps its id.
package protocol ChangeableRecord: Sendable {
    static var kind: PersonalRecord.Kind { get }
    /// Returns nil for a record of another kind.
    init?(_ record: PersonalRecord, id: TupleID)
    func record(by name: AccountName) -> PersonalRecord
    /// - Throws: `invalid`, or `tooMany` if the owner has too many of them.
    func check(by name: AccountName, in index: BlogIndex) throws(BlogError)
    /// The steps that tell others of a change. They run in its transaction, with the server's rights.
    func steps(toAnnounceChangeOf former: Self, by name: AccountName, in database: BlogDatabase) -> [Transaction.Step]
}

extension ChangeableRecord {
    package func steps(toAnnounceChangeOf _: Self, by _: AccountName, in _: BlogDatabase) -> [Transaction.Step] { [] }
}

/// Records that users keep in tuples of their own (`PersonalRecord`): how they add, change and delete them. Nobody on
/// another instance learns of them.
extension BlogDatabase {
    /// - Returns: the record's id.
    package func add(_ record: PersonalRecord, as user: SignedInUser) async throws -> TupleID {
        var transaction = BlogTransaction(as: user, federating: .nothing)
        let written = transaction.add(record.written)
        return try await commit(transaction).id(of: written)
    }

    /// Adds or deletes a record. Adding it twice leaves one.
    package func set(
        _ record: PersonalRecord, _ isSet: Bool, as user: SignedInUser, federating action: LocalAction = .nothing
    )
        async throws
    {
        guard isSet else {
            try await commit(
                BlogTransaction(
                    as: user, [.takeIfAny(space: record.kind.space, .init(record.template))], federating: action))
            return
        }
        do {
            try await commit(
                BlogTransaction(
                    as: user, [.absent(space: record.kind.space, .init(record.template)), record.written],
                    federating: action))
        } catch let failure as Failure where failure.code == .statementFailed {
            // The record exists already.
        }
    }

    /// - Parameters:
    ///   - record: a record in `BlogSpaces.own`; nil to only delete the former one.
    ///   - former: finds the former record.
    package func keep(_ record: PersonalRecord?, inPlaceOf former: Template, as user: SignedInUser) async throws {
        let taken = Transaction.Step.takeIfAny(space: BlogSpaces.own, .init(former))
        try await commit(BlogTransaction(as: user, [taken] + [record?.written].compactMap { $0 }))
    }

    /// Runs all groups of steps, with as many groups in one transaction as fit.
    package func commit(as user: SignedInUser, groups steps: [[Transaction.Step]]) async throws {
        for batch in steps.joined(upTo: Limits.steps) {
            try await commit(BlogTransaction(as: user, batch, federating: .nothing))
        }
    }

    /// Reads the record as the cluster has it now, and puts the changed one in its place.
    /// - Parameter body: may be called again, if another app of the user changed the record first.
    package func change<Thing: ChangeableRecord>(
        _ id: TupleID, as user: SignedInUser, _ body: (inout Thing) throws -> Void
    ) async throws -> Thing {
        try await update(id, as: user) { record, thing, transaction in
            let former = thing
            try body(&thing)
            try thing.check(by: user.name, in: index)
            let new = thing.record(by: user.name)
            let announcement = thing.steps(toAnnounceChangeOf: former, by: user.name, in: self)
            if !announcement.isEmpty { transaction = BlogTransaction(for: user, announcement, federating: .nothing) }
            if new != record { transaction.replace(record.template, in: record.kind.space, with: new.fields) }
        }
    }

    /// - Returns: the deleted record.
    @discardableResult
    package func delete<Thing: ChangeableRecord>(_: Thing.Type, _ id: TupleID, as user: SignedInUser) async throws
        -> Thing
    {
        try await update(id, as: user) { record, _, transaction in
            transaction.add(.take(space: record.kind.space, .init(record.template)))
        }
    }

    /// - Parameter build: adds steps that fail if the record has changed. Then it is called again with the new record.
    private func update<Thing: ChangeableRecord>(
        _ id: TupleID, as user: SignedInUser,
        _ build: (PersonalRecord, inout Thing, inout BlogTransaction) throws -> Void
    ) async throws -> Thing {
        for _ in 0..<8 {
            var (record, thing): (PersonalRecord, Thing) = try await kept(id, of: user)
            var transaction = BlogTransaction(as: user, federating: .nothing)
            try build(record, &thing, &transaction)
            do {
                if !transaction.steps.isEmpty { try await commit(transaction) }
                return thing
            } catch let failure as Failure where failure.code == .statementFailed { continue }
        }
        throw BlogError.justChanged
    }

    private func kept<Thing: ChangeableRecord>(
        _ id: TupleID, of user: SignedInUser
    ) async throws -> (record: PersonalRecord, thing: Thing) {
        let found = try await store.acting(as: .user(user.name.text)).readAll(
            Template(Array(repeating: .any, count: 4)), from: Thing.kind.space, page: Page(only: id)
        ).tuples.first
        guard let record = found.flatMap({ PersonalRecord($0.tuple.fields) }), record.by == user.name,
            let thing = Thing(record, id: id)
        else { throw BlogError.noRecord }
        return (record, thing)
    }

    package static let notSaved = BlogError(.conflict, "This was not saved. Try again.")

    // MARK: - Facts

    /// Adds or deletes a fact. Adding it twice leaves one.
    /// - Parameter more: further steps that are done only if the fact is new.
    /// - Parameter lease: the time after which a new fact ends.
    /// - Returns: the id of the fact's tuple, if the fact is set now.
    @discardableResult
    package func set(
        _ fact: Fact, _ isSet: Bool, as user: SignedInUser, with more: [Transaction.Step] = [],
        lease: Timeout = .forever
    ) async throws -> TupleID? {
        let template = Transaction.TemplateExpression(fact.template)
        var transaction = BlogTransaction(as: user, federating: .nothing)
        guard isSet else {
            let taken = transaction.add(.take(space: fact.space, template))
            if fact.isFederated { transaction.federate(.remove(fact, taken)) }
            do {
                try await commit(transaction)
            } catch let failure as Failure where failure.code == .statementFailed {
                // There was no such fact, so nobody learns that it was undone.
            }
            return nil
        }
        transaction.add(.absent(space: fact.space, template))
        let written = transaction.add(.write(fact.fields, to: fact.space, lease: lease))
        transaction.add(contentsOf: more)
        if fact.isFederated { transaction.federate(.add(fact, written)) }
        do {
            return try await commit(transaction).id(of: written)
        } catch let failure as Failure where failure.code == .statementFailed {
            return try await store.acting(as: .user(user.name.text)).read(
                fact.template, from: fact.space, timeout: .none, consistency: .local
            ).tuple?.id
        }
    }
}

extension Fact {
    /// Whether the fact is a public action. The outbox decides who learns of it.
    fileprivate var isFederated: Bool {
        switch self {
        case .boost, .favourite, .follow, .block, .withdrawnQuote: true
        case .reply, .details, .edit, .quote, .quotePolicy, .bookmark, .mute, .followedTopic, .cleared, .dismissed,
            .record:
            false
        }
    }
}
