/// The damage of a log. A node with a damaged log must not vote, because entries that it acknowledged may be missing.
struct Damage: Sendable {
    /// The node's term when the damage was found. The node may have acknowledged lost entries in all terms up to this one.
    let recoveredTerm: Term
}

/// Data on the disk that the node does not use. The node's first write drops it.
enum Leftover: Sendable {
    case everything
    /// All entries from this index on.
    case tail(from: LogIndex)
}

extension RecoveredLog {
    /// The sound part of the log, whether that is the whole log, and the rest to drop.
    func usableLog() -> (log: Log, isWhole: Bool, leftover: Leftover?) {
        let empty = Log(
            base: snapshot.index, term: snapshot.term, configuration: snapshot.configuration,
            configurationIndex: snapshot.configurationIndex)
        guard let first = entries.first, let last = entries.last else { return (empty, true, nil) }
        // After a crash, a snapshot may be newer than the log. Then the log is not needed.
        if last.index < snapshot.index { return (empty, true, .everything) }
        // If there is a gap between snapshot and log (scenario 29), the entries after it are useless.
        guard first.index <= snapshot.index.next else { return (empty, false, .everything) }
        // The log may begin before the snapshot. Then only the term of its first entry is used, because the term of the entry before that is unknown,
        // unless the log begins with index 1.
        var log = empty
        var window = entries[...]
        if first.index <= snapshot.index {
            let isBeginning = first.index.rawValue == 1
            log = log.rebased(to: isBeginning ? .zero : first.index, term: isBeginning ? .zero : first.term)
            if !isBeginning { window = window.dropFirst() }
        }
        for entry in window {
            guard entry.isSound(after: log.last, log.lastTerm) else {
                let reachesSnapshot = log.last >= snapshot.index
                return reachesSnapshot ? (log, false, .tail(from: log.last.next)) : (empty, false, .everything)
            }
            if entry.index <= snapshot.index, entry.kind == .configuration {
                log.appendWithoutConfiguration(entry)  // the snapshot has the one in force
            } else {
                log.append(entry)
            }
        }
        // A snapshot that was received just before a crash may conflict with the log. Then these entries were never committed (scenario 21).
        guard log.term(at: snapshot.index) == snapshot.term else { return (empty, true, .everything) }
        return (log, true, nil)
    }

    /// A term is always written before its entries (scenario 6). If the disk contradicts this, take the term from the entry, and count the vote in it
    /// as given. It goes to this server itself, which has no effect, because a server never stands for election in a term that it already has.
    func consistentHardState(lastTerm: Term, id: NodeID) -> HardState {
        let atLeast = max(lastTerm, snapshot.term)
        return hardState.term >= atLeast ? hardState : HardState(term: atLeast, vote: id)
    }
}

extension Node {
    /// Ends the damage if the log is repaired. A leader of a later term than `recoveredTerm` was elected without this node's vote, so its log has
    /// everything that was committed before (dissertation 3.6.3, leader completeness). Once an entry of such a term is committed and durable here, so
    /// is everything before it.
    mutating func considerRepaired() {
        guard let damage, durability.durable >= commit, let committed = log.term(at: commit) else { return }
        if committed > damage.recoveredTerm { self.damage = nil }
    }
}
