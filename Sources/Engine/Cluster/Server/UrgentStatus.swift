import Raft
import Replica

/// The part of a server's status that changes only if something happens. Other threads must soon see a change.
struct UrgentStatus: Equatable {
    private var leader: NodeID?
    private var isLeader = false
    private var isCutOff = false
    private var isOverloaded = false
    private var isTimeCertain = false
    private var applied = LogIndex.zero
    private var clients = 0
    private var requests: UInt64 = 0
    private var waiting = 0

    init() {}

    /// Every pass compares this, so it reads only what is at hand.
    init(_ replica: borrowing Replica, _ counters: ClientListener.Counters) {
        leader = replica.leader
        isLeader = replica.isLeader
        isCutOff = replica.isCutOff
        isOverloaded = replica.overloadCause != nil
        isTimeCertain = replica.isTimeCertain
        applied = replica.appliedIndex
        clients = counters.connections
        requests = counters.requests
        waiting = replica.watchCount + replica.subscriptionCount + replica.pendingCommandCount
    }
}
