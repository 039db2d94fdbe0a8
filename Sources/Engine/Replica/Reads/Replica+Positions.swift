import Raft
import TupleSpace

/// Positions that clients bring from other servers, or from before a restore. If this server cannot continue from one, it says why, and what to do.
extension Replica {
    /// Notes a client's position that is ahead of this server.
    mutating func note(unreached position: Position, _ token: RequestToken, until end: MonotonicTime? = nil) {
        guard position.index > machine.appliedIndex else { return }
        unreached.insert(token, LogIndex(position.index), at: now, until: end, before: reads.rounds.nextRound)
    }

    /// Asks the leader about positions that this server does not reach in time.
    mutating func reviewPositions() {
        let areDoubtful = unreached.areDoubtful(
            at: now, applied: appliedIndex, afterMilliseconds: settings.doubtMilliseconds)
        guard areDoubtful, raft.leader != nil, !reads.rounds.isAsking else { return }
        step(.read(context: reads.rounds.beginRound()))
    }

    /// Handles confirmed rounds of reads. They show which positions do not belong to this cluster's history.
    mutating func judgePositions(by rounds: [(context: UInt64, index: LogIndex)]) {
        for (round, index) in rounds {
            let strange = unreached.confirmed(round, at: index)
            guard !strange.isEmpty else { continue }
            for token in strange {
                guard let subscription = subscriptions[token] else { continue }
                end(token, .notOfThisHistory(subscription.position, newest: index))
            }
            for read in reads.rounds.takeWaiting(Set(strange)) {
                let position = Position(index: read.awaited?.rawValue ?? 0, ordinal: 0)
                effects.reply(.failed(.notOfThisHistory(position, newest: index)), to: read.token)
            }
        }
    }

    /// Why a subscription cannot resume from a position; nil if it can, as far as this server knows.
    public func refusal(toResumeFrom position: Position) -> Failure? {
        position < machine.firstResumablePosition ? positionGone(position) : nil
    }

    func positionGone(_ position: Position) -> Failure {
        Failure(
            .positionGone,
            "position \(position) is older than the last \(Limits.eventRingEvents) events or than two days, or from before a restore; read again and "
                + "subscribe from \(machine.lastPosition)")
    }

    /// Why a read, or a doubtful command, got no answer in time.
    func reason(whyLate read: ReadRounds.Read) -> Failure {
        if let awaited = read.awaited, awaited <= appliedIndex, !hasReachedFloor { return .belowFloor }
        if let awaited = read.awaited, raft.leader != nil {
            // After `noLeader`, a client that knows other servers asks one of them.
            return Failure(
                read.token.isLocal ? .busy : .noLeader,
                "this server has not reached log index \(awaited) in time, which this needs: it is at \(appliedIndex), and catching up. "
                    + "Ask another one, or try again")
        }
        let what = read.command == nil ? "confirmed the read" : "accepted the command"
        return Failure(.noLeader, "no leader \(what) in time: a majority of servers is needed")
    }
}

extension Failure {
    fileprivate static func notOfThisHistory(_ position: Position, newest: LogIndex) -> Failure {
        Failure(
            .positionGone,
            "position \(position) is ahead of all that this cluster has written (log index \(newest)): it is another cluster's, or from "
                + "before a restore; read again, and continue from the position in the reply")
    }
}
