import ByteCoding
import Raft
import TupleSpace

/// Admission control: decides whether a command goes on at once, waits in a queue, or is refused with `busy`.
///
/// The leader and the followers follow the same rules. The leader's windows limit the uncommitted log, and a follower's windows limit the bytes on its
/// link to the leader.
extension Replica {
    enum Admission {
        case passes, isRefused
        case waits(Flow)
        /// The leader has this command already.
        case isRepetition
    }

    /// A repetition with at least this many bytes enters the log without its operation, if the first copy has been applied.
    private static let shortenedFromBytes = 512

    /// Decides about a new command. The caller must then pass it on or queue it.
    mutating func admit(_ command: UnsafeRawBufferPointer, _ key: CommandKey, asLeader leads: Bool) -> Admission {
        if leads, !commands.accepted.insert(key) {
            return settings.mutations.contains(.appendsRepetitions) ? .passes : .isRepetition
        }
        let kind = CommandLane.Kind(ofBytes: command.count)
        if settings.mutations.contains(.admitsEverything) { return .passes }
        if !overload.refusesAll, commands.batch.byteCount <= settings.maximumBatchBytes {
            if !overload.isStalled, commands[kind].isClear(for: command.count) { return .passes }
            let flow = flow(of: command, key)
            // A server that is cut off must refuse at once, so that its clients turn to another.
            if !isCutOff, commands[kind].hasReserve(for: command.count, of: flow) {
                commands[kind].window.useReserve(command.count, for: flow)
                return .passes
            }
            if !overload.isStalled, !commands[kind].isFull(for: flow, at: now) { return .waits(flow) }
        }
        if leads { commands.accepted.remove(key) }
        return .isRefused
    }

    private func flow(of command: UnsafeRawBufferPointer, _ key: CommandKey) -> Flow {
        if machine.isProbe(command) || settings.mutations.contains(.callersShareOneQueue) { return .probes }
        let user = machine.sender(ofCommand: command)
        return Flow(user: user, session: user.isEmpty ? key.session : nil, isSmall: command.count < Flow.smallBytes)
    }

    mutating func enqueue(_ command: [UInt8], _ key: CommandKey, of flow: Flow, from sender: NodeID) {
        let kind = CommandLane.Kind(ofBytes: command.count)
        // A long command has no other time limit while it is queued, so a change of the leader must not renew this one.
        let arrivedAt = kind == .long && sender == id ? commands.pending[key]?.arrivedAt : nil
        commands[kind].queue.append(
            .init(key: key, command: command, flow: flow, sender: sender, since: arrivedAt ?? now))
    }

    /// Adds a command to the leader's next entry.
    mutating func gather(_ command: UnsafeRawBufferPointer, _ key: CommandKey) {
        let before = commands.batch.byteCount
        if command.count < Self.shortenedFromBytes || !gatherShortened(command, key) {
            commands.batch.append(command: command)
        }
        commands[.init(ofBytes: command.count)].window.collect(commands.batch.byteCount - before, key)
        commands.accepted.addedToBatch(key)
    }

    /// Adds only the header of a command that has been applied before. The state machine repeats the first reply, and never reads the operation.
    /// - Returns: false if the command is new.
    private mutating func gatherShortened(_ command: UnsafeRawBufferPointer, _ key: CommandKey) -> Bool {
        guard machine.hasApplied(key.session, key.sequence) else { return false }
        var reader = ByteReader(command)
        // A malformed header goes to the log as it is, and the state machine skips the command.
        guard let header = try? CommandHeader(from: &reader) else { return false }
        var writer = ByteWriter()
        Operation.acknowledge.encode(into: &writer)
        writer.bytes.withUnsafeBytes { commands.batch.append(header, operation: $0) }
        return true
    }

    // MARK: - Queues

    /// Passes on the queued commands for which the windows have room now.
    mutating func advanceQueues() {
        guard commands.queuedBytes > 0 else { return }
        for kind in CommandLane.Kind.allCases {
            while commands[kind].canAdvance, commands.batch.byteCount < settings.batchBytes,
                let queued = commands[kind].queue.popFirst()
            {
                if queued.sender != id {
                    commands.isAwaitedByPeer = true
                    queued.command.withUnsafeBytes { gather($0, queued.key) }
                } else if commands.pending.leaveQueue(queued.key) {
                    commands.pending.sent(queued.key, at: now)
                    passOn(queued.command, queued.key)
                } else {
                    // An earlier copy has been applied meanwhile.
                    commands.accepted.remove(queued.key)
                }
            }
        }
    }

    /// Refuses the queued commands that have waited too long to be committed in time.
    mutating func refuseOverdue() {
        guard commands.queuedBytes > 0, !standstill.isRecent else { return }
        var refused: [NodeID: [CommandKey]] = [:]
        for kind in CommandLane.Kind.allCases {
            let longest = commands[kind].longestWait
            for queued in commands[kind].queue.removeAll(waiting: longest, at: now) {
                commands.accepted.remove(queued.key)
                if queued.sender != id {
                    refused[queued.sender, default: []].append(queued.key)
                } else if commands.pending.leaveQueue(queued.key) {
                    refuseIfNeverSent(queued.key)
                }
            }
        }
        for sender in refused.keys.sorted() {
            overload.noteFailure(at: now)
            effects.send(.refused(refused[sender] ?? []), to: sender)
        }
    }

    /// Answers `busy`, which promises that the command was not done. A command that was sent before keeps waiting instead.
    mutating func refuseIfNeverSent(_ key: CommandKey) {
        guard commands.pending[key]?.timesSent == 0 else { return }
        refuseAsBusy(key)
    }

    mutating func refuseAsBusy(_ key: CommandKey) {
        overload.noteFailure(at: now)
        counters.refusedCommands += 1
        // Clients leave a server that is cut off at once, and a busy one only after several refusals.
        fail(key, isCutOff ? .cutOff : .overloaded)
    }

    // MARK: - Time limits

    /// Adapts the windows to this server's role, the distances between the servers, and their disks.
    mutating func tuneWindows() {
        let timeout = settings.answerTimeoutMilliseconds * 1_000_000
        let travel = min(2 * peers.longestLeastRoundTrip, timeout / 4)
        let disks = overload.diskAllowance
        let horizon = timeout / 8 + travel + disks
        // A follower's commands also wait at the leader. Its long commands delay nothing else on the link, so more of them may be in flight.
        commands[.short].window.horizon = isLeader ? horizon : horizon + timeout / 8
        commands[.long].window.horizon = isLeader ? horizon : horizon + timeout
        commands[.short].longestWait = timeout / 8 * 3 + disks
        commands[.long].longestWait = timeout / 2 * 5 + disks
        overload.stallLimit = timeout / 2 + travel + disks
        for kind in CommandLane.Kind.allCases { commands[kind].window.age(to: now) }
    }
}

extension Failure {
    fileprivate static let overloaded = Failure(
        .busy, "the cluster is overloaded and cannot commit this in time; nothing was done, try again in a second")
}
