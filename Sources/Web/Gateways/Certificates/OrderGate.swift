import ClusterStatus
import Microblog

/// Holds orders for a certificate back while the check of the name shows that they would fail. Authorities allow only a few failures an hour.
struct OrderGate {
    /// The records of a new site may name machines that are about to join.
    private static let partialWait = TimeSpan.minutes(10)
    /// The authority may get other answers than the servers do, so they try now and then all the same.
    private static let hopelessWait = TimeSpan.days(1)

    /// Whether an order need not wait for the pause after a failure: this server has started, or the name has become right, since its last order.
    private(set) var isPrompted = true
    private var prospect = NameCheck.OrderProspect.good
    /// When the prospect changed, or this server last ordered.
    private var since: WallTime?

    /// Call this regularly while a certificate is due.
    /// - Parameter isFirst: whether the site has no certificate yet. A renewal has weeks for its attempts, so it tries its luck at once.
    mutating func isOpen(_ current: NameCheck.OrderProspect, isFirst: Bool, at now: WallTime) -> Bool {
        if current != prospect {
            (prospect, since) = (current, now)
            isPrompted = current == .good
        }
        let since = since ?? now
        return switch prospect {
        case .good: true
        case .partial: !isFirst || now >= since + Self.partialWait
        case .hopeless: now >= since + Self.hopelessWait
        }
    }

    mutating func noteOrder(at now: WallTime) { (isPrompted, since) = (false, now) }
}
