/// Notices that this server cannot reach any other site, for example because its machine has no access to the Internet.
///
/// The server tries new links all the same. Otherwise, whoever posts a few links to dead sites could stop all previews.
struct OutsideReach: Sendable {
    /// If this many different sites fail without a single response in between, the cause is probably this server.
    private static let silentSites = 5
    /// Operators are warned once in this time.
    private static let pause = Duration.seconds(3_600)

    private var silent: Set<String> = []
    private var toldAt: ContinuousClock.Instant?

    /// - Returns: whether operators must be warned that no site responds.
    mutating func note(_ host: String, hasAnswered: Bool, at now: ContinuousClock.Instant) -> Bool {
        guard !hasAnswered else {
            silent = []
            return false
        }
        if silent.count < Self.silentSites { silent.insert(host) }
        guard silent.count >= Self.silentSites, toldAt.map({ now - $0 >= Self.pause }) ?? true else { return false }
        toldAt = now
        return true
    }
}
