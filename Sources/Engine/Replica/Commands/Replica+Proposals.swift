import ByteCoding
import Raft
import StarlingCollections
import TupleSpace

/// Turns the commands that the leader has collected into log entries.
extension Replica {
    /// Makes one entry of all collected commands, if it is time for one.
    mutating func proposeBatch() {
        // Only the state has the lease time for an entry.
        guard raft.role == .leader, stateRepair == nil else { return }
        proposeExpiries()
        guard !commands.batch.isEmpty || commands.postponed != nil, !awaitsClocks else { return }
        guard
            commands.postponed != nil
                || commands.pace.isTime(
                    for: (commands.batch.commandCount, commands.batch.byteCount), inFlight: raft.uncommittedBytes,
                    limit: settings.batchBytes,
                    isDiskIdle: lastStored == lastWrite, now: now)
        else { return }
        tellLevel()
        limitMemory()
        proposeNow()
    }

    /// Adds the cluster's feature level to the batch until the state machine has applied it. Level 1, at which older releases begin, is not sent.
    private mutating func tellLevel() {
        guard machine.featureLevel < featureLevel, featureLevel >= FeatureLevels.released, commands.postponed == nil
        else {
            return
        }
        var writer = ByteWriter()
        Operation.raiseLevel(featureLevel).encode(into: &writer)
        writer.bytes.withUnsafeBytes {
            commands.batch.append(CommandHeader(session: SessionID(0), sequence: 0), operation: $0)
        }
    }

    /// The wall time for the next entry.
    var wallStamp: UInt64 {
        settings.mutations.contains(.leaderTrustsItsClock) ? wallMilliseconds : clusterTime
    }

    mutating func proposeNow() {
        guard let lease = leaseClock.now(now) else { return }
        let stamp = settings.mutations.contains(.leaseTimeFromWallClock) ? wallMilliseconds : lease
        let time = wallStamp
        let count = commands.postponed == nil ? commands.batch.commandCount : 0
        if commands.postponed == nil { commands.accepted.finishedBatch() }
        let payload = commands.postponed ?? commands.batch.finish(leaseTime: stamp, wallStamp: time)
        commands.postponed = nil
        do {
            let position = try raft.propose(
                payload, isAwaitedByPeer: commands.isAwaitedByPeer, into: &raftEffects)
            // A postponed entry is older than the batch, which may still have commands of other servers.
            if commands.batch.isEmpty { commands.isAwaitedByPeer = false }
            commands.proposed.append((position.index, now))
            commands.accepted.proposed(at: position.index)
            commands.dispatch(as: position.index.rawValue, at: now)
            commands.pace.proposed(commands: count, inFlight: raft.uncommittedBytes, at: now)
        } catch .busy, .transferring {
            // If the transfer succeeds, these commands go to the new leader once it is known: see `roleChanged`.
            commands.postponed = payload
        } catch {
            // Leadership has just been lost: every server sends its own unanswered commands to the next leader.
        }
        absorb()
    }

    /// While a proposal to expire something is not applied, the leader looks for deadlines at this interval.
    static let expiryMilliseconds: UInt64 = 100

    /// Proposes what is needed for anything to expire, which happens only when an entry is applied. So the leader proposes the ends of sessions, and
    /// an empty batch when a deadline has passed or a purge is due.
    private mutating func proposeExpiries() {
        guard raft.leaderIsCurrent, let lease = leaseClock.now(now) else { return }
        if now.since(timers.sessions) >= 500_000_000 {
            timers.sessions = now
            let expired = sessions.expired(at: now, limit: Limits.expiriesPerEntry)
            if !expired.isEmpty {
                var writer = ByteWriter()
                Operation.expireSessions(expired).encode(into: &writer)
                writer.bytes.withUnsafeBytes {
                    commands.batch.append(CommandHeader(session: SessionID(0), sequence: 0), operation: $0)
                }
                effects.notices.append(.sessionsExpired(expired.count))
            }
        }
        guard commands.batch.isEmpty else { return }
        let time = wallStamp
        let isDueByClock = machine.nextTimeOfDay ?? .max <= time || machine.beginsPurgePeriod(at: time)
        guard machine.nextDeadline ?? .max <= lease || isDueByClock && !awaitsClocks else { return }
        guard !commands.isExpiryProposed, lastStored == lastWrite else { return }
        commands.isExpiryProposed = true
        proposeNow()
    }
}
