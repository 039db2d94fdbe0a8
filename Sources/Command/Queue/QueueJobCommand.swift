import CommandArguments
import Foundation
import Queues
import StarlingClient
import TupleJSON
import TupleSpace

struct QueueJobCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "job", abstract: "Show a job's state, attempts and times, and its last error with the traceback.",
        discussion: "  starling queue job photos 116293881190580224")

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName
    @Argument(help: "The job's id, as starling queue add or starling queue show prints it.")
    var job: JobID
    @Flag(help: "Wait until the job or its whole chain has ended. The exit status is 1 if it has failed.")
    var wait = false
    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        let id = try job.id(in: queue.name)
        let state = try await QueueAccess.use(connection) { access in
            try await access.actions(queue.name).finalState(of: TupleID(id), timeout: wait ? .forever : .none)
        }
        guard state.status != .unknown else {
            throw CLIError(
                .notFound,
                "there is no job \(id) in \(queue.name): it was deleted, or its result has expired")
        }
        show(state)
        if wait, state.status == .failed { throw CLIError(.failed, "the job \(id) has failed") }
    }

    private func show(_ state: JobState) {
        let all: [(name: String, text: String?)] = [
            ("queue", state.queue), ("job", state.job), ("added", state.addedAt?.ISO8601Format()),
            ("due", state.dueAt?.ISO8601Format()),
            ("started", state.startedAt?.ISO8601Format()), ("finished", state.finishedAt?.ISO8601Format()),
            ("worker", state.worker), ("progress", state.progress), ("result", state.result), ("error", state.error),
        ]
        let facts: [(name: String, text: String)] = all.compactMap { fact in fact.text.map { (fact.name, $0) } }
        if json {
            var members: [JSON.Member] = [
                .init("id", .string(state.id.description)), .init("state", .string(state.status.rawValue)),
                .init("attempts", .count(state.attempts)),
            ]
            members += facts.map { .init($0.name, .string($0.text)) }
            if let traceback = state.traceback { members.append(.init("traceback", .string(traceback))) }
            return Terminal.json(.object(members))
        }
        Terminal.line("state: \(state.status.rawValue)")
        Terminal.line("attempts: \(state.attempts)")
        for fact in facts where !fact.text.isEmpty { Terminal.line("\(fact.name): \(fact.text)") }
        for line in (state.traceback ?? "").split(separator: "\n") { Terminal.line("  \(line)") }
    }
}

/// A job's id, perhaps after its queue's name and a colon, as Django shows it.
struct JobID: ExpressibleByArgument {
    private let queue: String?
    private let number: UInt64

    init?(argument: String) {
        let colon = argument.lastIndex(of: ":")
        guard let number = UInt64(argument[(colon.map(argument.index(after:)) ?? argument.startIndex)...]) else {
            return nil
        }
        queue = colon.map { String(argument[..<$0]) }
        self.number = number
    }

    func id(in name: String) throws(CLIError) -> UInt64 {
        guard queue ?? name == name else {
            throw CLIError(.wrongUsage, "this job belongs to the queue \(queue ?? ""), and not to \(name)")
        }
        return number
    }
}
