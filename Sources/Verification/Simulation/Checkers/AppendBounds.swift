import Raft

/// Bounds the append requests that a leader sends to one follower in one term. Needless ones harm no data, but they can fill a slow link.
struct AppendBounds {
    /// How often an entry may be sent while no message is lost. A probe sends it a second time.
    private static let copies = 4
    /// How many heartbeats in a second may say the same as the one before.
    private static let repetitions = 200

    private struct Heartbeat: Equatable {
        var previous: LogIndex
        var commit: LogIndex
        var readRound: UInt64
    }

    let term: Term
    /// The follower's process: see `SimulatedServer.life`.
    let life: Int
    private var sent: [LogIndex: Int] = [:]
    private var lastHeartbeat: Heartbeat?
    private var second: (number: UInt64, repetitions: Int) = (0, 0)

    init(term: Term, life: Int) { (self.term, self.life) = (term, life) }

    /// Notes that a message was lost, or may have been overtaken. Each entry may then be sent anew.
    mutating func forgetCopies() { sent.removeAll(keepingCapacity: true) }

    /// - Parameter now: the leader's clock.
    /// - Returns: how the request exceeds a bound; nil if it does not.
    mutating func excess(of request: AppendRequest, at now: MonotonicTime) -> String? {
        guard request.entries.isEmpty else {
            for entry in request.entries { sent[entry.index, default: 0] += 1 }
            return request.entries.first { sent[$0.index, default: 0] > Self.copies }
                .map { "entry \($0.index) more than \(Self.copies) times, although no message was lost" }
        }
        let heartbeat = Heartbeat(previous: request.previousIndex, commit: request.commit, readRound: request.readRound)
        defer { lastHeartbeat = heartbeat }
        let number = now.nanoseconds / 1_000_000_000
        if number != second.number { second = (number, 0) }
        if heartbeat == lastHeartbeat { second.repetitions += 1 }
        return second.repetitions > Self.repetitions
            ? "the same heartbeat more than \(Self.repetitions) times in a second" : nil
    }
}
