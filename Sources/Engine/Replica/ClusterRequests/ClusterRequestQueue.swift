import StarlingCollections
import Raft

/// Operators' requests to the cluster: those that came to this server and wait for their outcome, and those that it carries out as leader. Both lists
/// are short and limited.
struct ClusterRequestQueue: Sendable {
    static let maximumAsked = 64
    static let maximumServed = 256

    struct Pending: Sendable {
        var token: RequestToken
        var question: ClusterQuestion
        var deadline: MonotonicTime
        var sentAt: MonotonicTime?
        var timesSent = 0
        /// The server that got the request last, and whether other servers got it before.
        var sentTo: NodeID?
        var hasMoved = false
    }

    struct Task: Sendable {
        enum State: Sendable, Equatable {
            /// Consensus cannot begin the request at the moment, for this reason.
            case waiting(ClusterRefusal)
            /// The request is complete once this entry is committed with exactly this term, and no joint configuration is in force.
            case change(LogIndex, Term)
            /// The transfer began while this server was leader in this term.
            case transfer(to: NodeID, Term)
        }

        var asker: NodeID
        var question: ClusterQuestion
        var begunAt: MonotonicTime
        var deadline: MonotonicTime
        var state: State
    }

    /// In order of arrival.
    var asked: [Pending] = []
    var served: [Task] = []
    /// Recent answers to other servers. An answer may be lost, and a server that asks again gets the same one.
    private var answered: Deque<(asker: NodeID, id: UInt64, outcome: ClusterOutcome)> = []
    private var lastID: UInt64

    /// - Parameter seed: must differ from one start of the server to the next, so that an answer to an older request does not match a new one.
    init(seed: UInt64) {
        lastID = seed
    }

    var isIdle: Bool { asked.isEmpty && served.isEmpty }

    mutating func nextID() -> UInt64 {
        lastID &+= 1
        return lastID
    }

    func isServing(_ asker: NodeID, _ id: UInt64) -> Bool {
        served.contains { $0.asker == asker && $0.question.id == id }
    }

    func answer(to asker: NodeID, _ id: UInt64) -> ClusterOutcome? {
        answered.first { $0.asker == asker && $0.id == id }?.outcome
    }

    mutating func remember(_ outcome: ClusterOutcome, to asker: NodeID, _ id: UInt64) {
        answered.append((asker, id, outcome))
        if answered.count > ClusterRequestQueue.maximumServed { answered.removeFirst() }
    }

    /// Makes all requests go to a new leader at once.
    mutating func askAgain() {
        for i in asked.indices { asked[i].sentAt = nil }
    }

    mutating func forget(_ token: RequestToken) {
        guard !asked.isEmpty else { return }
        asked.removeAll { $0.token == token }
    }
}
