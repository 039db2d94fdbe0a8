/// Leader stickiness (dissertation 4.2.3): a server that hears a leader does not help others to depose it.
///
/// After a server has heard a leader, it votes for no other server for `leaseVoteMilliseconds`. Leases depend on this: see `LeaseReads.swift`.
extension Node {
    /// Whether to ignore a vote request completely, even its later term. A server does so if it has heard a leader within the time of a lease, and a
    /// leader does so while it hears a majority. Neither ignores an election that the leader itself asked for.
    func ignores(_ request: VoteRequest) -> Bool {
        guard !request.isTransfer, !isPlanted(.votesBreakLease) else { return false }
        return sticksToLeader || (role == .leader && hearsMajority)
    }

    /// Whether a leader may rely on this server not to vote for another.
    var sticksToLeader: Bool { now < sticksUntil }

    /// A leader that relies on this server also relies on it not to stand itself.
    var isFreeToStand: Bool { !sticksToLeader || isPlanted(.stickyServerStands) }

    /// Notes that a leader was heard. The time runs from the next call of `learnTime`, because the last tick may be long ago if this process was
    /// paused.
    mutating func stickToLeader() { sticksUntil = Node.fromNow }

    /// Tells the time after messages were handled. The next tick does the same, but may come much later, and would then delay an election.
    public mutating func learnTime(_ time: MonotonicTime) {
        guard sticksUntil == Node.fromNow else { return }
        sticksUntil = max(now, time).advanced(byMilliseconds: settings.leaseVoteMilliseconds)
    }

    private static let fromNow = MonotonicTime(nanoseconds: .max)

    /// After a crash, a server does not know whether it had just heard a leader, so it assumes that it had. There are two exceptions: in term 0 there
    /// was no leader yet, and a server that is the only voter in all known configurations had no other leader.
    mutating func stickAfterStart() {
        let isAlone = log.configurations.allSatisfy { VoterSets($0.configuration).isOnly(id) }
        guard term > .zero, !isAlone, !isPlanted(.stickinessForgottenInCrash) else { return }
        sticksUntil = now.advanced(byMilliseconds: settings.leaseVoteMilliseconds)
    }
}
