import BlogModel
import TupleSpace

/// The local posts with their edits and removals. The `LatestState` lists them, so that a restore can repeat deletions.
///
/// Posts from other instances are left out. They expire by themselves, and a restore must not take that for deletions.
package struct LocalPosts {
    /// The removals that are remembered. Beyond that, the oldest quarter is forgotten.
    static let removalLimit = 200_000

    private let ids = StoredIDs<TupleID>()
    /// By the id of each edit, its post.
    private let edits = StoredIDTable<TupleID, FlatID>()
    /// By post, when this server applied its removal, in milliseconds since 1970.
    private let removals = StoredIDTable<TupleID, UInt64>()
    /// `removals` has all removals after this time. It is `max` until the first state is made from this index.
    private let removalsSince = StoredTotal(UInt64.max)
    /// By their ids, the quote policies that were written later than their posts. Any other policy is in each backup that has its post.
    private let lateQuotePolicies = StoredValues<TupleID, CarriedRights.Record>()

    package var count: Int { ids.count }
    package var knowsRemovalsSince: WallTime { WallTime(milliseconds: removalsSince.value) }

    package func newest(_ limit: Int, upTo last: TupleID = .max) -> [TupleID] { ids.highest(limit, upTo: last) }

    package func newestRemoved(_ limit: Int, below post: TupleID?) -> [TupleID] {
        removals.newest(limit, above: nil, below: post).map(\.id)
    }

    package func newestEdits(_ limit: Int, below edit: TupleID?) -> [(id: TupleID, post: TupleID)] {
        edits.newest(limit, above: nil, below: edit).map { ($0.id, $0.value.wrappedValue) }
    }

    package func lateQuotePolicy(_ id: TupleID) -> CarriedRights.Record? { lateQuotePolicies[id] }
    package func hasLateQuotePolicy(_ id: TupleID) -> Bool { lateQuotePolicies.contains(id) }

    /// In ascending order.
    package func lateQuotePolicies(_ limit: Int, from first: TupleID) -> [(id: TupleID, owner: AccountName)] {
        var found: [(id: TupleID, owner: AccountName)] = []
        lateQuotePolicies.forEach(from: first) { id, record in
            if let owner = Fact(record.fields)?.by { found.append((id, owner)) }
            return found.count < limit
        }
        return found
    }

    /// A new index has missed earlier removals, so its list counts as complete only from the first call on.
    /// - Returns: `knowsRemovalsSince`.
    func trackRemovals(from now: WallTime) -> WallTime {
        if removalsSince.value == .max { removalsSince.value = now.milliseconds }
        return knowsRemovalsSince
    }

    func set(edit id: TupleID, of post: TupleID, isPresent: Bool) {
        edits[id] = isPresent ? FlatID(wrappedValue: post) : nil
    }

    func add(_ post: TupleID) {
        ids.set(post, isPresent: true)
        removals[post] = nil
    }

    func remove(_ post: TupleID, at time: WallTime) {
        ids.set(post, isPresent: false)
        removals[post] = time.milliseconds
        guard removals.count > Self.removalLimit else { return }
        let all = removals.newest(removals.count, above: nil, below: nil).sorted { $0.value < $1.value }
        for (post, time) in all.prefix(Self.removalLimit / 4) {
            removals[post] = nil
            removalsSince.value = max(removalsSince.value, time)
        }
    }

    /// - Parameter fact: nil if it was removed.
    func set(quotePolicy fact: Fact?, _ id: TupleID, of post: TupleID) {
        // The upper bits of an id are its millisecond.
        guard id.milliseconds != post.milliseconds else { return }
        lateQuotePolicies[id] = fact.map { CarriedRights.Record(space: $0.space, fields: $0.fields) }
    }
}

extension CarriedRights.Record: StorableValue {
    var stored: Value { .list([.string(space)] + fields) }

    init?(stored: Value) {
        guard case .list(let list) = stored, let space = list.first?.text else { return nil }
        self.init(space: space, fields: Array(list.dropFirst()))
    }
}
