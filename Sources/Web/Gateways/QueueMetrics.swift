import HTTPServer
import Queues
import TupleSpace

/// The numbers of jobs in each queue, from this server's own state.
enum QueueMetrics {
    /// Any user can create queues, and each one costs Prometheus nine series.
    static let maximumQueues = 200

    /// Empty if this server cannot read its state now.
    /// - Parameters:
    ///   - admin: reads the queues that were given to programs.
    ///   - server: reads the queues that need only a signed-in user.
    static func families(admin: any TupleStore, server: any TupleStore, clock: ClusterClock) async -> [MetricFamily] {
        guard let names = try? await QueueActions.names(in: admin, consistency: .local) else { return [] }
        var (jobs, paused): ([MetricFamily.Series], [MetricFamily.Series]) = ([], [])
        var (ages, rates): ([MetricFamily.Series], [MetricFamily.Series]) = ([], [])
        for name in names.prefix(maximumQueues) {
            var actions = QueueActions(name, of: admin)
            var readable = try? await actions.overview(consistency: .local)
            if readable == nil {
                actions = QueueActions(name, of: server)
                readable = try? await actions.overview(consistency: .local)
            }
            guard let queue = readable else { continue }
            let label = MetricFamily.Label("queue", name)
            let counts: [(String, Double)] = [
                ("waiting", Double(queue.waiting + queue.dueSchedules)), ("delayed", Double(queue.later)),
                ("running", Double(queue.running)), ("failed", Double(queue.failed)),
            ]
            for (state, count) in counts {
                jobs.append(.init(labels: [label, .init("state", state)], value: .number(count)))
            }
            paused.append(.init(labels: [label], value: .number(queue.isPaused ? 1 : 0)))
            guard let pace = try? await actions.pace(by: clock) else { continue }
            for (state, age) in [("waiting", pace.oldestWaiting), ("running", pace.longestRunning)] {
                ages.append(.init(labels: [label, .init("state", state)], value: .number(age)))
            }
            for (state, rate) in [("done", pace.done), ("failed", pace.failed)] {
                rates.append(.init(labels: [label, .init("state", state)], value: .number(rate)))
            }
        }
        return [
            .gauge("starling_queues", "Queues. The first \(maximumQueues) by name have metrics.", Double(names.count)),
            MetricFamily(name: "starling_queue_jobs", help: "Jobs of a queue, by state.", kind: .gauge, series: jobs),
            MetricFamily(
                name: "starling_queue_paused", help: "1 if the queue is paused.", kind: .gauge, series: paused),
            MetricFamily(
                name: "starling_queue_oldest_job_seconds",
                help: "The time since the oldest waiting job was added, and since the longest running one began.",
                kind: .gauge,
                series: ages),
            MetricFamily(
                name: "starling_queue_ended_jobs_per_second",
                help: "Jobs that were done, or failed for good, in the last five minutes.",
                kind: .gauge, series: rates),
        ]
    }
}
