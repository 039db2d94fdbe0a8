import CommandArguments
import Queues
import StarlingClient
import TupleJSON
import TupleSpace

struct QueueShowCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Show a queue's jobs, with the errors of the failed ones.",
        discussion: """
              starling queue show photos
              starling queue show photos --limit 100 --json
            """)

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName
    @Option(help: ArgumentHelp("How many jobs of each kind.", valueName: "count"))
    var limit = 20
    @Flag(help: "Print JSON.")
    var json = false

    func validate() throws {
        guard (1...1_000).contains(limit) else { throw ValidationError("--limit must be 1 to 1000") }
    }

    func run() async throws {
        let (jobs, failed, schedules, isPaused) = try await QueueAccess.use(connection) { access in
            let actions = await access.actions(queue.name)
            var jobs = try await actions.running(limit: limit)
            jobs += try await actions.waiting(limit: limit)
            jobs += try await actions.delayed(limit: limit)
            return (
                jobs, Array(try await actions.failed(Page(limit: limit, order: .newest)).reversed()),
                try await actions.schedules(), try await actions.overview().isPaused
            )
        }
        if json {
            return Terminal.json([
                "paused": .bool(isPaused), "jobs": .array(jobs.map(\.json)), "failed": .array(failed.map(\.json)),
                "schedules": .array(schedules.map(\.json)),
            ])
        }
        if isPaused { Terminal.line("paused: workers take nothing until: starling queue resume \(queue.name)") }
        if jobs.isEmpty, failed.isEmpty, schedules.isEmpty { return Terminal.complain("nothing is in \(queue.name)") }
        var table = Table(("ID", .left), ("STATE", .left), ("JOB", .left))
        for job in jobs { table.add(job.id.description, job.state, String(job.text.prefix(60))) }
        for job in failed {
            table.add(job.id.description, "failed: \(job.error.prefix(60))", String(job.text.prefix(60)))
        }
        for schedule in schedules {
            table.add(schedule.name, "\(schedule.cron) (\(schedule.zone))", String(schedule.text.prefix(60)))
        }
        table.lines.forEach { Terminal.line($0) }
        if let last = failed.last {
            Terminal.complain("to see a traceback: starling queue job \(queue.name) \(last.id)")
        }
    }
}

extension ListedJob {
    fileprivate var state: String {
        if let secondsLeft { return "in \(Int(secondsLeft.rounded(.up))) s" }
        guard let worker else { return priority == .normal ? "waits" : "waits (\(priority.rawValue))" }
        let by = worker.isEmpty ? "runs" : "runs at \(worker)"
        return progress.isEmpty ? by : "\(by): \(progress.prefix(40))"
    }

    fileprivate var json: JSON {
        var members: [JSON.Member] = [
            .init("id", .string(id.description)), .init("job", .string(text)),
            .init("priority", .string(priority.rawValue)),
            .init("state", .string(worker != nil ? "running" : secondsLeft != nil ? "later" : "waiting")),
        ]
        if let worker { members += [.init("worker", .string(worker)), .init("progress", .string(progress))] }
        if let secondsLeft { members.append(.init("seconds", .double(secondsLeft))) }
        return .object(members)
    }
}

extension FailedJob {
    fileprivate var json: JSON {
        ["id": .string(id.description), "job": .string(text), "error": .string(error)]
    }
}

extension QueueSchedule {
    fileprivate var json: JSON {
        ["name": .string(name), "cron": .string(cron), "zone": .string(zone), "job": .string(text)]
    }
}
