/// The prices of work, in nanoseconds of a nominal machine. Results depend on them, so changing one requires a new feature level.
///
/// A price depends only on the replicated state. A tuple that may move to the tuple file has the price of a read, wherever it is.
enum WorkPrices {
    enum Tariff: Sendable {
        /// Below `FeatureLevels.countedWork`: regular expressions, lists, maps and large tuples have the price of their worst case.
        case estimated
        case counted
    }

    static let search = 200
    static let searchOnDisk = 5_000
    /// Examining a tuple or a waiter, without the parts that `SearchPrice` adds.
    static let comparison = 80
    static func tupleOnDisk(bytes: Int) -> Int { 3_000 + bytes }
    /// See `MovableCandidates`.
    static let leap = 2_000
    /// One condition of a policy, for one tuple.
    static let condition = 200

    /// Comparing a byte of a list or a map. By the estimated tariff, also passing over it.
    static let nestedByte = 2
    /// Passing over a value in a list or a map.
    static let nestedValue = 8
    /// Encoding and hashing a byte of a transaction's template.
    static let templateByte = 8
    /// A tuple that a transaction finds or writes.
    static let step = 2_000
    /// A byte of such a tuple. The counted tariff charges the bytes beyond `smallBytes` only as copies.
    static let stepByte = 2
    static let smallBytes = 4_096
    /// The copies of a further byte in events and replies, which a short command can cause. They all exist until the entry ends, so this price
    /// also limits an entry's memory.
    static let copiedByte = 8
    /// By the counted tariff, so many of an entry's copied bytes cost only their time.
    static let cheapCopies = (bytes: 8 << 20, perNanosecond: 1)
    /// Counting a member's records against their limit, for a written record that has few duplicates.
    static let usualRecord = 20_000
    /// Offering a tuple to a waiter that matches. A transaction must be decoded again.
    static func waking(transactionBytes bytes: Int) -> Int { 1_000 + 20 * bytes }

    // MARK: - The steps of regular expressions

    /// See `RegexMatcher`.
    static func regexGlance(bytes: Int) -> Int { 300 + 2 * bytes }
    static func regexParsing(bytes: Int) -> Int { 1_500 + 50 * bytes }
    /// Writing an instruction, or following it for a new transition.
    static let regexInstruction = 25
    /// A new transition or state, and each word of its set of instructions.
    static let regexTransition = 180
    static let regexWord = 15
    /// Beginning to read, and each byte with a known transition.
    static let regexStretch = 15
    static let regexByte = 2
    /// The bytes that a search for one byte passes in a nanosecond.
    static let regexSkippedBytes = 16

    /// The estimated tariff. Compiling includes the table of states. Without such a table, RE2 follows all parts of the expression through each byte.
    static func regex(_ shape: RegexShape) -> (compiling: Int, byte: Int) {
        let compiling = 4_000 + 500 * shape.size + 3_000 * shape.classBytes + 2_000 << min(shape.choices, 10)
        return (compiling, shape.isSlow ? 10 * shape.size : 2)
    }
}
