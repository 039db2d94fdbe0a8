/// A health check of a server. `ProblemFinder` must say of each what its failure means.
package enum CheckName: String, Sendable, CaseIterable {
    /// It fails until the server has run the other checks once.
    case started
    case responds
    case diskResponds = "disk-responds"
    case hasLeader = "has-leader"
    case commitsInTime = "commits-in-time"
    case isHeard = "is-heard"
    case hearsAll = "hears-all"
    case diskHasRoom = "disk-has-room"
    case mayVote = "may-vote"
    case caughtUp = "caught-up"
    case hasFiles = "has-files"
    case isVoter = "is-voter"
    case oneSite = "one-site"
    case indexBuilt = "index-built"
    case searchBuilt = "search-built"
    case strangers
    case notStopping = "not-stopping"

    /// A failure as statuses and reports have it.
    package func failure(_ reason: String) -> String { "\(rawValue): \(reason)" }

    /// Nil if the failure is that of a later release's check.
    package init?(ofFailure failure: String) { self.init(rawValue: String(failure.prefix { $0 != ":" })) }
}
