import PeerTransport
import Queues
import Replica
import Timeouts
import TupleSpace
import WebBasics

/// Makes sure that each listed schedule has one tick, at the time that its zone's newest rules give. Every server runs one.
///
/// It reads this server's own state, and writes only what it must repair. If that state is old, the repair changes nothing.
package struct ScheduleKeeper {
    private let server: Server
    private let log: (LogLevel, String) -> Void
    private var nextWarning: ContinuousClock.Instant

    private static let pauses: (round: Duration, step: Duration, warning: Duration) = (
        .seconds(2), .milliseconds(100), .seconds(600)
    )

    /// Runs until the task is cancelled.
    package static func run(at server: Server, log: @escaping (LogLevel, String) -> Void) async {
        var (keeper, scan) = (ScheduleKeeper(server: server, log: log, nextWarning: .now), ScheduleScan())
        while await Task.pause(for: scan.isDone ? pauses.round : pauses.step) {
            let start = scan.isDone ? ScheduleScan() : scan
            let step = await server.ask { replica -> ([ScheduleState], ScheduleScan) in
                var scan = start
                return (scan.next(in: replica.machine), scan)
            }
            guard let (schedules, rest) = step else { continue }
            scan = rest
            for schedule in schedules where server.hasLeader && !Task.isCancelled { await keeper.check(schedule) }
        }
    }

    private mutating func check(_ schedule: ScheduleState) async {
        var name: String {
            "the schedule \(String(schedule.name.prefix(100)).debugDescription) of the queue \(schedule.queue.debugDescription)"
        }
        do throws(Failure) {
            guard let request = try ScheduleTiming(schedule, at: server.store.clock.now).repair,
                try await server.store.acting(as: .operator).perform(request).status == .done,
                let due = request.arguments.int("due").map(UInt64.init(clamping:)), due != schedule.ticks.first?.due
            else { return }
            let reason = schedule.ticks.isEmpty ? "had lost its next run" : "follows newer rules of its time zone"
            log(.info, "\(name) \(reason), and is now due at \(Timestamp.iso8601(milliseconds: due))")
        } catch {
            // Outages have their own messages.
            guard error.code == .malformed || error.code == .limitReached, nextWarning <= .now else { return }
            nextWarning = .now + Self.pauses.warning
            log(.warning, "\(name) may not run in time: \(error.message.debugDescription)")
        }
    }
}
