import PluralNouns

/// The difference between a server's wall clock and the cluster's time.
package struct ClockDeviation: Sendable, Equatable {
    /// A larger difference means that the clock is wrong. Clocks that the network keeps right differ by some milliseconds.
    package static let toleranceMilliseconds: Int64 = 1_000

    /// Negative if the clock is behind.
    package var aheadMilliseconds: Int64

    package init(aheadMilliseconds: Int64) { self.aheadMilliseconds = aheadMilliseconds }

    package var isWrong: Bool { aheadMilliseconds.magnitude > Self.toleranceMilliseconds.magnitude }

    /// The difference for people, such as `90 minutes ahead`.
    package var words: String {
        let seconds = (aheadMilliseconds.magnitude + 500) / 1_000
        let amount =
            switch seconds {
            case ..<2: "1 second"
            case ..<120: "\(seconds, "second")"
            case ..<7_200: "\((seconds + 30) / 60, "minute")"
            case ..<172_800: "\((seconds + 1_800) / 3_600, "hour")"
            default: "\((seconds + 43_200) / 86_400, "day")"
            }
        return "\(amount) \(aheadMilliseconds < 0 ? "behind" : "ahead")"
    }
}

extension ClusterStatus {
    package var wrongClocks: [(member: MemberStatus, clock: ClockDeviation)] {
        members.compactMap { member in member.clock.flatMap { $0.isWrong ? (member, $0) : nil } }
    }
}
