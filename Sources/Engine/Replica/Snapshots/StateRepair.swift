import Raft
import StarlingCollections
import TupleSpace

/// The repair of a server whose log is sound, but whose snapshot or tuple file is not.
///
/// The server votes, appends and acknowledges as usual. It applies, proposes, serves and compacts nothing, and asks any peer that has a state for a
/// full snapshot. So a cluster repairs itself as long as one server has a sound state.
struct StateRepair: Sendable {
    /// The peer that is asked; nil while none has a state to offer.
    var source: NodeID?
    /// When the source was chosen, or last sent a piece.
    var progressAt: MonotonicTime
    /// The bytes of the committed entries, which stay in memory until they can be applied.
    var waitingBytes = 0
    /// Whether a follower needs entries from before this leader's log.
    var hasStrandedFollower = false
    /// Whether operators know that there is no source.
    var hasWarned = false
}

extension Replica {
    public var lacksState: Bool { stateRepair != nil }

    // MARK: - The server without a state

    /// Repeats the request, and turns to another peer if nothing arrives.
    mutating func askForState() {
        guard var repair = stateRepair, snapshots.installing == nil else { return }
        defer { stateRepair = repair }
        let sources = peersWithState.filter { supports(FeatureLevels.stateRepair, $0) }
        let idleMilliseconds = now.since(repair.progressAt) / 1_000_000
        guard !sources.isEmpty else {
            repair.source = nil
            guard idleMilliseconds >= settings.cutOffMilliseconds else { return }
            if onlyEarlierReleaseCanRepair {
                effects.givesUpLog = true
            } else if idleMilliseconds >= settings.snapshotTimeoutMilliseconds, !repair.hasWarned {
                repair.hasWarned = true
                effects.notices.append(.nobodyHasState)
            }
            return
        }
        let present = sources.firstIndex { $0 == repair.source }
        if present == nil || idleMilliseconds >= 2 * settings.snapshotTimeoutMilliseconds {
            let next = sources[present.map { ($0 + 1) % sources.count } ?? 0]
            if next != repair.source { effects.notices.append(.asksForState(next)) }
            (repair.source, repair.progressAt, repair.hasWarned) = (next, now, false)
        }
        if let source = repair.source { effects.send(.stateRequest(atLeast: snapshots.newest.index), to: source) }
    }

    /// The peers whose state this server's log can continue. The leader is last, because it has the most other work.
    private var peersWithState: [NodeID] {
        let found = reachableMembers.map(\.id).filter {
            $0 != id && peers.recentStatus(of: $0, at: now)?.applied ?? .zero >= snapshots.newest.index
        }
        return found.filter { $0 != raft.leader } + found.filter { $0 == raft.leader }
    }

    /// A leader of an earlier release sends a snapshot only to a server without a log. That is safe only while the others have a majority.
    private var onlyEarlierReleaseCanRepair: Bool {
        let (sound, voters) = (peersWithState, raft.configuration.voters)
        return sound.contains { $0 == raft.leader } && !raft.configuration.isJoint
            && voters.count(where: sound.contains) > voters.count / 2
    }

    /// Whether to store a piece. Only one stream may run, because each would discard what another has brought.
    mutating func acceptsForRepair(_ chunk: SnapshotChunk, from sender: NodeID) -> Bool {
        let isFromSource = sender == stateRepair?.source && chunk.index >= snapshots.newest.index
        guard isFromSource || sender == raft.leader && chunk.index > raft.commit else { return false }
        stateRepair?.source = sender
        stateRepair?.progressAt = now
        return true
    }

    /// Loads a received snapshot of entries that are committed here. To consensus, it is like one that this server has taken itself, so the commit
    /// index and all later entries stay.
    mutating func installForRepair(_ metadata: SnapshotMetadata) {
        guard snapshots.installing == nil, metadata.index >= snapshots.newest.index,
            raft.term(at: metadata.index) == metadata.term
        else { return }
        step(.snapshotTaken(metadata, keepFrom: metadata.index.next))
        beginInstalling(metadata)
        applying.entries.append(
            contentsOf: raft.entries(from: metadata.index.next, through: raft.commit, maximumBytes: .max))
    }

    /// Whether to drop a message, because the entries that wait for the state fill their memory. The leader sends them again later. Without a source,
    /// the limit does not apply: a peer may need one more commit to become one.
    func lacksRoom(for message: Message) -> Bool {
        guard let repair = stateRepair, repair.source != nil, repair.waitingBytes / 2 > settings.longestLogBytes,
            case .appendRequest(let request) = message.body
        else { return false }
        return !request.entries.isEmpty
    }

    // MARK: - Its source

    mutating func receiveStateRequest(atLeast index: LogIndex, from peer: NodeID) {
        guard !lacksState, appliedIndex >= index, snapshots.sender.outgoing[peer] == nil else { return }
        guard snapshots.newest.index >= index else { return takeSnapshot(full: true) }
        beginSending(to: peer, atLeast: index)
    }
}

extension Failure {
    public static let lacksState = Failure(
        .noLeader,
        "this server's data is damaged, and it fetches a sound copy from its peers: ask another server, or try again")
}
