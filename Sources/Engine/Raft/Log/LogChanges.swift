extension Node {
    /// Opens the write of this step, if there is none yet. Several steps whose effects are collected in one value share one write.
    mutating func openWrite(into effects: inout Effects) {
        if effects.write == nil {
            durability.issue(through: log.last, now: now)
            effects.write = StorageWrite(sequence: durability.issued, committed: max(recoveredCommit, commit))
            dropLeftover(into: &effects)
        }
    }

    private mutating func dropLeftover(into effects: inout Effects) {
        switch leftover {
        case nil: return
        case .everything:
            effects.write?.snapshot = snapshotMetadata(at: snapshotIndex)
            effects.write?.keepsTail = false
        case .tail(let index): effects.write?.truncateFrom = index
        }
        leftover = nil
    }

    mutating func appendToLog(_ entry: Entry, into effects: inout Effects) {
        openWrite(into: &effects)
        let old = entry.kind == .configuration ? log.latestConfiguration : nil
        log.append(entry)
        effects.write?.entries.append(entry)
        durability.extend(through: entry.index, bytes: entry.payload.count)
        if let old { configurationChanged(from: old, into: &effects) }
    }

    /// Drops uncommitted entries that conflict with the leader's log (dissertation 3.5).
    mutating func truncateLog(from index: LogIndex, into effects: inout Effects) {
        openWrite(into: &effects)
        noteLoss(from: index, into: &effects)
        let old = log.latestConfiguration
        log.truncate(from: index)
        if !isPlanted(.phantomDurability) { durability.truncate(from: index) }
        // Entries that are still in this write are just removed from it. `truncateFrom` is needed only for entries of earlier writes.
        let firstHere = effects.write?.entries.first?.index
        effects.write?.entries.removeAll { $0.index >= index }
        if firstHere.map({ index < $0 }) ?? true {
            let earlier = effects.write?.truncateFrom ?? index
            effects.write?.truncateFrom = min(earlier, index)
        }
        if old.index >= index { configurationChanged(from: old, into: &effects) }
    }
}
