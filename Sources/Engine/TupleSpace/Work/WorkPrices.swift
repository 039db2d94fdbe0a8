/// The prices of work, in nanoseconds of a nominal machine. Results depend on them, so changing one requires a new feature level.
///
/// A price depends only on the replicated state. A tuple that may move to the tuple file has the price of a read, wherever it is.
enum WorkPrices {
    static let search = 200
    static let searchOnDisk = 5_000
    /// Examining a tuple or a waiter, without the parts that `SearchPrice` adds.
    static let comparison = 80
    static func tupleOnDisk(bytes: Int) -> Int { 3_000 + bytes }
    /// See `MovableCandidates`.
    static let leap = 2_000
    /// One condition of a policy, for one tuple.
    static let condition = 200

    /// Passing over a byte of a list or a map.
    static let nestedByte = 2
    /// Encoding and hashing a byte of a transaction's template.
    static let templateByte = 8
    /// A tuple that a transaction finds or writes.
    static func step(bytes: Int) -> Int { 2_000 + 2 * bytes + copies(bytes: bytes) }
    /// The copies of a large tuple in events and replies, which a command of a few bytes can cause. They all exist until the entry ends.
    static func copies(bytes: Int) -> Int { 8 * max(0, bytes - 4_096) }
    /// Offering a tuple to a waiter that matches. A transaction must be decoded again.
    static func waking(transactionBytes bytes: Int) -> Int { 1_000 + 20 * bytes }

    /// Compiling includes the table of states. Without such a table, RE2 follows all parts of the expression through each byte.
    static func regex(_ shape: RegexShape) -> (compiling: Int, byte: Int) {
        let compiling = 4_000 + 500 * shape.size + 3_000 * shape.classBytes + 2_000 << min(shape.choices, 10)
        return (compiling, shape.isSlow ? 10 * shape.size : 2)
    }
}
