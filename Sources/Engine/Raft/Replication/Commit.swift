extension Node {
    /// Dissertation 3.6.2: only an entry of the leader's own term is committed by counting, and all earlier entries with it. An older entry can still
    /// be overwritten, even if a majority has it (figure 3.7, the paper's figure 8).
    mutating func commitByCounting(into effects: inout Effects) {
        guard role == .leader else { return }
        // The leader's own copy counts only once it is durable, like any other (dissertation 10.2.1).
        let countsEarly = settings.mutations.contains(.leaderCountsItselfBeforeDurable)
        let own = countsEarly ? log.last : durability.durable
        // A leader that was removed or demoted is not a voter, and does not count itself (dissertation 4.2.2).
        let countsWrongly = settings.mutations.contains(.nonVoterCountsItself) && !voters.contains(id)
        let missing = settings.mutations.contains(.commitWithoutMajority) || countsWrongly ? 1 : 0
        let index = voters.majorityIndex(missing: missing) { voter in
            voter == id ? own : (progress.first { $0.id == voter }?.match ?? .zero)
        }
        guard index > commit else { return }
        guard log.term(at: index) == term || settings.mutations.contains(.countOlderTermCommit) else { return }
        advanceCommit(to: index, into: &effects)
    }

    /// Raises the commit index, but never beyond the log. Delivers the newly committed entries, each exactly once.
    mutating func advanceCommit(to index: LogIndex, into effects: inout Effects) {
        let index = min(index, log.last)
        guard index > commit else { return }
        if !owesCommit { commitOwedSince = now }
        commit = index
        var passesConfiguration = false
        while handedOut < commit, let entry = log.entry(at: handedOut.next) {
            if entry.kind == .configuration { passesConfiguration = true }
            effects.committed.append(entry)
            handedOut = entry.index
            if role == .leader { uncommittedBytes = max(0, uncommittedBytes - entry.payload.count) }
        }
        if passesConfiguration { configurationCommitted(into: &effects) }
    }
}
