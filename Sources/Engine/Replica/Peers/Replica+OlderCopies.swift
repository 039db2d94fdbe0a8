import Raft

/// Servers whose data directories were restored from older copies: see `Raft/Recovery/OlderCopy.swift`.
extension Replica {
    /// Whether a peer understands reminders, and its status reports the log on its disk. Both came with feature level 6.
    func understandsReminders(_ peer: NodeID) -> Bool {
        max(peers.featureLevel(of: peer) ?? 0, raft.configuration.featureLevel) >= 6
    }

    /// Handles that this server or another one has lost a part of its log, or that committed entries are lost.
    mutating func noteForgetting(_ raftEffects: Effects) {
        for (peer, index, isCertain) in raftEffects.reminders {
            if isCertain, peers.reminded(peer, of: index) { effects.notices.append(.peerForgot(peer, had: index)) }
            guard understandsReminders(peer) else { continue }
            // Send the reminder before the missing entries. Otherwise the peer could not know that it had lost them.
            effects.send(.reminder(index: index, term: raft.term), to: peer, haste: .ordered)
        }
        if let forgotten = raftEffects.forgotten {
            effects.notices.append(.forgot(had: forgotten.had, has: forgotten.has))
        }
        guard let lost = raftEffects.lostEntries else { return }
        effects.notices.append(.lost(from: lost.from, through: lost.through))
        guard lost.areApplied else { return }
        effects.fatal =
            "acknowledged entries \(lost.from) to \(lost.through) are in this server's state, and the other servers have lost them: it stops, so that"
            + " nobody reads what the others do not have. Start it again, and it follows them; if it stops again, remove it and add it again"
            + " (docs/administration/members.md)."
    }
}
