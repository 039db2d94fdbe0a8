/// Decides when to ask again whether an authority has checked a name, or has issued a certificate (RFC 8555, sections 7.4 and 7.5.1).
struct AuthorityPolling {
    /// How often an authority is asked that does not ask for more time.
    private static let questions = 30
    /// The sum of all pauses.
    private static let longestWait = Duration.seconds(600)

    private let usualPause: Duration
    private var unaskedPauses = 0
    private var waited = Duration.zero

    init(every pause: Duration) { usualPause = pause }

    /// The time until the next question; nil to give up.
    mutating func pause(after reply: CertificateOrder.Reply) -> Duration? {
        let asked = AuthorityConnection.pause(after: reply)
        if asked == nil { unaskedPauses += 1 }
        guard unaskedPauses <= Self.questions, waited < Self.longestWait else { return nil }
        // An authority may ask for a day, and still be ready within minutes.
        let pause = min(asked ?? usualPause, AuthorityConnection.longestPause, Self.longestWait - waited)
        waited += pause
        return pause
    }
}
