import Raft
import TupleSpace

/// Keeps a server from going back in time. A process begins with its last snapshot, but the one before may have shown much later states, even of
/// entries that its own disk lacks. So it shows nothing until it has applied an index that a leader has confirmed since the start.
struct ReadFloor: Sendable {
    /// The arguments of a subscription that waits for the floor.
    struct Subscription: Sendable {
        var token: RequestToken
        var space: String
        var template: Template?
        var position: Position?
        var credential: Credential
        var deadline: MonotonicTime
    }

    /// Nil until a leader has confirmed a read.
    var index: LogIndex?
    var subscriptions: [Subscription] = []

    /// A founder of a cluster that has never been in any term cannot have shown anything.
    init(_ recovered: RecoveredLog, of id: NodeID) {
        let isFounder = recovered.snapshot.index == .zero && recovered.snapshot.configuration[id] != nil
        if isFounder, recovered.hardState.term == .zero, recovered.mayVote { index = .zero }
    }
}

extension Replica {
    /// Whether clients may see this server's state. Once true, it stays true, also without a leader.
    public var hasReachedFloor: Bool { floor.index.map { $0 <= appliedIndex } ?? false }

    /// Asks for the floor even if no client reads, so that the server can go on serving if it loses its leader. Call this once in each pass.
    mutating func seekFloor() {
        if floor.index == nil, raft.leader != nil {
            if diskFailure != nil {
                raft.commitAlone(into: &raftEffects)
                absorb()
            }
            if floor.index == nil, !reads.rounds.isAsking { step(.read(context: reads.rounds.beginRound())) }
        }
        guard !floor.subscriptions.isEmpty else { return }
        let (waiting, lateness) = (floor.subscriptions, lateness)
        floor.subscriptions = []
        for one in waiting {
            if hasReachedFloor {
                subscribe(one.token, space: one.space, template: one.template, after: one.position, as: one.credential)
            } else if lateness.isLate(one.deadline, one.token) {
                effects.endedSubscriptions.append((one.token, .belowFloor))
            } else {
                floor.subscriptions.append(one)
            }
        }
    }
}

extension Failure {
    static let belowFloor = Failure(
        .noLeader,
        "this server has not caught up with a leader since its start, so its data may be outdated: a majority of servers is needed"
    )
}
