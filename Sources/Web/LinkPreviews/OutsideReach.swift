/// Notices that no other site answers this server, for example because its machine has no access to the Internet.
///
/// The server tries new links all the same. Otherwise, whoever posts a few links to dead sites could stop all previews.
struct OutsideReach: Sendable {
    /// So many different sites without an answer in between are no coincidence.
    private static let silentSites = 5
    /// Operators hear of it once in this time.
    private static let pause = Duration.seconds(3_600)

    private var silent: Set<String> = []
    private var toldAt: ContinuousClock.Instant?

    /// - Returns: whether operators must hear that no site answers.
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
