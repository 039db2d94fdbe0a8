import ByteCoding

/// Limits the part of the cluster's time that one caller's costly commands take. This is replicated state.
///
/// Each costly command adds to its caller's debt, which lease time pays off (the generic cell rate algorithm of ITU-T I.371).
struct WorkShares: Sendable {
    /// The milliseconds of debt up to which a caller may begin costly work.
    private static let credit: UInt64 = 2_000
    /// Everybody waits for a command. So work beyond this in one command costs much more.
    private static let shortWork = 20_000_000
    /// The key of all callers together. They may take half of the time, however many accounts they have.
    private static let everybody: UInt64 = 0
    private static let commonCredit: UInt64 = 4_000

    static var longestWaitSeconds: UInt64 { (debt(for: Limits.workPerCommand) + 999) / 1_000 }

    /// The lease time at which each debt is paid, by `CallerCounts.key`.
    private var paidAt: [UInt64: UInt64] = [:]

    var isEmpty: Bool { paidAt.isEmpty }

    /// In milliseconds. Short commands can so take a quarter of the time, and long ones a thirty-second.
    private static func debt(for work: Int) -> UInt64 {
        UInt64(4 * work + 28 * max(0, work - shortWork)) / 1_000_000
    }

    private func debt(of caller: UInt64, at now: UInt64) -> UInt64 { max(paidAt[caller] ?? 0, now) - now }

    /// - Parameter work: the caller's work that has not been charged yet.
    func isUsedUp(by caller: UInt64, with work: Int, at now: UInt64) -> Bool {
        min(debt(of: caller, at: now), Self.credit) + Self.debt(for: work) >= Self.credit
            || debt(of: Self.everybody, at: now) >= Self.commonCredit
    }

    mutating func charge(_ work: Int, to caller: UInt64, at now: UInt64) {
        add(Self.debt(for: work), to: caller, at: now)
        add(UInt64(2 * work) / 1_000_000, to: Self.everybody, at: now)
    }

    private mutating func add(_ debt: UInt64, to caller: UInt64, at now: UInt64) {
        paidAt[caller] = min(max(paidAt[caller] ?? 0, now), .max - debt) + debt
    }

    mutating func forgetPaid(at now: UInt64) {
        if paidAt.values.contains(where: { $0 <= now }) { paidAt = paidAt.filter { $0.value > now } }
    }

    // MARK: - Snapshots

    /// Ascending by caller.
    var debts: [(caller: UInt64, paidAt: UInt64)] { paidAt.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } }

    mutating func restoreDebt(from reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let (caller, time) = (try reader.readUInt64("debtor"), try reader.readUInt64("end of a debt"))
        guard paidAt.updateValue(time, forKey: caller) == nil else { throw MalformedBytes("debt of work", at: start) }
    }
}
