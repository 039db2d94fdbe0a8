import ByteCoding

/// The records that count against one limit: those of one kind and one owner, and for some kinds of one post.
struct RecordGroup: Hashable, Sendable {
    private let kind: Int
    /// By `CallerCounts.key`.
    let owner: UInt64
    private(set) var post: Int64?

    /// Nil for a tuple of no known kind.
    /// - Parameter tuple: a valid tuple of a space that `RecordRule` concerns.
    init?(_ tuple: UnsafeRawBufferPointer) {
        var scan = ByteScan(tuple)
        guard (3...5).contains(scan.varint()), scan.skips(ValueTag.string),
            let kind = RecordRule.number(ofTag: scan.prefixed()), scan.skips(ValueTag.string)
        else { return nil }
        self.kind = kind
        owner = CallerCounts.key(scan.prefixed())
        guard case .perPost = rule.count else { return }
        let tag = scan.byte()
        if case .int(let number)? = EncodedValue.number(tag, &scan) { post = number }
    }

    var rule: RecordRule { RecordRule.standard[kind] }

    /// Nil if these tuples are not counted. The microblog ignores a like that names no post.
    var limit: Int? {
        switch rule.count {
        case .serversOnly: nil
        case .perOwner(let limit): limit
        case .perPost(let limit): post == nil ? nil : limit
        }
    }
}

/// The number of each group's records that count against the memory, including hidden ones. It follows from the tuples, so no snapshot has it.
struct RecordTally: Sendable {
    private var counts: [RecordGroup: Int] = [:]

    subscript(group: RecordGroup) -> Int { counts[group] ?? 0 }

    /// - Parameter change: 1 or -1.
    @inline(never)
    mutating func add(_ change: Int, of tuple: UnsafeRawBufferPointer) {
        guard let group = RecordGroup(tuple) else { return }
        guard let place = counts.index(forKey: group) else { return counts[group] = change }
        counts.values[place] += change
        if counts.values[place] == 0 { counts.remove(at: place) }
    }
}

extension TupleTable {
    /// Counts a group's records, without reading any. The result is the same wherever a server keeps them.
    /// - Parameter tuple: a record of the group.
    /// - Parameter limit: the number at which counting may stop.
    /// - Returns: nil if the allowance is not enough.
    func count(
        _ group: RecordGroup, like tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, upTo limit: Int,
        _ allowance: inout WorkAllowance
    ) -> Int? {
        var count = tally[group]
        guard group.post != nil, spaces.rule.includes(tuple, in: space) else { return count }
        guard allowance.spend(WorkPrices.searchOnDisk) else { return nil }
        var keys: [UInt64] = []
        FileKeys.forEach(of: tuple, in: space) { keys.append($0) }
        // The post has the fewest tuples, and the tag the most.
        var candidates = MovableCandidates(keys: keys.prefix(3).reversed(), within: Bounds(), index: index)
        while count < limit, let id = candidates.take(upTo: nil, from: disk, &allowance),
            allowance.spend(WorkPrices.leap)
        {
            // The tally has those with a lease.
            if leaseEnd(of: id) == nil { count += 1 }
        }
        return allowance.shortage == nil ? count : nil
    }
}
