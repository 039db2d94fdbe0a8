import CommandArguments
import Queues
import StarlingClient
import TupleJSON

struct QueueListCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List all queues, with their numbers of waiting, running, delayed and failed jobs.",
        discussion: """
              starling queue list
              starling queue list --json

            If there are policies, only admins can list the queues.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let queues = try await QueueAccess.use(connection) { access in
            var queues: [QueueOverview] = []
            for name in try await QueueActions.names(in: access.admin) {
                queues.append(try await access.actions(name).overview())
            }
            return queues
        }
        if json { return Terminal.json(["queues": .array(queues.map(\.json))]) }
        guard !queues.isEmpty else { return Terminal.complain("there are no queues yet: starling queue add NAME JOB") }
        var table = Table(
            ("QUEUE", .left), ("WAITING", .right), ("RUNNING", .right), ("DELAYED", .right), ("FAILED", .right),
            ("", .left))
        for queue in queues {
            table.add(
                queue.name, String(queue.waiting), String(queue.running), String(queue.later), String(queue.failed),
                queue.isPaused ? "paused" : "")
        }
        table.lines.forEach { Terminal.line($0) }
    }
}

extension QueueOverview {
    var json: JSON {
        [
            "name": .string(name), "waiting": .count(Int(clamping: waiting)), "running": .count(running),
            "later": .count(later), "failed": .count(Int(clamping: failed)), "paused": .bool(isPaused),
        ]
    }
}
