import BlogModel
import TupleSpace

/// An ascending set of ids for each key, in the index file.
@usableFromInline final class StoredLists: StoredGroup {
    fileprivate struct Entry: FlatRow, FlatKey {
        var list: UInt64
        @FlatID var id: TupleID

        var key: Self { self }

        static func < (one: Self, other: Self) -> Bool {
            one.list != other.list ? one.list < other.list : one.id < other.id
        }
    }

    @usableFromInline struct Summary: BitwiseCopyable, Sendable {
        @usableFromInline var count = 0
        @usableFromInline @FlatID var newest: TupleID = .zero
    }

    fileprivate let entries = StoredTable<Entry>()
    /// Empty lists have no row.
    private let summaries = StoredIDTable<UInt64, Summary>()

    var parts: [any StoredPart] { [entries, summaries.part] }
    var isEmpty: Bool { entries.isEmpty }

    /// Nil if the list is empty.
    subscript(key: some StoredKey) -> StoredList? { summaries[key.bits].map { StoredList(self, key.bits, $0) } }

    /// The list, even if it is empty.
    func list(_ key: some StoredKey = UInt64.zero) -> StoredList {
        StoredList(self, key.bits, summaries[key.bits] ?? Summary())
    }

    /// The same for a key that has no ids yet.
    func newList(_ key: some StoredKey) -> StoredList { StoredList(self, key.bits, Summary()) }

    /// - Returns: whether the list has changed.
    @discardableResult
    func set(_ id: TupleID, in key: some StoredKey = UInt64.zero, isPresent: Bool) -> Bool {
        change(id, in: key.bits, isPresent) != nil
    }

    /// - Returns: the new summary; nil if nothing has changed.
    fileprivate func change(_ id: TupleID, in key: UInt64, _ isPresent: Bool) -> Summary? {
        let entry = Entry(list: key, id: id)
        guard entries.cache?.isFrozen != true, isPresent ? entries.set(entry) == nil : entries.remove(entry) != nil
        else { return nil }
        var summary = summaries[key] ?? Summary()
        summary.count += isPresent ? 1 : -1
        if isPresent {
            summary.newest = max(summary.newest, id)
        } else if summary.newest == id {
            summary.newest = .zero
            entries.forEach(from: Entry(list: key, id: .zero), to: entry, descending: true) { previous in
                summary.newest = previous.id
                return false
            }
        }
        summaries[key] = summary.count > 0 ? summary : nil
        return summary
    }
}

/// One of some `StoredLists`. It knows its length and its newest id without a look at the table, but only changes through itself update these.
@usableFromInline package struct StoredList {
    /// A list that has no table, and stays empty.
    package static var empty: StoredList { StoredList(nil, 0, StoredLists.Summary()) }

    private let lists: StoredLists?
    private let key: UInt64
    @usableFromInline var summary: StoredLists.Summary

    fileprivate init(_ lists: StoredLists?, _ key: UInt64, _ summary: StoredLists.Summary) {
        self.lists = lists
        self.key = key
        self.summary = summary
    }

    @inlinable package var count: Int { summary.count }
    @inlinable package var isEmpty: Bool { summary.count == 0 }
    @inlinable package var newest: TupleID? { isEmpty ? nil : summary.newest }

    package func contains(_ id: TupleID) -> Bool { !isEmpty && lists?.entries[.init(list: key, id: id)] != nil }

    /// - Returns: whether the list has changed.
    @discardableResult
    mutating func set(_ id: TupleID, isPresent: Bool) -> Bool {
        guard let new = lists?.change(id, in: key, isPresent) else { return false }
        summary = new
        return true
    }

    /// Calls `visit` with the ids strictly between the bounds, until it returns false.
    package func forEach(
        above lower: TupleID? = nil, below upper: TupleID? = nil, newestFirst: Bool, _ visit: (TupleID) -> Bool
    ) {
        guard let newest, lower.map({ $0 < newest }) ?? true, upper != .zero else { return }
        let last = min(newest, upper?.previous ?? .max)
        lists?.entries.forEach(
            from: .init(list: key, id: lower?.next ?? .zero), to: .init(list: key, id: last),
            descending: newestFirst
        ) { visit($0.id) }
    }
}
