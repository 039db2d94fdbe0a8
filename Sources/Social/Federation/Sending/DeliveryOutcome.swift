/// The result of a request to an inbox, or of a whole task of the `DeliveryScheduler`.
package enum DeliveryOutcome: Hashable, Sendable {
    /// The instance responded.
    /// - Parameter pause: the milliseconds for which it asks to be left alone, or 0.
    case answered(status: Int, pause: UInt64 = 0)
    case silence
    /// There was nothing to send. For example, the post has been deleted, or no recipient is left at that instance.
    case nothing
    /// The actors were fetched again.
    case refreshed

    private var status: Int { if case .answered(let status, _) = self { status } else { 0 } }
    var pause: UInt64 { if case .answered(_, let pause) = self { pause } else { 0 } }

    package var isAcceptance: Bool { (200..<300).contains(status) }
    /// Whether the instance refuses the activity. Other errors say that it is busy, or that an inbox has moved.
    package var isRefusal: Bool { (400..<500).contains(status) && ![404, 408, 410, 429].contains(status) }
    /// Whether the inbox has moved or is gone.
    package var lacksInbox: Bool { (300..<400).contains(status) || status == 404 || status == 410 }
    var isRateLimit: Bool { status == 429 }
    /// Whether a proxy says that its backend is down. The statuses above 520 are Cloudflare's.
    var isDownBehindProxy: Bool { status == 502 || status == 504 || (521...524).contains(status) }
    /// Whether the instance is overloaded or down.
    var isUnavailable: Bool { self == .silence || isRateLimit || status == 503 || isDownBehindProxy }
    /// Whether the instance works, but cannot take this activity now.
    var isFailure: Bool { status == 401 || status == 408 || status >= 500 && !isUnavailable }
    /// Whether another inbox of the instance would respond in the same way.
    var concernsInstance: Bool { isUnavailable || status == 401 }
    /// Whether another attempt would change nothing.
    var isFinal: Bool { !isUnavailable && !isFailure && !lacksInbox }

    func orWorse(_ other: Self) -> Self { other.severity > severity ? other : self }

    /// A failure ranks first. Otherwise an activity that fails at many inboxes could use up a rate limit at each attempt,
    /// and would never leave the queue.
    private var severity: Int {
        if isFailure { return 6 }
        if isUnavailable { return isRateLimit ? 5 : 4 }
        if lacksInbox { return 3 }
        return isAcceptance ? 1 : status == 0 ? 0 : 2
    }
}
