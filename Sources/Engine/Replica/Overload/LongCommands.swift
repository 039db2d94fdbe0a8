/// Long commands take a second or more over a slow link. They have their own lane, so that short commands can overtake them. This is allowed, because
/// a client that needs an order waits for replies.
enum LongCommands {
    /// A command with at least this many bytes is long.
    static let length = ReplicaEffects.Haste.longBytes
    /// The nanoseconds that a byte takes to the leader and on to the followers over links of 500 kbit/s.
    private static let slowestByte: UInt64 = 32_000

    /// How many nanoseconds this many bytes may take if nothing is wrong; at most two minutes.
    static func timeout(for bytes: Int) -> UInt64 { min(UInt64(bytes) * slowestByte, 120_000_000_000) }
}
