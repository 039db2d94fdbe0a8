/// Changes of the role, and of the term and vote that the disk must have.
extension Node {
    /// Becomes a follower in `newTerm`, which must be at least the present term.
    mutating func becomeFollower(of newTerm: Term, leader newLeader: NodeID?, into effects: inout Effects) {
        if newTerm > term {
            durability.dropDelayed()  // promises of the old term are void
            hardState = HardState(term: newTerm, vote: nil)
            timing.announcedAt = 0
            effects.roleChanged = true
            writeHardState(into: &effects)  // first: later messages have the new term
            become(.follower, leader: newLeader, into: &effects)
        } else {
            become(.follower, leader: newLeader, into: &effects)
        }
    }

    mutating func become(_ newRole: Role, leader newLeader: NodeID?, into effects: inout Effects) {
        guard newRole != role || newLeader != leader else { return }
        effects.roleChanged = true
        let wasLeader = role == .leader
        if role == .candidate, newRole != .leader { durability.dropDelayedVoteRequests() }
        role = newRole
        if newLeader != leader {
            leader = newLeader
            if newLeader != nil { slowElections = SlowElections() }
            leaderIsUnreachable = false
            answeredRound = 0
            timing.announcedAt = 0
            announced = .zero
            failForwardedReads(into: &effects)
        }
        if wasLeader {
            failLeaderReads(into: &effects)
            for peer in progress { remember(peer.id, has: min(peer.match, commit), since: peer.matchedAt) }
            progress.removeAll()
            uncommittedBytes = 0
            transfer = nil
            outrun = nil
            unwilling = []
            resetElectionDeadline()
        }
    }

    mutating func writeHardState(into effects: inout Effects) {
        openWrite(into: &effects)
        guard let saved = hardStateToSave else { return }
        effects.write?.hardState = saved
        holdMessagesUntilDurable()
    }

    // MARK: Safeguards

    /// Both the term and the vote must survive a crash (dissertation 3.8).
    private var hardStateToSave: HardState? {
        if isPlanted(.termNotSaved), hardState.vote == nil { return nil }
        return isPlanted(.voteNotSaved) ? HardState(term: term, vote: nil) : hardState
    }

    private mutating func holdMessagesUntilDurable() {
        if !isPlanted(.voteBeforeDurable) { hardStateWrite = durability.issued }
    }
}
