import BlogModel
import TupleSpace

/// The local posts with their edits. The `LatestState` lists them, so that a restore can repeat deletions.
///
/// Posts from other instances are left out. They expire by themselves, and a restore must not take that for deletions.
package struct LocalPosts {

    private let ids = StoredIDs<TupleID>()
    /// By the id of each edit, its post.
    private let edits = StoredIDTable<TupleID, FlatID>()
    /// By their ids, the quote policies that were written later than their posts. Any other policy is in each backup that has its post.
    private let lateQuotePolicies = StoredValues<TupleID, CarriedRights.Record>()

    package func newest(_ limit: Int, below post: TupleID? = nil) -> [TupleID] {
        post == .zero ? [] : ids.highest(limit, upTo: post?.previous ?? .max)
    }

    package func newestEdits(_ limit: Int, below edit: TupleID?) -> [(id: TupleID, post: TupleID)] {
        edits.newest(limit, above: nil, below: edit).map { ($0.id, $0.value.wrappedValue) }
    }

    package func lateQuotePolicy(_ id: TupleID) -> CarriedRights.Record? { lateQuotePolicies[id] }

    /// In ascending order.
    package func lateQuotePolicies(_ limit: Int, from first: TupleID) -> [(id: TupleID, owner: AccountName)] {
        var found: [(id: TupleID, owner: AccountName)] = []
        lateQuotePolicies.forEach(from: first) { id, record in
            if let owner = Fact(record.fields)?.by { found.append((id, owner)) }
            return found.count < limit
        }
        return found
    }

    func set(_ post: TupleID, isPresent: Bool) { ids.set(post, isPresent: isPresent) }

    func set(edit id: TupleID, of post: TupleID, isPresent: Bool) {
        edits[id] = isPresent ? FlatID(wrappedValue: post) : nil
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
