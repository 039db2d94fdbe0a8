import HTTPServer
import Queues
import TupleSpace

/// The numbers of jobs in each queue, from this server's own state.
enum QueueMetrics {
    /// Any user can create queues, and each one costs Prometheus five series.
    static let mostQueues = 200

    /// Empty if this server cannot read its state now.
    /// - Parameters:
    ///   - admin: reads the queues that were given to programs.
    ///   - server: reads the queues that need only a signed-in user.
    static func families(admin: any TupleStore, server: any TupleStore) async -> [MetricFamily] {
        guard let names = try? await QueueActions.names(in: admin, consistency: .local) else { return [] }
        var (jobs, paused): ([MetricFamily.Series], [MetricFamily.Series]) = ([], [])
        for name in names.prefix(mostQueues) {
            var readable = try? await QueueActions(name, of: admin).overview(consistency: .local)
            if readable == nil { readable = try? await QueueActions(name, of: server).overview(consistency: .local) }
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
        }
        return [
            .gauge("starling_queues", "Queues. The first \(mostQueues) by name have metrics.", Double(names.count)),
            MetricFamily(name: "starling_queue_jobs", help: "Jobs of a queue, by state.", kind: .gauge, series: jobs),
            MetricFamily(
                name: "starling_queue_paused", help: "1 if the queue is paused.", kind: .gauge, series: paused),
        ]
    }
}
