import Raft
import Replica

/// The last steps of a server that was asked to stop, each for a limited time. First the session of its own gateways ends, so that the tuples that
/// they hold go back at once. Then leadership goes to another server, so that the cluster does not have to notice the end. Finally the server answers
/// the requests that clients have sent.
struct CleanStop {
    enum Stage: Equatable {
        case endingSession
        case handingOver
        /// The server takes no new requests from clients.
        case answering
        case over
    }

    /// The token of the request for the hand-over. Clients' tokens count up, and never reach this.
    static let token = RequestToken(.max)

    static let sessionMilliseconds: UInt64 = 300
    static let handOverMilliseconds: UInt64 = 800
    static let answeringMilliseconds: UInt64 = 200

    private(set) var stage: Stage
    private var since: MonotonicTime
    private var isHandOverOver = false

    init(now: MonotonicTime, handsOver: Bool) {
        since = now
        stage = handsOver ? .endingSession : .over
    }

    var takesRequests: Bool { stage == .endingSession || stage == .handingOver }

    /// Notes that the hand-over has an outcome.
    mutating func handedOver() { isHandOverOver = true }

    /// Called once in each pass, before the pass ends.
    mutating func advance(_ replica: inout Replica, isSessionOver: Bool, now: MonotonicTime) {
        func isLate(_ milliseconds: UInt64) -> Bool { now.since(since) >= milliseconds * 1_000_000 }
        switch stage {
        case .endingSession:
            guard isSessionOver || isLate(CleanStop.sessionMilliseconds) else { return }
            enter(.handingOver, now)
            replica.recordLeaseTime()
            if replica.isLeader, !isAlone(replica) { replica.clusterRequest(CleanStop.token, .transfer(to: nil)) }
            advance(&replica, isSessionOver: isSessionOver, now: now)
        case .handingOver:
            let isDone = isHandOverOver || isAlone(replica) || !replica.isLeader && replica.leader != nil
            guard isDone || isLate(CleanStop.handOverMilliseconds) else { return }
            enter(.answering, now)
            advance(&replica, isSessionOver: isSessionOver, now: now)
        case .answering:
            guard replica.commandsInFlight == 0 || isLate(CleanStop.answeringMilliseconds) else { return }
            enter(.over, now)
        case .over: break
        }
    }

    private mutating func enter(_ stage: Stage, _ now: MonotonicTime) {
        self.stage = stage
        since = now
    }

    /// Whether no other server could lead.
    private func isAlone(_ replica: Replica) -> Bool {
        replica.isRemoved || !replica.configuration.voters.contains { $0 != replica.id }
    }
}
