import Raft

/// A leader hands over to a voter that has links to more voters, or is much nearer to a majority.
extension Replica {
    /// Nil unless this server is a voter with links to a majority.
    var place: LeaderPlace? {
        let voters = raft.configuration.voters
        let trips = voters.compactMap { $0 == id ? 0 : peers.recentRoundTrip(to: $0, at: now) }.sorted()
        guard voters.contains(id), trips.count > voters.count / 2 else { return nil }
        return LeaderPlace(voters: UInt8(clamping: trips.count), roundTrip: trips[voters.count / 2])
    }

    /// The place that this server tells the others. One that would soon have to hand over again offers none.
    var offeredPlace: LeaderPlace? {
        raft.mayVote && diskFailure == nil && !raft.diskHangs && !hasSlowLink && obstacle(of: id) == nil ? place : nil
    }

    mutating func handOverIfBadlyPlaced() {
        let proven = placeSearch.proven(among: betterPlacedVoters, at: now)
        guard !proven.isEmpty, transferee == nil else { return }
        let electable = electableVoters
        guard let next = proven.first(where: electable.contains) else { return }
        placeSearch.moved(at: now)
        if (try? raft.transfer(to: next, into: &raftEffects)) != nil {
            counters.transfersBegun += 1
            let hearsMore = peers.recentStatus(of: next, at: now)?.standing?.place?.voters != place?.voters
            effects.notices.append(.badlyPlacedToLead(successor: next, hearsMore: hearsMore))
        }
        absorb()
    }

    /// The best comes first.
    private var betterPlacedVoters: [NodeID] {
        guard isLeader, let own = place else { return [] }
        let better = raft.configuration.voters.compactMap { voter -> (id: NodeID, place: LeaderPlace)? in
            guard let other = peers.recentStatus(of: voter, at: now)?.standing?.place, other.isBetter(than: own),
                peers.recentRoundTrip(to: voter, at: now) != nil,
                // A full link makes every leader look far away.
                other.voters > own.voters || handOver.congestion == nil,
                strain(of: voter)?.syncTime ?? 0 <= 2 * raft.syncTime
            else { return nil }
            return (voter, other)
        }
        return better.sorted {
            ($1.place.voters, $0.place.roundTrip, $0.id) < ($0.place.voters, $1.place.roundTrip, $1.id)
        }
        .map(\.id)
    }
}
