import ByteCoding
import Raft
import TupleSpace

/// Sends commands to the leader, and handles its refusals.
extension Replica {
    /// Sends a command again. Without a leader it keeps waiting.
    mutating func sendAgain(_ key: CommandKey, _ pending: PendingCommands.Pending) {
        guard raft.leader != nil else { return }
        commands.pending.sent(key, at: now)
        var command = pending.command
        // Bytes 8 to 15 are the sequence number: see `CommandKey.init(ofCommand:)`.
        if settings.mutations.contains(.forgetsSequenceNumbers), pending.timesSent > 0 { command[14] = 1 }
        send(key, command)
    }

    /// Starts a pending command on its way to the log. It must be marked as sent; the mark is taken back if the command cannot go on at once.
    mutating func send(_ key: CommandKey, _ command: [UInt8]) {
        let leads = raft.role == .leader
        let refusal =
            leads
            ? command.withUnsafeBytes({ [level = levelAwaited] in Self.notYet($0, at: level) })
            : refusalForOlderLeader(command)
        if let refusal { return fail(key, refusal) }
        if leads { sessions.hear(key.session, at: now) }
        switch command.withUnsafeBytes({ admit($0, key, asLeader: leads) }) {
        case .passes: passOn(command, key)
        case .isRepetition: break
        case .waits(let flow):
            commands.pending.notSent(key, isQueued: true)
            enqueue(command, key, of: flow, from: id)
        case .isRefused:
            commands.pending.notSent(key, isQueued: false)
            refuseIfNeverSent(key)
        }
    }

    /// Adds one of this server's commands to the next log entry, or to the next message for the leader.
    mutating func passOn(_ command: [UInt8], _ key: CommandKey) {
        guard raft.role == .leader else {
            let kind = CommandLane.Kind(ofBytes: command.count)
            commands[kind].window.collect(command.count, key)
            if kind == .long { commands[kind].window.dispatch(as: now.nanoseconds, at: now) }
            return commands.forwarding.append(command)
        }
        command.withUnsafeBytes { gather($0, key) }
        if settings.mutations.contains(.answersBeforeCommit) {
            for token in commands.pending.remove(key)?.tokens ?? [] { effects.reply(.done, to: token) }
        }
    }

    /// A leader with an older version does not recognise newer commands. It would put them into the log, where not all servers could read them.
    private func refusalForOlderLeader(_ command: [UInt8]) -> Failure? {
        let level = raft.leader.flatMap(peers.featureLevel) ?? featureLevel
        guard level < FeatureLevels.highest, !settings.mutations.contains(.levelNotAwaited) else { return nil }
        return command.withUnsafeBytes { Self.notYet($0, at: level) }
    }

    mutating func sendForwarded() {
        guard !commands.forwarding.isEmpty, let leader = raft.leader else { return }
        // Send several messages, because the transport limits their size, and so that the loss of one does not affect all commands.
        let haste = haste(of: .short)
        var piece: [[UInt8]] = []
        var bytes = 0
        for command in commands.forwarding where command.count < LongCommands.length {
            if bytes + command.count > settings.forwardedBytes, !piece.isEmpty {
                effects.send(.forward(piece), to: leader, haste: haste)
                piece.removeAll(keepingCapacity: true)
                bytes = 0
            }
            piece.append(command)
            bytes += command.count
        }
        if !piece.isEmpty { effects.send(.forward(piece), to: leader, haste: haste) }
        for command in commands.forwarding where command.count >= LongCommands.length {
            effects.send(.forward([command]), to: leader, haste: .ordered)
        }
        commands.forwarding.removeAll(keepingCapacity: true)
        commands.dispatch(as: now.nanoseconds, at: now)
    }

    /// Commands do not share a connection with the answers to heartbeats, because they would delay them on a slow link. The exception is for short
    /// commands that would wait behind long ones.
    func haste(of kind: CommandLane.Kind) -> ReplicaEffects.Haste {
        kind == .short && commands[.long].window.oldest != nil ? .urgent : .ordered
    }

    /// The interval at which a follower tells the leader of sessions that are alive.
    static let keepAliveMilliseconds: UInt64 = 200

    mutating func sendKeepAlives() {
        guard !keepAlives.isEmpty, now.since(timers.keepAlives) >= Self.keepAliveMilliseconds * 1_000_000 else {
            return
        }
        guard let leader = raft.leader else { return }
        timers.keepAlives = now
        if leader == id {
            for session in keepAlives { sessions.hear(session, at: now) }
        } else {
            effects.send(.keepAlive(keepAlives.sorted()), to: leader)
        }
        keepAlives.removeAll(keepingCapacity: true)
    }

    // MARK: - The leader

    mutating func receiveForwarded(_ bytes: UnsafeRawBufferPointer, from sender: NodeID) throws(MalformedBytes) {
        let leads = raft.role == .leader
        let level = levelAwaited
        var refused: [CommandKey] = []
        try PeerMessage.commands(ofForward: bytes) { command in
            // A follower that takes this server for the leader will learn of the new one from consensus, and send its commands there.
            guard leads, let key = CommandKey(ofCommand: command), key.session.rawValue != 0 else { return }
            guard Self.notYet(command, at: level) == nil else { return refused.append(key) }
            sessions.hear(key.session, at: now)
            switch admit(command, key, asLeader: true) {
            case .passes: gather(command, key)
            case .waits(let flow): enqueue([UInt8](command), key, of: flow, from: sender)
            case .isRepetition: break
            case .isRefused:
                overload.noteFailure(at: now)
                refused.append(key)
            }
        }
        commands.isAwaitedByPeer = leads
        if !refused.isEmpty { effects.send(.refused(refused), to: sender) }
    }

    /// Why a command must not enter the log yet: servers with an older version do not know it. Nil if all servers do.
    ///
    /// The leader alone decides. If its log lacks the higher level, it also lacks the command, even if another leader accepted it.
    /// - Parameter present: the level of the cluster; nil if it is the highest. A parameter, because reading it within a closure copies the replica.
    private static func notYet(_ command: UnsafeRawBufferPointer, at present: UInt32?) -> Failure? {
        guard let present else { return nil }
        let level = FeatureLevels.needed(byCommand: command)
        guard level > present else { return nil }
        return .notYet(level, at: present)
    }

    private var levelAwaited: UInt32? {
        featureLevel < FeatureLevels.highest && !settings.mutations.contains(.levelNotAwaited) ? featureLevel : nil
    }

    // MARK: - Refused commands

    /// Handles commands that the leader refused, because it is overloaded, or because they need a higher feature level. Commands that were sent only
    /// once were certainly not done, and fail. Other short ones are sent again until their time is up.
    mutating func receiveRefused(_ keys: [CommandKey]) {
        let level = levelAwaited
        for key in keys {
            if key.session == commands.probeSession { confirmProbe(key, isApplied: false) }
            guard let pending = commands.pending[key], let sentAt = pending.sentAt else { continue }
            confirmForwarded(key, ofBytes: pending.command.count, sentAt: sentAt)
            guard pending.timesSent <= 1 else {
                // A long command is not sent again unless the connection breaks. Its client must not wait for minutes.
                if pending.command.count >= LongCommands.length { fail(key, .unconfirmed) }
                continue
            }
            let early = pending.command.withUnsafeBytes { Self.notYet($0, at: level) ?? notYetOfOlderLeader($0) }
            if let early { fail(key, early) } else { refuseAsBusy(key) }
        }
    }

    /// The failure for a command that a leader of the first release refuses at a low feature level. Later releases raise this level by themselves.
    private func notYetOfOlderLeader(_ command: UnsafeRawBufferPointer) -> Failure? {
        guard raft.role != .leader, featureLevel < FeatureLevels.released, !FeatureLevels.isTakenAtFirst(command) else {
            return nil
        }
        return .notYet(FeatureLevels.released, at: featureLevel)
    }
}

extension Failure {
    fileprivate static func notYet(_ level: UInt32, at present: UInt32) -> Failure {
        Failure(
            .unsupported,
            "this needs feature level \(level), and the cluster is at \(present): it rises by itself when all servers run a version that supports it"
        )
    }
}
