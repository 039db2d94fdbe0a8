import ByteCoding
import Raft
import TupleSpace

/// Tells a follower whether its forwarded commands are lost or only slow.
///
/// Sending a slow command again would make the link slower still. But commands arrive in order, so the answer to a later one shows that all earlier
/// ones have left the link. They may still wait at the leader, where callers overtake each other. So the follower sends a probe: a tiny command of a
/// session that does not exist. It overtakes nothing, leaders of all releases log or refuse it, and it changes nothing.
extension Replica {
    /// Notes that the commands that were sent up to this time have left the link.
    mutating func confirmForwarded(_ kind: CommandLane.Kind, through sentAt: MonotonicTime) {
        guard raft.role != .leader, sentAt <= now else { return }
        commands[kind].window.confirm(through: sentAt.nanoseconds, at: now)
    }

    /// Notes that a command has left the link, because the leader has answered it.
    mutating func confirmForwarded(_ key: CommandKey, ofBytes count: Int, sentAt: MonotonicTime) {
        guard CommandLane.Kind(ofBytes: count) == .long else { return confirmForwarded(.short, through: sentAt) }
        guard raft.role != .leader else { return }
        commands[.long].window.confirm(through: sentAt.nanoseconds, endingWith: key, at: now)
    }

    /// Confirms the flights that end with a waiting take. Such a take is applied without an answer.
    mutating func confirmWaiting(_ kind: CommandLane.Kind) {
        while let flight = commands[kind].window.oldest, let key = flight.lastKey,
            machine.isWaiting(key.session, key.sequence)
        {
            commands[kind].window.confirm(through: flight.number, endingWith: key, at: now)
        }
    }

    /// Sends a probe on each lane that has waited too long for a confirmation.
    /// - Parameter hasUnanswered: whether a short command has waited too long for its answer.
    mutating func probeLeader(hasUnanswered: Bool) {
        guard let leader = raft.leader, leader != id else { return }
        let interval = settings.resendMilliseconds * 1_000_000
        // A follower that lags would not see its probe, which would only add to the entries that it lacks.
        guard overload.lag.measure(applied: appliedIndex, at: now) < interval else { return }
        for kind in CommandLane.Kind.allCases where now.since(commands[kind].probedAt) >= interval / 2 {
            guard commands[kind].window.delay(at: now) >= interval || kind == .short && hasUnanswered else { continue }
            probe(kind, leader)
        }
    }

    private mutating func probe(_ kind: CommandLane.Kind, _ leader: NodeID) {
        commands[kind].probedAt = now
        // The sequence number is the time, with the lane in its lowest bit.
        let probe = encodedProbe(sequence: now.nanoseconds << 1 | UInt64(kind.rawValue))
        effects.send(.forward([probe]), to: leader, haste: haste(of: kind))
    }

    /// Makes the leader append an entry, unless one is due anyway. Its commit shows that this server is still the leader.
    mutating func gatherProbe() {
        guard commands.batch.isEmpty, commands.postponed == nil else { return }
        // As a time, this number lies before all flights, so it confirms none.
        encodedProbe(sequence: raft.lastIndex.rawValue << 1).withUnsafeBytes { commands.batch.append(command: $0) }
    }

    private func encodedProbe(sequence: UInt64) -> [UInt8] {
        var writer = ByteWriter()
        CommandHeader(session: commands.probeSession, sequence: sequence).encode(into: &writer)
        Operation.acknowledge.encode(into: &writer)
        return writer.take()
    }

    /// Begins to forward to a new leader. If it has led before, its link counts as occupied until a probe has passed. Otherwise every election would
    /// add another window of commands to a slow link.
    mutating func beginForwarding(to leader: NodeID) {
        commands.forwardsTo = leader
        let unconfirmed = commands.unconfirmed.removeValue(forKey: leader) ?? []
        for (kind, bytes) in zip(CommandLane.Kind.allCases, unconfirmed) where bytes > 0 {
            commands[kind].window.collect(bytes, nil)
            commands[kind].window.dispatch(as: now.nanoseconds, at: now)
            probe(kind, leader)
        }
    }

    /// - Parameter isApplied: false for a refusal, after which earlier commands may still wait at the leader.
    mutating func confirmProbe(_ key: CommandKey, isApplied: Bool) {
        let sentAt = MonotonicTime(nanoseconds: key.sequence >> 1)
        let kind: CommandLane.Kind = key.sequence & 1 == 0 ? .short : .long
        confirmForwarded(kind, through: sentAt)
        guard isApplied, kind == .short, sentAt <= now else { return }
        commands.appliedProbeAt = max(commands.appliedProbeAt, sentAt)
    }

    /// Notes that the connection to a peer broke, and that all commands on it are lost.
    mutating func loseForwarded(to peer: NodeID) {
        commands.unconfirmed[peer] = nil
        guard peer == raft.leader else { return }
        commands.forwardingLostAt = now
        for kind in CommandLane.Kind.allCases { commands[kind].window.abandon(at: now) }
    }
}
