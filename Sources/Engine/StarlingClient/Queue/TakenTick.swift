import ServerLogging
import Queues
import TupleSpace

/// The tick of a schedule that is due, which this worker holds.
struct TakenTick {
    /// The pause until a schedule that this worker does not understand is offered again. Another machine may know its time zone.
    private static let notUnderstood = Duration.seconds(60)

    let queue: Queue
    let session: any JobSession
    let held: HeldTransaction

    /// Adds the schedule's job and its next tick.
    /// - Returns: the transaction if it still has to be acknowledged.
    func run(logger: Logger) async throws(Failure) -> HeldTransaction? {
        let schedules = QueueSchedules(queue.spaces, of: queue.store)
        guard let tuple = held.held?.tuple, case .tick(let id, let due)? = QueuedTuple(tuple),
            case .written(let now, _)? = held.results.last, let schedule = try await schedules.schedule(ofTick: id)
        else { return held }
        let name = "schedule '\(schedule.name)' of queue '\(queue.name)'"
        let transaction: Transaction
        do throws(Failure) {
            let time = max(now.milliseconds, UInt64(clamping: due))
            transaction = try schedules.transaction(running: schedule, id: id, at: time)
        } catch {
            logger.error("\(name) is left to other workers: \(error.message)")
            try await held.release(after: Self.notUnderstood)
            return held
        }
        do throws(Failure) {
            let done = try await session.hold(transaction, finishing: held)
            if transaction.alternatives.count > 1, done?.alternative == 0 {
                logger.warning("\(name) skips a run, because the previous one has not ended")
            }
            return done
        } catch {
            // The schedule was replaced at this moment.
            if error.code == .statementFailed { return nil }
            // The cluster has acknowledged the tick, although it refused the job. Without a tick, the schedule would end.
            if error.code.isFinal { _ = try await queue.store.write(tuple, to: queue.spaces.jobs, lease: nil) }
            throw error
        }
    }
}
