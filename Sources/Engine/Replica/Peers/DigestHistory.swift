import Raft

/// The digests of the state at recent checkpoints, which are the indices that are multiples of `interval`. Servers compare them by their status
/// messages. A server that disagrees with the majority has diverged.
struct DigestHistory: Sendable {
    static let interval: UInt64 = 64
    private static let kept = 1_024

    private var checkpoints: [(index: LogIndex, digest: UInt64)] = []
    /// Whether each peer agreed at its newest checkpoint.
    private var verdicts: [NodeID: Bool] = [:]
    /// The number of successive comparisons that did not show which server has diverged.
    private var ties = 0
    private static let tiesBorne = 8

    /// The digest after the last entry that was applied completely.
    private(set) var last: (index: LogIndex, digest: UInt64)?

    var newest: (index: LogIndex, digest: UInt64) { checkpoints.last ?? (.zero, 0) }

    mutating func applied(_ index: LogIndex, digest: UInt64) {
        last = (index, digest)
        guard index.rawValue % DigestHistory.interval == 0 else { return }
        checkpoints.append((index, digest))
        if checkpoints.count > 2 * DigestHistory.kept {
            checkpoints.removeFirst(checkpoints.count - DigestHistory.kept)
        }
    }

    /// Forgets all checkpoints after a snapshot has replaced the state.
    mutating func restart() {
        checkpoints.removeAll()
        verdicts.removeAll()
        ties = 0
    }

    /// Forgets former members, which do not count.
    mutating func keep(_ members: [NodeID]) {
        verdicts = verdicts.filter { members.contains($0.key) }
    }

    enum Verdict { case unknown, agrees, differs, weAreOdd }

    /// Compares a peer's digest with this server's. The majority of all servers that have compared, including this one, is right. If there is no
    /// majority, because the others are away or there is only one, the follower has diverged, because clients rely on the leader's results. But first
    /// the others get time to report their digests.
    mutating func compare(_ peer: NodeID, at index: LogIndex, digest: UInt64, leads: Bool) -> Verdict {
        guard let own = find(index) else { return .unknown }
        let agrees = own == digest
        verdicts[peer] = agrees
        if agrees { return .agrees }
        let against = verdicts.values.filter { !$0 }.count
        let with = verdicts.values.count - against + 1
        if against != with || leads { ties = 0 }
        if against > with { return .weAreOdd }
        guard against == with, !leads else { return .differs }
        ties += 1
        return ties > DigestHistory.tiesBorne ? .weAreOdd : .differs
    }

    private func find(_ index: LogIndex) -> UInt64? {
        checkpoints.last { $0.index == index }?.digest
    }
}
