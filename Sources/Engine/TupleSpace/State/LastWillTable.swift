/// Last wills, as in MQTT: the tuples that are written when a session dies, and did not end itself.
struct LastWillTable: Sendable {
    struct LastWill: Sendable {
        /// The credential of the command that set this last will: see `Credential`.
        var credential: [UInt8]
        var tuples: [FailureTuple]
        var byteCount: Int
        /// The user whose session it is: see `CallerCounts`.
        var owner: UInt64
    }

    private var lastWills: [UInt64: LastWill] = [:]
    /// The size of all last wills.
    private(set) var byteCount = 0
    /// The size of each user's last wills, in bytes.
    private(set) var shares = CallerCounts()

    var sessions: [UInt64] { lastWills.keys.sorted() }

    subscript(session: UInt64) -> LastWill? { lastWills[session] }

    mutating func set(_ lastWill: LastWill?, of session: UInt64) {
        if let old = lastWills.removeValue(forKey: session) {
            byteCount -= old.byteCount
            shares.remove(old.byteCount, from: old.owner)
        }
        guard let lastWill else { return }
        byteCount += lastWill.byteCount
        shares.add(lastWill.byteCount, to: lastWill.owner)
        lastWills[session] = lastWill
    }

    mutating func remove(_ session: UInt64) -> LastWill? {
        let lastWill = lastWills[session]
        set(nil, of: session)
        return lastWill
    }
}
