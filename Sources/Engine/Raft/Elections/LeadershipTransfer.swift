/// A transfer of leadership (dissertation 3.10). The leader takes no more proposals, brings the target up to date, and makes it stand for election.
struct Transfer: Sendable {
    let target: NodeID
    /// The time at which the transfer is given up.
    let endsAt: MonotonicTime
    /// The time at which the target is told even if it lacks uncommitted entries; nil if it must have all.
    var forcedAt: MonotonicTime?
    /// When to tell the target again; nil until it is up to date and has been told once.
    var toldAgainAt: MonotonicTime?
}

extension Node {
    /// Begins to transfer leadership. Proposals are refused until the transfer succeeds, or is given up after an election timeout
    /// (`Effects.transferFailed`).
    /// - Parameter target: the new leader. Nil chooses the most advanced voter of those heard recently, and avoids those that did not take over
    /// before. If it is this server itself, nothing happens.
    /// - Parameter drain: for a leader with a slow link, the milliseconds in which the entries on their way should arrive. After that, the target stands
    /// without them if the other voters can elect it. Their commands are not committed, and go to the next leader again.
    /// - Returns: the chosen target.
    @discardableResult
    public mutating func transfer(
        to target: NodeID?, drainMilliseconds drain: UInt64? = nil, into effects: inout Effects
    ) throws(TransferRefusal) -> NodeID {
        guard role == .leader else { throw .notLeader(known: leader) }
        if let transfer { throw .inFlight(to: transfer.target) }
        if target == id { return id }
        let chosen: NodeID
        if let target { chosen = target } else { chosen = try bestSuccessor() }
        guard let member = configuration[chosen] else { throw .unknownMember(chosen) }
        guard member.role == .voter else { throw .notVoter(chosen) }
        // The target must store the last entries, which may wait for one sync and take another.
        let timeout = leastElectionTimeout + 3 * syncTime / 1_000_000 + (drain ?? 0)
        transfer = Transfer(target: chosen, endsAt: now.advanced(byMilliseconds: timeout))
        if let drain, voters.hasMajority({ voter in progress.contains { $0.id == voter && isHeard($0) } }) {
            transfer?.forcedAt = now.advanced(byMilliseconds: drain)
        }
        for i in progress.indices where progress[i].id == chosen { progress[i].pushIsDue = true }
        lead(into: &effects)
        return chosen
    }

    /// Moves the only voter of a cluster to a later term, in which it is leader again. A member whose log was damaged needs this.
    /// - Returns: false if this server is not the only voter, or not leader.
    public mutating func renewTerm(into effects: inout Effects) -> Bool {
        guard role == .leader, voters.isOnly(id), mayGiveVote else { return false }
        becomeFollower(of: term, leader: nil, into: &effects)
        beginElection(into: &effects)
        return true
    }

    /// The target of a transfer that is in progress.
    var transferee: NodeID? { transfer?.target }

    private func bestSuccessor() throws(TransferRefusal) -> NodeID {
        var best: (id: NodeID, rank: (Int, LogIndex))?
        for peer in progress where isHeard(peer) {
            guard configuration[peer.id]?.role == .voter else { continue }
            let rank = (unwilling.contains(peer.id) ? 0 : 1, peer.match)
            if best.map({ rank > $0.rank }) ?? true { best = (peer.id, rank) }
        }
        guard let best else { throw .nobodyElse }
        return best.id
    }

    /// Tells the target to stand for election as soon as it has the whole log, durably. The leader calls this at the end of every step.
    mutating func advanceTransfer(into effects: inout Effects) {
        guard let transfer else { return }
        if !progress.contains(where: { $0.id == transfer.target && $0.match == log.last }) {
            guard let forcedAt = transfer.forcedAt, now >= forcedAt else { return }
            timing.standsAsideUntil = now.advanced(byMilliseconds: 2 * longestElectionTimeout)
        }
        if let again = transfer.toldAgainAt, now < again { return }
        let again = now.advanced(byMilliseconds: heartbeatInterval)
        self.transfer?.toldAgainAt = again
        // From here on another server may be elected although a majority has just heard this leader, and the message may arrive late. So this leader
        // has no lease for the rest of its term (dissertation 6.4.1; scenario 31).
        if !isPlanted(.leaseSurvivesTransfer) { leaseIsVoid = true }
        send(.timeoutNow, to: transfer.target, into: &effects)
    }

    /// Gives up the transfer if the time is over, or if the target is no longer a voter.
    mutating func tickTransfer(into effects: inout Effects) {
        guard let transfer, !isPlanted(.transferNeverGivenUp) else { return }
        guard now >= transfer.endsAt || configuration[transfer.target]?.role != .voter else { return }
        self.transfer = nil
        if !unwilling.contains(transfer.target) { unwilling.append(transfer.target) }
        effects.transferFailed = transfer.target
    }

    /// Stands for election because the leader asked for it. Nobody but the present leader may ask, because only its own lease is void. A server that
    /// cannot lead, or that knows that it lacks entries, does not stand: it would not be elected, and would only disturb.
    mutating func beginTransferredElection(askedBy sender: NodeID, into effects: inout Effects) {
        if !isPlanted(.anyoneHandsOver) {
            guard role == .follower, leader == sender, configuration[id]?.role == .voter else { return }
            guard log.last >= announced else { return }
        }
        guard role != .leader, mayGiveVote, !isRemoved, !diskHangs else { return }
        timing.doubted = nil
        resetElectionDeadline()
        beginElection(isTransfer: true, into: &effects)
    }
}
