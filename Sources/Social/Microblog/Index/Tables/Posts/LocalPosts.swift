import TupleSpace

/// The part of the index from which the `LatestState` takes what it says about posts.
///
/// Posts from other instances are left out. They expire by themselves, and a restore must not take that for deletions.
struct LocalPosts {
    /// The removals that are remembered. Beyond that, the oldest quarter is forgotten.
    static let removalLimit = 200_000

    let ids = StoredIDs<TupleID>()
    /// By the id of each edit, its post.
    let edits = StoredIDTable<TupleID, FlatID>()
    /// By post, when this server applied its removal, in milliseconds since 1970.
    let removals = StoredIDTable<TupleID, UInt64>()
    /// `removals` has all removals after this time. It is `max` until the first state is made from this index.
    let removalsSince = StoredTotal(UInt64.max)
    /// By their ids, the quote policies that were written later than their posts. Any other policy is in each backup that has its post.
    let lateQuotePolicies = StoredValues<TupleID, CarriedRights.Record>()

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
