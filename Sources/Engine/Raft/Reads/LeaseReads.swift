/// Reads without a round of messages, while a lease holds (dissertation 6.4.1).
///
/// If a majority has answered a leader's requests, no other server can be elected until `leaseVoteMilliseconds` after the leader *sent* them
/// (`LeaderStickiness.swift`), because any two majorities share a server. The leader relies on this only for the shorter `leaseMilliseconds`. So no
/// server's clock may run faster than another's by more than the difference. This is the only assumption about clocks in all of consensus, and it
/// applies only if `Settings.leaseReads` is set.
extension Node {
    /// Whether this server was certainly the only leader at the last tick. A joint configuration needs both majorities, as for an election.
    var leaseHolds: Bool {
        guard settings.leaseReads, leaderIsCurrent, !leaseIsVoid else { return false }
        let length = settings.leaseMilliseconds * 1_000_000
        return voters.hasMajority { voter in
            voter == id
                || progress.contains { peer in
                    guard peer.id == voter, peer.answeredSentAt > 0 else { return false }
                    return now.since(leaseStart(of: peer)) < length
                }
        }
    }

    /// The lease begins when the request was sent, because nobody knows when the answer left.
    private func leaseStart(of peer: Progress) -> MonotonicTime {
        isPlanted(.leaseFromArrival) ? peer.contact : MonotonicTime(nanoseconds: peer.answeredSentAt)
    }

    /// Confirms the waiting reads if the lease holds now. Call this only with a tick. Otherwise the known time is older than the reads, and a process
    /// that was paused in between would take an expired lease for valid.
    mutating func confirmByLease(into effects: inout Effects) {
        guard !leaderReads.waiting.isEmpty, leaseHolds else { return }
        confirm(leaderReads.waiting, at: commit, into: &effects)
        leaderReads.waiting.removeAll(keepingCapacity: true)
    }
}
