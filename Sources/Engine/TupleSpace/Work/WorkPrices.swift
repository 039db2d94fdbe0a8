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
    static func step(bytes: Int) -> Int { 2_000 + 2 * bytes }
    /// Offering a tuple to a waiter that matches. A transaction must be decoded again.
    static func waking(transactionBytes bytes: Int) -> Int { 1_000 + 20 * bytes }

    /// With more choices, an expression can have too many states for a table. RE2 then follows all its parts through each byte.
    static let simpleChoices = 10

    static func regex(_ shape: RegexDialect.Shape) -> (compiling: Int, byte: Int) {
        let compiling = 4_000 + 500 * shape.size + 1_000 << min(shape.choices, simpleChoices)
        return (compiling, shape.choices <= simpleChoices ? 2 : 10 * shape.size)
    }
}
