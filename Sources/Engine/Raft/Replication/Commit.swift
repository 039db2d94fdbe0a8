extension Node {
    /// Dissertation 3.6.2: an entry of the leader's own term is committed once a majority has it, and all earlier entries with it.
    mutating func commitByCounting(into effects: inout Effects) {
        guard role == .leader else { return }
        let index = highestIndexOnMajority
        if index > commit, isOfCurrentTerm(index) { advanceCommit(to: index, into: &effects) }
    }

    /// Lets the only voter answer reads, although its full disk refuses the first entry of its term. No other server can be elected without its vote,
    /// so none can replace the entries on its disk.
    public mutating func commitAlone(into effects: inout Effects) {
        guard role == .leader, voters.isOnly(id), log.term(at: durability.durable.next) == term, !leaderIsCurrent else {
            return
        }
        advanceCommit(to: durability.durable, into: &effects)
        leaderReads.hasCommittedAlone = true
        advanceReads(into: &effects)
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

    // MARK: Safeguards

    /// An entry of an older term can still be overwritten, even if a majority has it (figure 3.7, the paper's figure 8).
    private func isOfCurrentTerm(_ index: LogIndex) -> Bool {
        log.term(at: index) == term || isPlanted(.countOlderTermCommit)
    }

    /// Only voters count. So a leader that was removed or demoted does not count itself (dissertation 4.2.2).
    private var highestIndexOnMajority: LogIndex {
        let own = ownMatch
        return voters.majorityIndex(missing: plantedMissingCopies) { voter in
            voter == id ? own : (progress.first { $0.id == voter }?.match ?? .zero)
        }
    }

    /// The leader's own copy counts only once it is durable, like any other (dissertation 10.2.1).
    private var ownMatch: LogIndex { isPlanted(.leaderCountsItselfBeforeDurable) ? log.last : durability.durable }

    private var plantedMissingCopies: Int {
        isPlanted(.commitWithoutMajority) || isPlanted(.nonVoterCountsItself) && !voters.contains(id) ? 1 : 0
    }
}
