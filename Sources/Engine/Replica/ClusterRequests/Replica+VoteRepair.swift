import ByteCoding
import Raft

/// When a repaired server asks for another leader next, and which successor it named last. It can vote again only under another leader.
struct VoteRepair: Sendable {
    var due: MonotonicTime?
    var successor: NodeID?
}

extension Replica {
    /// Asks for another leader, if this server needs one to vote again. After damage to its log, a member votes again only once a leader of a later
    /// term has committed something. If the leader never changes, the next failure of a server could cost the majority. So a member that has the
    /// whole log again asks for another leader now and then, until it may vote.
    mutating func askForVoteRepair() {
        guard !raft.mayVote, !settings.mutations.contains(.repairedStaysMute), let leader = raft.leader, leader != id,
            raft.configuration[id] != nil
        else { return voteRepair.due = nil }
        let others = peers.all(at: now).filter { $0.silentMilliseconds < settings.voteRepairMilliseconds }
        let isComplete = others.contains { $0.id == leader && $0.status.commit <= appliedIndex }
        guard isComplete, let due = voteRepair.due else { return voteRepair.due = voteRepair.due ?? nextVoteRepair() }
        guard now >= due else { return }
        voteRepair.due = nextVoteRepair()
        // Name the voters in turn, because one of them may itself be unable to take over. A single voter succeeds itself.
        let voters = raft.configuration.voters.filter { $0 != id }
        let successors = others.map(\.id).filter { voters.contains($0) && ($0 != leader || voters == [leader]) }
        guard let successor = successors.first(where: { $0 > voteRepair.successor ?? NodeID(0) }) ?? successors.first
        else { return }
        voteRepair.successor = successor
        let question = ClusterQuestion(
            id: requests.nextID(), isRepeat: false, term: raft.term, request: .transfer(to: successor))
        effects.send(.clusterQuestion(question), to: leader)
        effects.notices.append(.asksForLeader(successor))
    }

    /// A failed transfer costs an election timeout. So servers must not ask too often, and the random pause varies the order in which they ask.
    private mutating func nextVoteRepair() -> MonotonicTime {
        let pause = max(settings.voteRepairMilliseconds, 2 * raft.leastElectionTimeout)
        return now.advanced(byMilliseconds: random.next(in: pause..<2 * pause))
    }
}
