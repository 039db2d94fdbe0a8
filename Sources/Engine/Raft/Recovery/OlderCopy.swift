/// Detects a server whose data directory was restored from an older copy. It has lost votes and acknowledged entries, and cannot know this. But the
/// others remember how much it had, and tell it. From then on, it is repaired like a server with a damaged log (`DamagedLog.swift`).
///
/// Committed entries never leave a server's disk, so having fewer of them is always a sign of loss. The others do not remember uncommitted entries,
/// because another leader may rightly have replaced them.
extension Node {
    // MARK: Servers that remember

    mutating func heedLog(
        of peer: NodeID, last: LogIndex, commit: LogIndex, madeAfter: MonotonicTime, into effects: inout Effects
    ) {
        // While a peer installs a snapshot, it counts only a part of its log as durable, but its commit index includes the snapshot.
        remind(peer, ofMoreThan: max(last, commit), madeAfter: madeAfter, into: &effects)
        remember(peer, has: min(last, commit), since: now)
    }

    mutating func remember(_ peer: NodeID, has index: LogIndex, since time: MonotonicTime) {
        guard index > remembered[peer]?.index ?? .zero, configuration[peer] != nil else { return }
        remembered[peer] = (index, time)
    }

    /// Creates a reminder if a peer reports that its log ends at `last`, but it once had more.
    ///
    /// A report can arrive after newer ones, for example over a connection that was replaced. So it proves a loss only if the peer made it after this
    /// server had learned of the longer log. Other reports get a reminder too, because a peer that still has the entries ignores it.
    mutating func remind(
        _ peer: NodeID, ofMoreThan last: LogIndex, madeAfter: MonotonicTime, into effects: inout Effects
    ) {
        if let known = progress.first(where: { $0.id == peer }) {
            remember(peer, has: min(known.match, commit), since: known.matchedAt)
        }
        guard let had = remembered[peer], last < had.index, configuration[peer] != nil else { return }
        let isCertain = had.at < madeAfter && madeAfter <= now || isPlanted(.lateReportsBelieved)
        effects.reminders.append((peer, had.index, isCertain))
    }

    // MARK: The server that has forgotten

    /// Handles a reminder. This server may have voted and acknowledged entries in any term up to that of the reminder.
    mutating func heedReminder(of index: LogIndex, in reminded: Term, into effects: inout Effects) {
        guard index > log.last, damage == nil, role != .leader, !isPlanted(.olderCopyVotes),
            index.rawValue < Message.limit, reminded.rawValue < Message.limit
        else { return }
        if reminded > term {
            becomeFollower(of: reminded, leader: nil, into: &effects)
        } else if role != .follower {
            become(.follower, leader: nil, into: &effects)
        }
        durability.dropDelayed()  // for example, a vote that was not sent yet
        damage = Damage(recoveredTerm: term)
        effects.forgotten = (index, log.last)
    }

    // MARK: Lost entries

    /// Notes that a leader's entries replace those from `index` on. If some of these were committed, other servers must have lost them.
    mutating func noteLoss(from index: LogIndex, into effects: inout Effects) {
        guard index <= recoveredCommit else { return }
        effects.lostEntries = LostEntries(from: index, through: recoveredCommit, areApplied: false)
        recoveredCommit = index.previous
        effects.write?.committed = max(recoveredCommit, commit)
    }

    /// The committed entries that a leader's request contradicts. Committed entries agree with every later leader's log (dissertation 3.6.3). If they
    /// do not, the servers that elected this leader have lost them.
    func lostEntries(by request: AppendRequest) -> LostEntries? {
        func differs(_ index: LogIndex, _ term: Term) -> Bool {
            index <= commit && log.term(at: index).map { $0 != term } ?? false
        }
        guard request.previousIndex <= commit else { return nil }
        let first =
            differs(request.previousIndex, request.previousTerm)
            ? request.previousIndex : request.entries.first { differs($0.index, $0.term) }?.index
        return first.map { LostEntries(from: $0, through: commit, areApplied: true) }
    }
}
