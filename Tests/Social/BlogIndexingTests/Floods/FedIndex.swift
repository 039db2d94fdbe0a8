@testable import BlogIndexing
@testable import BlogModel
import TestIDs
import TupleSpace

/// An index that gets its events directly, so that no limit of the servers applies. Earlier releases had none.
struct FedIndex {
    let state = BlogIndex.State()
    private var lastID: TupleID = 1_700_000_000_000 << 16

    init(_ names: [AccountName] = ["ann", "bob", "carol"]) {
        for name in names {
            write(
                [.string(name.key), .name(name), .string("user"), .string("active"), .map([])], to: BlogSpaces.accounts)
        }
    }

    /// The write of a new tuple, not yet applied.
    mutating func event(_ fields: [Value], in space: String) -> Event {
        lastID = lastID.next
        let stored = StoredTuple(id: lastID, tuple: Tuple(fields))
        return Event(position: Position(index: 0, ordinal: 0), kind: .write, space: space, tuple: stored, caller: "")
    }

    /// Applies a transaction.
    @discardableResult
    mutating func apply(_ events: [Event]) -> [BlogChange] {
        var changes: [BlogChange] = []
        state.apply(events[...], changes: &changes)
        return changes
    }

    @discardableResult
    mutating func write(_ fields: [Value], to space: String) -> TupleID {
        apply([event(fields, in: space)])
        return lastID
    }

    @discardableResult
    mutating func write(_ fact: Fact) -> TupleID { write(fact.fields, to: fact.space) }

    @discardableResult
    mutating func post(_ message: String, by name: AccountName) -> TupleID {
        write([.name(name), .string("tea"), .string(message)], to: BlogSpaces.posts)
    }

    @discardableResult
    mutating func message(to reader: AccountName, from name: AccountName) -> TupleID {
        let map = Value.map(["visibility": .string("direct"), "audience": .list([.name(reader)])])
        return write(
            [.name(name), .string("tea"), .string("@\(reader)"), .int(0), map], to: BlogSpaces.limited)
    }

    func notifications(of name: AccountName) -> [TupleID] { state.person(name)?.notifications.map(\.id.tuple) ?? [] }

    /// The searches and visited rows that a transaction costs.
    mutating func work(for events: [Event]) -> Int {
        let tables = IndexStore.parts(of: state).compactMap { $0.part as? any CountingTable }
        let before = tables.reduce(0) { $0 + $1.steps }
        apply(events)
        return tables.reduce(0) { $0 + $1.steps } - before
    }
}

private protocol CountingTable { var steps: Int { get } }
extension StoredTable: CountingTable {}

extension Event {
    func turned(into kind: Kind) -> Event {
        Event(position: position, kind: kind, space: space, tuple: tuple, caller: caller)
    }
}
