/// An estimate of the memory that one table of the state takes, in total and for each caller.
struct MemoryUse: Sendable {
    private(set) var total = 0
    /// Keyed by `CallerCounts.owner`.
    private(set) var shares = CallerCounts()

    /// - Parameter total: from a snapshot that has the shares separately.
    init(total: Int = 0) { self.total = total }

    mutating func restore(share bytes: Int, of owner: UInt64) { shares.add(bytes, to: owner) }

    subscript(owner: UInt64) -> Int { shares[owner] }

    /// - Parameter owner: 0 if the memory belongs to no user.
    mutating func add(_ bytes: Int, to owner: UInt64) {
        total += bytes
        if owner != 0 { shares.add(bytes, to: owner) }
    }

    mutating func remove(_ bytes: Int, from owner: UInt64) {
        total -= bytes
        if owner != 0 { shares.remove(bytes, from: owner) }
    }
}

/// The memory that records take in addition to their own bytes: their places in the table, in its indexes, and in the microblog's. With these numbers,
/// a million posts with the usual likes and answers count for as much as a server really needs for them (`script/bench mix`).
///
/// Every server must compute the same, so changing these numbers requires a new feature level.
enum MemoryCost {
    static let tuple = 60
    static let field = 40
    static let waiter = 300
    static let idempotencyKey = 300
    /// A command that a session remembers.
    static let command = 48

    /// - Parameter tuple: an encoded tuple.
    static func of(tuple: UnsafeRawBufferPointer) -> Int {
        tuple.count + MemoryCost.tuple + field * EncodedTuple.arity(tuple)
    }
}
