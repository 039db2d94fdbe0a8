import CommandArguments
import PluralNouns
import Queues

struct QueueClearCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clear", abstract: "Delete all waiting, delayed and failed jobs, and free their unique keys.",
        discussion: """
              starling queue clear photos --yes              running jobs, results and schedules stay
              starling queue clear photos --results --yes    frees the memory of results; all jobs stay
            """)

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName
    @Flag(help: "Delete no jobs, but all results, and the tracebacks of jobs that have ended.")
    var results = false
    @Flag(help: "Delete the jobs or results. Without it, the command only counts them.")
    var yes = false

    func run() async throws {
        let deleted = try await QueueAccess.use(connection) { access in
            let actions = await access.actions(queue.name)
            let (total, described) = try await count(actions)
            guard yes else { throw CLIError(.failed, "\(queue.name) has \(described): add --yes to delete them") }
            var shownAt = ContinuousClock.now
            func show(_ count: Int) {
                guard shownAt.duration(to: .now) >= .seconds(2) else { return }
                shownAt = .now
                Terminal.complain("deleted \(count) of \(total)")
            }
            return try await results ? actions.clearResults(progress: show) : actions.clear(progress: show)
        }
        Terminal.line("deleted \(Figures.count(deleted, results ? "result" : "job"))")
    }

    private func count(_ actions: QueueActions) async throws -> (total: UInt64, described: String) {
        if results {
            let total = try await actions.resultCount()
            return (total, Figures.count(Int(clamping: total), "result") + ", and perhaps tracebacks of ended jobs")
        }
        let counts = try await actions.overview()
        return (
            counts.waiting + UInt64(counts.later) + counts.failed,
            "\(counts.waiting) waiting, \(counts.later) delayed and \(counts.failed, "failed job")"
        )
    }
}
