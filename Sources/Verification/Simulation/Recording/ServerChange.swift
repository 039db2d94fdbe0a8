import PluralNouns

/// Describes the difference between two states of a server.
struct ServerChange {
    typealias Sentence = (kind: RunRecording.Step.Kind, sentence: String)

    let old: RunRecording.Server
    let new: RunRecording.Server

    private var name: String { "Server \(new.name)" }

    var sentences: [Sentence] {
        guard new.isUp else {
            let unsynced = old.log.filter { !new.log.contains($0) && $0.index > old.synced }
            guard old.isUp, new.role == "down", !unsynced.isEmpty else { return [] }
            return [(.log, "\(name) had not finished syncing \(Self.words(unsynced)), which may be lost.")]
        }
        guard old.isUp else {
            let disk = new.term == 0 && new.log.isEmpty ? "an empty log" : "the term, the vote and the log on its disk"
            return [(.role, "\(name) starts, with \(disk).")]
        }
        return [role, vote].compactMap { $0.map { (.role, $0) } } + (log + commit).map { (.log, $0) }
    }

    private var role: String? {
        guard new.role != "paused", (old.role, old.term) != (new.role, new.term) else { return nil }
        let now = "is now \(new.role == "leader" ? "the" : "a") \(new.role) in term \(new.term)"
        switch (old.role, new.role) {
        case ("paused", _): return "\(name) goes on as \(new.role) in term \(new.term)."
        case (_, "pre-candidate"):
            return "The election timer of \(new.name) runs out. As a pre-candidate, it first asks whether it could win."
        case (_, "leader"):
            return "\(name) \(now), with the \(Plural.form(for: new.votes.count, "vote")) of \(new.votes.inWords)."
        case (_, "follower") where new.term > old.term: return "\(name) sees a later term, and \(now)."
        case ("leader", "follower") where old.missesMajority:
            return "\(name) no longer hears a majority. It steps down, and \(now)."
        case ("leader", "follower"): return "\(name) steps down, and \(now)."
        case (_, "follower"): return "\(name) gives up its attempt to lead, and \(now)."
        default: return "\(name) \(now)."
        }
    }

    private var vote: String? {
        guard let vote = new.vote, (old.vote, old.term) != (new.vote, new.term) else { return nil }
        let earlier = old.term == new.term ? old.vote.map { ", although it has voted for \($0)" } : nil
        return "\(name) votes for \(vote == new.name ? "itself" : vote) in term \(new.term)\(earlier ?? "")."
    }

    private var log: [String] {
        var sentences: [String] = []
        if new.snapshot > old.snapshot {
            sentences.append("\(name) has a snapshot of everything up to entry \(new.snapshot).")
        }
        // Only the end of each log is recorded. An entry that enters or leaves that part at its front is no change.
        let first = max(old.log.first?.index ?? 0, new.log.first?.index ?? 0, new.snapshot + 1)
        let gone = old.log.filter { $0.index >= first && !new.log.contains($0) }
        let added = new.log.filter { $0.index >= first && !old.log.contains($0) }
        if !gone.isEmpty {
            sentences.append(
                "\(name) drops \(Self.words(gone))\(added.isEmpty ? "" : ", which the leader does not have").")
        }
        if !added.isEmpty { sentences.append("\(name) appends \(Self.words(added)) to its log.") }
        if (old.members.voters != new.members.voters || old.members.oldVoters != new.members.oldVoters),
            !new.members.voters.isEmpty
        {
            let sets = [new.members.oldVoters, new.members.voters].filter { !$0.isEmpty }
            let majorities = sets.map { "a majority of \($0.inWords)" }.joined(separator: ", and also ")
            sentences.append(
                "\(name) uses its latest configuration, committed or not: a decision now needs \(majorities).")
        }
        return sentences
    }

    private var commit: [String] {
        guard new.role == "leader" else {
            return new.commit > old.commit ? ["\(name) learns that entry \(new.commit) is committed."] : []
        }
        var sentences: [String] = []
        if new.commit > old.commit {
            let holders = new.holders(of: new.commit)
            let reason =
                holders.isEmpty
                ? "" : ", which \(holders.inWords) \(Plural.form(for: holders.count, "has", "have")) confirmed"
            sentences.append("\(name) commits its log up to entry \(new.commit)\(reason).")
        }
        if let obstacle = new.obstacleToCommit, obstacle != old.obstacleToCommit {
            sentences.append("\(name) \(obstacle).")
        }
        return sentences
    }

    private static func words(_ entries: [RunRecording.Entry]) -> String {
        entries.count == 1
            ? "entry \(entries[0].index) (\(entries[0].words))"
            : "entries \(entries[0].index) to \(entries[entries.count - 1].index)"
    }
}

extension RunRecording.Server {
    var isUp: Bool { role != "down" && role != "unused" }

    /// The servers that have told this leader that their disks have the entry.
    fileprivate func holders(of index: UInt64) -> [String] {
        (followers.filter { $0.match >= index }.map(\.name) + (synced >= index ? [name] : [])).sorted()
    }

    /// Why this leader does not commit an entry that seems to have enough copies.
    fileprivate var obstacleToCommit: String? {
        guard role == "leader" else { return nil }
        for entry in log.reversed() where entry.index > commit {
            let holders = holders(of: entry.index)
            func isMajority(_ voters: [String]) -> Bool { 2 * voters.count(where: holders.contains) > voters.count }
            let (ofNew, ofOld) = (isMajority(members.voters), isMajority(members.oldVoters))
            if !members.oldVoters.isEmpty, ofNew != ofOld {
                return "cannot commit entry \(entry.index) yet: a majority of the \(ofNew ? "new" : "old") voters has "
                    + "confirmed it, but no majority of the \(ofNew ? "old" : "new") ones"
            }
            if ofNew, entry.term < term {
                return "knows that a majority has entry \(entry.index), but does not commit it yet: "
                    + "the entry is of term \(entry.term), and not of its own term \(term)"
            }
        }
        return nil
    }
}
