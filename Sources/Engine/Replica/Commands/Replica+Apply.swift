import ByteCoding
import StarlingCollections
import Raft
import TupleSpace

extension Replica {
    /// Applying a byte takes about this many nanoseconds.
    private static let workPerByte = 100

    /// Applies entries in log order, with a limit of bytes for each pass, so that a server that has much to catch up with still sends its heartbeats.
    /// While a snapshot is being loaded, everything waits.
    ///
    /// - Parameter inParts: whether to return as soon as there are replies. A part of an entry may then be left: see `applyCommitted`.
    mutating func applyBacklog(inParts: Bool = false) {
        guard snapshots.installing == nil else { return }
        let limit = inParts && commands.pending.count > 0 ? settings.commandsPerPart : .max
        defer { announceCommit() }
        while mayApply, let entry = applying.entries.first {
            if applying.offsetInEntry == 0, leavesToAnotherThread(entry) { return }
            apply(entry, atMost: limit)
            if applying.offsetInEntry == 0 {
                applying.entries.removeFirst()
                applying.bytesInPass += entry.payload.count
                reportMilestone()
            }
            if inParts, !effects.replies.isEmpty { return }
        }
    }

    /// Whether this pass may apply more. An entry that was begun is always completed, whatever its size.
    var mayApply: Bool {
        applying.offsetInEntry > 0 || applying.apart == nil && applying.bytesInPass < settings.appliedBytesPerPass
    }

    private mutating func apply(_ entry: Entry, atMost limit: Int) {
        let index = entry.index.rawValue
        if applying.offsetInEntry == 0, raft.role == .leader { confirmProposed(through: entry.index) }
        guard entry.kind == .command else {
            machine.skip(to: index)
            if entry.kind == .configuration { noteConfiguration(at: entry.index) }
            digests.applied(entry.index, digest: machine.digest)
            return
        }
        applied.reset()
        entry.payload.withUnsafeBytes {
            machine.apply($0, at: index, from: &applying.offsetInEntry, atMost: limit, into: &applied)
        }
        publishApplied(of: entry)
    }

    /// Acts on the outcomes in `applied`, which are those of an entry up to `applying.offsetInEntry`.
    mutating func publishApplied(of entry: Entry) {
        snapshots.appliedCommands += applied.outcomes.count
        answer(entry.index)
        applying.bytesInPass += applied.work / Self.workPerByte
        for caller in applied.costlyCallers where applying.costly.admits(caller, at: now) {
            effects.notices.append(.costlyCommand(caller))
        }
        if let space = applied.refusedLastWills.first {
            effects.notices.append(.lastWillsRefused(tuples: applied.refusedLastWills.count, firstSpace: space))
        }
        for session in applied.sessionsOpened {
            sessions.opened(session.id, timeoutMilliseconds: session.timeoutMilliseconds, at: now)
        }
        for session in applied.sessionsEnded { sessions.ended(session) }
        guard applying.offsetInEntry == entry.payload.count else { return }
        applying.offsetInEntry = 0
        counters.appliedChanges += UInt64(machine.lastChanges)
        snapshots.appliedChanges += Int(machine.lastChanges)
        leaseClock.raise(to: machine.leaseTime, at: now)
        digests.applied(entry.index, digest: machine.digest)
        snapshots.appliedBytes += entry.payload.count
        commands.isExpiryProposed = false
        if raft.role != .leader {
            confirmWaiting(.short)
            confirmWaiting(.long)
        }
        notify()
    }

    mutating func confirmProposed(through index: LogIndex) {
        while let first = commands.proposed.first, first.index <= index {
            counters.commitLatency.record(nanoseconds: now.since(first.at))
            commands.proposed.removeFirst()
        }
        commands.accepted.applied(through: index)
        commands[.short].window.confirm(through: index.rawValue, at: now)
        commands[.long].window.confirm(through: index.rawValue, at: now)
    }

    private mutating func noteConfiguration(at index: LogIndex) {
        effects.notices.append(.configurationChanged(index))
        guard index > lastAtStart else { return }
        let (old, new) = (raft.configuration(at: index.previous), raft.configuration(at: index))
        effects.notices += new.members.filter { old[$0.id] == nil }.map { .joined($0.name) }
        effects.notices += old.members.filter { new[$0.id] == nil }.map { .left($0.name) }
    }

    /// Tells the other servers at once that an entry is committed if it has answered their clients, for example with a tuple for a waiting take. Only
    /// the result shows this. Each announcement costs every server two messages, so most entries are announced together with the next one.
    mutating func announceCommit() {
        guard let index = applying.awaitedByPeer else { return }
        applying.awaitedByPeer = nil
        step(.awaitedByPeer(index))
    }

    /// Answers the clients of this server whose commands were just applied.
    private mutating func answer(_ index: LogIndex) {
        let outcomes = applied.outcomes
        if raft.role != .leader {
            for outcome in outcomes where outcome.session == commands.probeSession {
                confirmProbe(CommandKey(session: outcome.session, sequence: outcome.sequence), isApplied: true)
            }
        }
        guard commands.pending.count > 0 else {
            if isLeader, !outcomes.isEmpty { applying.awaitedByPeer = index }
            return
        }
        // Reading `isLeader` within the closure would copy the replica.
        let (replies, leads) = (applied.bytes.bytes, isLeader)
        var latestShort = MonotonicTime.zero
        replies.withUnsafeBytes { bytes in
            for outcome in outcomes {
                let key = CommandKey(session: outcome.session, sequence: outcome.sequence)
                guard let pending = commands.pending.remove(key) else {
                    if leads { applying.awaitedByPeer = index }
                    continue
                }
                if pending.command.count < LongCommands.length {
                    latestShort = max(latestShort, pending.sentAt ?? .zero)
                } else if let sentAt = pending.sentAt {
                    confirmForwarded(key, ofBytes: pending.command.count, sentAt: sentAt)
                }
                if !commands.refusals.isEmpty, let refusal = commands.refusals.removeValue(forKey: key) {
                    effects.reply(.failed(refusal), to: pending.token)
                    continue
                }
                let reply = UnsafeRawBufferPointer(rebasing: bytes[outcome.range])
                // `busy` promises that the command is not done, but the state machine would try another copy again.
                if pending.mayRecur(after: index), Reply.isBusy(reply) {
                    for token in pending.tokens { effects.reply(.failed(.unconfirmed), to: token) }
                    continue
                }
                effects.reply(encoded: reply, to: pending.token)
                for token in pending.laterTokens { effects.reply(encoded: reply, to: token) }
            }
        }
        guard !leads else { return }
        confirmForwarded(.short, through: latestShort)
    }

    // MARK: - Periodic tasks

    mutating func runTimers() {
        detectStall()
        if now.since(timers.pending) >= Self.reviewMilliseconds * 1_000_000 {
            timers.pending = now
            allowForDisks()
            tuneWindows()
            refuseOverdue()
            reviewPending()
            reviewOverload()
            reviewLink()
            reviewStragglers()
            reviewCatchUps()
            reviewReads()
            askForVoteRepair()
            handOverIfUnfit()
        }
        // A server that has just started reports its log early. If it had more before, the others can tell it before it votes.
        let isNew = now.since(startedAt) < 1_000_000_000
        let interval = isNew ? min(50, settings.statusIntervalMilliseconds) : settings.statusIntervalMilliseconds
        if now.since(timers.status) >= interval * 1_000_000 {
            timers.status = now
            sendStatus()
            askForState()
            handOverIfBadlyPlaced()
        }
    }

    private mutating func sendStatus() {
        let checkpoint = digests.newest
        // A server's own level is not enough: a peer that went back to an earlier release could read no status at all.
        let standing =
            featureLevel >= FeatureLevels.standings
            ? PeerStanding(place: offeredPlace, leaseTime: tellLeaseTime(), report: healthReport) : nil
        for member in reachableMembers where member.id != id {
            let echo = peers.echo(to: member.id, at: now)
            let status = PeerStatus(
                role: raft.role, term: raft.term, commit: raft.commit, applied: appliedIndex, last: raft.durableIndex,
                checkpoint: checkpoint.index, digest: checkpoint.digest, sentAt: now.nanoseconds, echo: echo.clock,
                echoHeld: echo.held, version: settings.version, standing: standing)
            // This comes first, so that no peer takes the status for that of a server that can serve.
            tellObstacle(to: member.id)
            effects.send(.status(status), to: member.id)
            tellMemory(to: member.id)
            tellStrain(to: member.id)
        }
    }

    mutating func receive(_ status: PeerStatus, from sender: NodeID) {
        peers.received(status, from: sender, at: now)
        if sender == raft.leader, status.role == .leader {
            overload.lag.leaderHas(status.last, at: now)
            overload.behindLeader.leaderHas(status.applied, at: now)
        }
        if let time = status.standing?.leaseTime { hear(time) }
        // Older releases may report entries that are not on their disk yet, so nobody remembers how much they had.
        let isDurable = understandsReminders(sender)
        step(
            .peerLog(
                sender, last: isDurable ? status.last : max(status.last, status.commit),
                commit: isDurable ? status.commit : .zero, madeAfter: MonotonicTime(nanoseconds: status.echo)))
        guard status.checkpoint > .zero, raft.configuration[sender] != nil else { return }
        let verdict = digests.compare(
            sender, at: status.checkpoint, digest: status.digest, leads: isLeader)
        switch verdict {
        case .unknown, .agrees: break
        case .differs: effects.notices.append(.diverged(sender, at: status.checkpoint))
        case .weAreOdd:
            effects.notices.append(.diverged(id, at: status.checkpoint))
            effects.fatal =
                "this server's state differs from the others' at log index \(status.checkpoint): it stops so that no client reads a wrong "
                + "answer. Remove its data directory and add it again; please report this with its log."
        }
    }
}
