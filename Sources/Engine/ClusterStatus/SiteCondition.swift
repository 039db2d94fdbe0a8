import TupleSpace

/// A reason why the whole site refuses requests, although its servers are healthy.
///
/// No health check fails for it: every other server would refuse, too, and admins must reach the site to end it.
package enum SiteCondition: String, Sendable, CaseIterable {
    case awaitsRestore = "awaits-restore"
    case restoring
    case closedAfterRestore = "closed-after-restore"
    case upgrading
    case memoryFull = "memory-full"
    case postsFull = "posts-full"

    package var closesSite: Bool {
        switch self {
        case .awaitsRestore, .restoring, .closedAfterRestore, .upgrading: true
        case .memoryFull, .postsFull: false
        }
    }

    /// The condition and its remedy, for operators.
    package var text: String {
        switch self {
        case .awaitsRestore: "this server is empty and has found backups, so it serves only /setup"
        case .restoring: "the site is closed until its restore has finished"
        case .closedAfterRestore:
            "the site is closed after a restore: check what has returned, then run `starling admin reopen`"
        case .upgrading:
            "this server's microblog answers 503 while a member runs a release before 0.6.0: upgrade the other servers, and start or remove any that is down"
        case .memoryFull:
            "the memory is full, so writes may be refused: see `starling admin usage`, or give the smallest server more memory"
        case .postsFull: "the room for posts is full, so posts may be refused: enlarge the smallest disk"
        }
    }

    /// The log's line for the end of the condition.
    package var endText: String {
        switch self {
        case .awaitsRestore: "the site no longer waits for a restore"
        case .restoring: "the restore has finished"
        case .closedAfterRestore: "the site is open again"
        case .upgrading: "all servers are upgraded, and the microblog is back"
        case .memoryFull: "the memory has room again"
        case .postsFull: "there is room for posts again"
        }
    }

    /// The used part of what users may take of a limit.
    /// - Parameter limit: bytes; 0 if there is no limit.
    package static func share(_ used: Int, of limit: UInt64) -> Double {
        limit == 0 ? 0 : Double(used) / Double(limit - limit / Limits.memoryKept)
    }

    /// Whether the users' part of a limit counts as full. Writes are refused before they would exceed it, so it is never
    /// quite reached. It is full from 95 % on, and then until 90 %, so that the signal does not flap.
    package static func isFull(_ used: Int, of limit: UInt64, wasFull: Bool) -> Bool {
        share(used, of: limit) >= (wasFull ? 0.9 : 0.95)
    }
}
