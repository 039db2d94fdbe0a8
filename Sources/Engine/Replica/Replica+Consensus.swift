import ByteCoding
import StarlingCollections
import Raft
import TupleSpace

/// Passes inputs to consensus, and turns its effects into those of the replica.
extension Replica {
    mutating func step(_ input: Input) {
        raft.step(input, into: &raftEffects)
        absorb()
        while let next = followUps.popFirst() {
            raft.step(next, into: &raftEffects)
            absorb()
        }
    }

    /// Turns the effects of consensus into those of the replica. This function must not step consensus again. Further inputs go to `followUps`.
    mutating func absorb() {
        guard !raftEffects.isEmpty else { return }
        var effects = Effects()
        swap(&effects, &raftEffects)
        if let write = effects.write {
            lastWrite = write.sequence
            self.effects.writes.append(write)
        }
        // This comes first, because a server must learn that it had entries before it gets them again.
        if !effects.reminders.isEmpty || effects.forgotten != nil || effects.lostEntries != nil {
            noteForgetting(effects)
        }
        for message in effects.messages { send(message) }
        if let metadata = effects.snapshotToInstall { beginInstalling(metadata) }
        if effects.membersChanged { membersChanged() }
        if let target = effects.transferFailed { transferFailed(target) }
        if effects.roleChanged { roleChanged() }
        if stateRepair == nil || snapshots.installing != nil { applying.entries.append(contentsOf: effects.committed) }
        stateRepair?.waitingBytes += effects.committed.reduce(0) { $0 + $1.payload.count }
        if !effects.confirmedReads.isEmpty || !effects.failedReads.isEmpty {
            floor.index = floor.index ?? effects.confirmedReads.first?.index
            judgePositions(by: effects.confirmedReads)
            reads.rounds.confirmed(effects.confirmedReads)
            reads.rounds.failed(effects.failedReads)
        }
        for peer in effects.snapshotsToSend { beginSending(to: peer) }
        if !effects.confirmedReads.isEmpty { serveReads() }
    }

    private mutating func send(_ message: Message) {
        var size = 256
        var haste = ReplicaEffects.Haste.urgent
        if case .appendRequest(let request) = message.body {
            for entry in request.entries { size += entry.payload.count + 32 }
            if !message.isUrgent { haste = .ordered }
        }
        var writer = ByteWriter(reserving: size)
        PeerMessage.encode(raft: message, into: &writer)
        effects.messages.append(.init(to: message.to, bytes: writer.take(), haste: haste))
    }

    private mutating func roleChanged() {
        let leads = raft.role == .leader
        if leads, !wasLeader {
            beginLeaseTime()
            clocksAwaitedSince = now
            sessions.begin(machine.sessions, at: now)
            effects.notices.append(.becameLeader(raft.term))
        }
        if !leads, wasLeader {
            leaseClock.stop()
            sessions.stop()
            effects.notices.append(.lostLeadership(raft.term))
            if raft.diskHangs { effects.notices.append(.diskTooSlowToLead) }
            snapshots.catchUps = [:]
            stateRepair?.hasStrandedFollower = false
            for peer in snapshots.sender.endAll() { followUps.append(.snapshotSent(to: peer, index: nil)) }
        }
        wasLeader = leads
        if raft.leader != knownLeader {
            knownLeader = raft.leader
            if raft.leader == nil { leaderlessSince = now }
            effects.notices.append(.leaderChanged(raft.leader, raft.term))
            requests.askAgain()
            restartCommands()
            if raft.leader != nil { sendAllAgain() }
        }
    }

    private mutating func restartCommands() {
        commands.changeLeader(at: now)
        handOver.changeLeader(at: now)
        overload.lag = ApplyLag()
        overload.behindLeader = ApplyLag()
        overload.delay = 0
        tuneWindows()
        guard let leader = raft.leader else { return }
        guard leader == id else { return beginForwarding(to: leader) }
        // The uncommitted entries of earlier terms occupy the window too.
        commands[.short].window.collect(max(raft.uncommittedBytes, 1), nil)
        commands.dispatch(as: raft.lastIndex.rawValue, at: now)
    }

    private mutating func membersChanged() {
        effects.membersChanged = true
        let reachable = reachableMembers.map(\.id)
        peers.keep(reachable)
        clocks.keep(reachable)
        wrongClocks = wrongClocks.filter { reachable.contains($0.key) }
        compareClocks()
        snapshots.sender.keep(reachable)
        commands.unconfirmed = commands.unconfirmed.filter { reachable.contains($0.key) }
        digests.keep(raft.configuration.members.map(\.id))
        guard isRemoved, !wasRemoved else { return wasRemoved = isRemoved }
        wasRemoved = true
        effects.notices.append(.removed(at: removedAt))
    }

    /// The index of the configuration that removed this server; nil if this server does not have it.
    public var removedAt: LogIndex? { raft.removedAt }
}
