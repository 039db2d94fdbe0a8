import ByteCoding
import Raft
import TupleSpace

/// Commands that may have been lost on their way, or take too long.
extension Replica {
    /// Sends all commands to a new leader that it may not have. The state machine identifies commands by session and number, so none is done twice.
    mutating func sendAllAgain() {
        for key in commands.pending.keysInFlight(where: { _ in true }) {
            guard let pending = commands.pending[key], !machine.isWaiting(key.session, key.sequence) else { continue }
            sendAgain(key, pending)
        }
    }

    /// Sends commands again that may have been lost, and fails those that have taken too long.
    mutating func reviewPending() {
        let resend = settings.resendMilliseconds * 1_000_000
        let now = self.now
        let lateness = self.lateness
        let due = commands.pending.keysInFlight { pending in
            !pending.isQueued && (pending.isLate(lateness) || (pending.sentAt.map { now.since($0) >= resend } ?? true))
        }
        var hasUnanswered = false
        for key in due {
            guard let pending = commands.pending[key] else { continue }
            if machine.isWaiting(key.session, key.sequence) {
                commands.pending.waits(key, until: deadline(ofWaiting: pending))
            } else if isLongInFlight(pending) {
                continue
            } else if pending.isLate(lateness) {
                giveUp(key, pending)
            } else if isLost(key, pending) {
                sendAgain(key, pending)
            } else {
                hasUnanswered = true
            }
        }
        probeLeader(hasUnanswered: hasUnanswered)
        if now.since(timers.waiting) >= 250_000_000 {
            timers.waiting = now
            reviewWaiting()
        }
    }

    /// Whether a command is certainly not on its way. Time alone never shows this: the slower the cluster is, the more a second copy harms it.
    private func isLost(_ key: CommandKey, _ pending: PendingCommands.Pending) -> Bool {
        guard let sentAt = pending.sentAt, !settings.mutations.contains(.appendsRepetitions) else { return true }
        if raft.role == .leader { return !commands.accepted.contains(key) }
        return sentAt <= commands.forwardingLostAt
            || pending.command.count < LongCommands.length && sentAt < commands.appliedProbeAt
    }

    private mutating func giveUp(_ key: CommandKey, _ pending: PendingCommands.Pending) {
        guard pending.timesSent > 0 else {
            return fail(
                key, Failure(.noLeader, "no leader is known: a majority of servers is needed; nothing was done"))
        }
        if raft.leader != nil { overload.noteFailure(at: now) }
        fail(key, .unconfirmed)
    }

    /// Whether a long command needs more time. It gets enough time for all commands that were in flight with it, unless something indicates that it
    /// was lost.
    private func isLongInFlight(_ pending: PendingCommands.Pending) -> Bool {
        guard pending.command.count >= LongCommands.length, let sentAt = pending.sentAt,
            sentAt > commands.forwardingLostAt,
            raft.leader != nil, !isCutOff
        else { return false }
        return now.since(sentAt) < LongCommands.timeout(for: pending.bytesInFlight) + overload.diskAllowance
    }

    /// Reviews takes that wait in the state machine. Some may no longer wait there although no answer came, because their session ended or
    /// acknowledged them. Such a command is sent again, and the state machine then replies with its outcome.
    private mutating func reviewWaiting() {
        guard snapshots.installing == nil else { return }
        let overdue = lateness.now
        let due = commands.pending.keysWaiting { key, pending in
            pending.answerBy <= overdue || !machine.isWaiting(key.session, key.sequence)
        }
        for key in due {
            if machine.isWaiting(key.session, key.sequence) {
                fail(key, .unconfirmed)
            } else {
                commands.pending.waitsNoMore(
                    key, answerBy: now.advanced(byMilliseconds: settings.answerTimeoutMilliseconds))
                if let pending = commands.pending[key] { sendAgain(key, pending) }
            }
        }
    }

    /// The time-out of a waiting take by this server's clock, plus a second. By then a leader would have ended the take.
    private func deadline(ofWaiting pending: PendingCommands.Pending) -> MonotonicTime {
        switch Operation.timeout(ofCommand: pending.command) {
        case .milliseconds(let milliseconds)?:
            pending.arrivedAt.advanced(byMilliseconds: min(milliseconds, Limits.timeoutMilliseconds) + 1_000)
        case .forever?, nil: MonotonicTime(nanoseconds: .max)
        }
    }
}

extension Failure {
    static let unconfirmed = Failure(
        .outcomeUnknown, "the cluster did not confirm in time; it may have been done")
}

extension Operation {
    /// The time-out of an encoded command that may wait; nil for any other.
    static func timeout(ofCommand command: [UInt8]) -> Timeout? {
        command.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            guard (try? CommandHeader(from: &reader)) != nil, let operation = try? Operation(from: &reader) else {
                return nil
            }
            return operation.timeout
        }
    }
}
