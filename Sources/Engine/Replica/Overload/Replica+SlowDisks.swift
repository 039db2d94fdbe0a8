import Raft
import TupleSpace

/// Extends the time limits of commands while every majority includes a slow disk. The cluster is slow then, but works.
extension Replica {
    /// A command may wait for the leader's present sync, then for a follower's, and then takes one of its own.
    private static let syncsPerCommit: UInt64 = 3

    /// The voters whose slow disks delay every commit; empty if a majority has fast ones.
    public var slowDisks: [NodeID] {
        overload.diskAllowance == 0 ? [] : raft.configuration.voters.filter { strain(of: $0)?.syncTime ?? 0 > 0 }
    }

    /// Nil if the server has been silent lately.
    func strain(of server: NodeID) -> PeerStrain? {
        guard server == id else { return peers.strain(of: server, at: now) }
        return PeerStrain(
            syncTime: raft.syncTime, isDiskBusy: raft.isDiskBusy, isStalled: isLeader && overload.cause != nil,
            forwardingRate: isLeader ? 0 : UInt32(clamping: congestedRate ?? 0))
    }

    mutating func tellStrain(to peer: NodeID) {
        guard let own = strain(of: id), own != .none, supports(FeatureLevels.slowMachines, peer) else { return }
        effects.send(.strain(own), to: peer)
    }

    /// Sets the allowance by the slowest disk of the fastest majority, and tells operators when commits become slow.
    mutating func allowForDisks() {
        let voters = raft.configuration.voters
        let times = voters.compactMap { strain(of: $0)?.syncTime }.sorted()
        let isKnown = times.count > voters.count / 2 && !settings.mutations.contains(.timeoutsIgnoreDisks)
        let sync = isKnown ? times[voters.count / 2] : 0
        overload.diskAllowance = Self.syncsPerCommit * sync
        guard sync >= Overload.reportedSync else { return }
        if overload.slowDisksAt.map({ now.since($0) >= Overload.slowDisksPause }) ?? true {
            effects.notices.append(.disksAreSlow(slowDisks))
        }
        overload.slowDisksAt = now
    }
}
