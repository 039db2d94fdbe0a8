import Raft
import TupleSpace

/// Why a server cannot serve clients, although it takes part in consensus. A server sends this with its status, but only while there is one.
public enum ServingObstacle: UInt8, Sendable {
    /// It has not caught up since its start, loads a snapshot, or its gateways are not ready.
    case isBehind = 1
    /// See `StateRepair`.
    case lacksState
}

/// Since when a leader cannot serve, and the voter that it last asked to take over.
struct UnfitLeader: Sendable {
    var since: MonotonicTime
    var successor: NodeID?

    /// Each start leaves a server behind for a moment, and a transfer delays writes.
    static let timeout: UInt64 = 1_000_000_000
}

/// A server that cannot serve still stands for election, because it may have the longest log. It then brings a voter that can serve up to date, and
/// hands over.
extension Replica {
    /// Nil if the server can serve, or has not said otherwise.
    public func obstacle(of server: NodeID) -> ServingObstacle? {
        guard server == id else { return peers.obstacle(of: server, at: now) }
        if lacksState { return .lacksState }
        return hasReachedFloor && snapshots.installing == nil && gatewaysServe ? nil : .isBehind
    }

    mutating func tellObstacle(to peer: NodeID) {
        guard let own = obstacle(of: id), supports(FeatureLevels.stateRepair, peer) else { return }
        effects.send(.obstacle(own), to: peer)
    }

    /// The voter that should take over if some cannot serve; nil if consensus may choose any.
    var preferredSuccessor: NodeID? {
        guard raft.configuration.voters.contains(where: { $0 != id && obstacle(of: $0) != nil }) else { return nil }
        return electableVoters.first { obstacle(of: $0) == nil }
    }

    /// The other voters that were heard lately, and have all committed entries.
    var electableVoters: [NodeID] {
        let (status, voters) = (raft.status, raft.configuration.voters)
        return status.peers.filter {
            $0.match >= status.commit && voters.contains($0.id) && peers.recentStatus(of: $0.id, at: now) != nil
        }.map(\.id)
    }

    mutating func handOverIfUnfit() {
        guard isLeader, obstacle(of: id) != nil else { return unfitLeader = nil }
        let unfit = unfitLeader ?? UnfitLeader(since: now)
        unfitLeader = unfit
        let waited = now.since(unfit.since)
        guard transferee == nil, raft.leaderIsCurrent, lacksState || waited >= UnfitLeader.timeout else { return }
        var successors = electableVoters.filter {
            lacksState ? obstacle(of: $0) != .lacksState : obstacle(of: $0) == nil
        }
        if successors.isEmpty, stateRepair?.hasStrandedFollower == true, waited >= 3 * UnfitLeader.timeout {
            // The follower may have the only sound state, and another voter's log may reach back far enough for it.
            successors = electableVoters
        }
        // Ask the voters in turn, because one of them may be unable to stand.
        guard let next = successors.first(where: { $0 > unfit.successor ?? id }) ?? successors.first else { return }
        unfitLeader = UnfitLeader(since: now, successor: next)
        if (try? raft.transfer(to: next, into: &raftEffects)) != nil {
            counters.transfersBegun += 1
            effects.notices.append(.unfitToLead(successor: next))
        }
        absorb()
    }
}
