import Localization

/// Whether this server may show its view of the site, and decide by it. In most states but `serving`, the view may lack deletions and blocks that
/// people have already seen.
@usableFromInline package enum ViewState: Equatable, Sendable {
    /// The index has everything that the cluster had when this process started, and follows the log. This needs no leader any more.
    case serving
    /// This process does not know yet how far the cluster is.
    case starting
    /// The index is being opened or built: at a start, or because it has missed changes.
    case loading
    /// The index is complete, but a server older than the previous release is a member: see `UpgradeGate`.
    case upgrading
    /// A policy keeps the servers from reading the microblog's tuples.
    case forbidden
    /// The named server has continued the site in a new cluster, after a recovery or a restore.
    case superseded(by: String)
    case stopped

    /// Whether this server has everything that it can get. A cluster that only has queues may forbid the microblog for good.
    package var isSettled: Bool { self == .serving || self == .upgrading || self == .forbidden }

    package var isSuperseded: Bool { if case .superseded = self { true } else { false } }

    /// Whether the state ends without an operator's help.
    package var isPassing: Bool { self == .starting || self == .loading }

    /// The reason for readers; nil while the server serves.
    package var refusal: BlogError? {
        switch self {
        case .serving: nil
        case .starting:
            BlogError(.notReady, "This server cannot confirm yet that its data is up to date.")
        case .loading, .stopped: BlogError(.notReady, "This server is catching up with the latest changes.")
        case .upgrading:
            BlogError(
                .notReady, "This site is being upgraded. It is back as soon as all its servers run the new version.")
        case .forbidden:
            BlogError(.notReady, "A policy keeps this server from reading the posts. An admin must change it.")
        case .superseded(let server):
            BlogError(
                .outOfOrder,
                "This server has outdated data, because the site was recovered at server \(server). The log tells the admin what to do."
            )
        }
    }
}
