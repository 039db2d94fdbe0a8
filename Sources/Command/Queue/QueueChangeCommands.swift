import CommandArguments
import PluralNouns
import Queues
import StarlingClient
import TupleSpace

struct QueueAddCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Add a job, and print its id.",
        discussion: """
              starling queue add photos cat.png
              starling queue add photos cat.png --priority high --attempts 5
              starling queue add reminders "water the flowers" --delay 3600
            """)

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName
    @Argument(help: "The job: any text.")
    var job: String
    @Option(help: "The job's priority: high, normal or low.")
    var priority = JobPriority.normal
    @Option(help: ArgumentHelp("How long it waits before it can be taken.", valueName: "seconds"))
    var delay = 0.0
    @Option(help: ArgumentHelp("The job fails for good after this many attempts.", valueName: "count"))
    var attempts: Int?
    @Option(help: ArgumentHelp("While a job with this key exists, no other one is added.", valueName: "key"))
    var unique: String?

    func validate() throws {
        let limit = Double(Limits.leaseMilliseconds / 1_000)
        guard (0...limit).contains(delay) else { throw ValidationError("--delay must be 0 to \(Int(limit), "second")") }
        if let attempts, attempts < 1 { throw ValidationError("--attempts must be 1 or more") }
    }

    func run() async throws {
        let id = try await connection.withClient { client in
            try await Queue(queue.name, of: client, admin: client)
                .add(job, priority: priority, delay: .seconds(delay), attempts: attempts, unique: unique)
        }
        Terminal.line(id.description)
    }
}

extension JobPriority: ExpressibleByArgument {}

struct QueueRetryCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "retry", abstract: "Retry a failed job, or all of them.",
        discussion: """
              starling queue retry photos 116293881190580224
              starling queue retry photos --all
            """)

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName
    @Argument(help: "The job's id, as starling queue show prints it.")
    var id: JobID?
    @Flag(help: "Retry all failed jobs.")
    var all = false

    func validate() throws {
        guard all != (id != nil) else { throw ValidationError("name a job's id, or use --all") }
    }

    func run() async throws {
        let told = try await QueueAccess.use(connection) { access in
            let actions = await access.actions(queue.name)
            guard let id = try id?.id(in: queue.name) else {
                let (added, kept) = try await actions.retriedAll()
                let told = "\(added, "job waits", "jobs wait") again"
                return kept == 0 ? told : "\(told); \(kept) not, because other jobs have the same unique keys"
            }
            switch try await actions.retried(TupleID(id)) {
            case .added(let new): return "it waits again as \(new)"
            case .keyIsTaken:
                throw CLIError(
                    .failed, "another job with the same unique key is waiting or running: try again when it is done")
            case .isGone:
                throw CLIError(.notFound, "there is no failed job \(id): starling queue show \(queue.name) lists them")
            }
        }
        Terminal.line(told)
    }
}

struct QueueDeleteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Delete a waiting, delayed or failed job.",
        discussion: "  starling queue delete photos 116293881190580224")

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName
    @Argument(help: "The job's id, as starling queue show prints it.")
    var job: JobID

    func run() async throws {
        let id = try job.id(in: queue.name)
        let isDeleted = try await QueueAccess.use(connection) { access in
            try await access.actions(queue.name).delete(TupleID(id))
        }
        guard isDeleted else {
            throw CLIError(
                .notFound, "there is no job \(id), or it is running: starling queue show \(queue.name)")
        }
        Terminal.line("the job \(id) is deleted")
    }
}

struct QueueCancelCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cancel", abstract: "End a running job, or delete one that has not begun.",
        discussion:
            "  starling queue cancel photos 116293881190580224\n\nA running job counts as failed, and can be retried.")

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName
    @Argument(help: "The job's id, as starling queue show prints it.")
    var job: JobID

    func run() async throws {
        let id = try job.id(in: queue.name)
        let isCancelled = try await QueueAccess.use(connection) { access in
            try await access.actions(queue.name).cancel(TupleID(id))
        }
        guard isCancelled else {
            throw CLIError(.notFound, "the job \(id) neither waits nor runs: starling queue job \(queue.name) \(id)")
        }
        Terminal.line("the job \(id) is cancelled")
    }
}

struct QueuePauseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause", abstract: "Stop workers from taking jobs. They finish their running jobs.",
        discussion: "  starling queue pause photos\n\nWorkers of release 0.1b ignore the pause.")

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName

    func run() async throws {
        try await QueueAccess.use(connection) { try await $0.actions(queue.name).pause() }
        Terminal.line("\(queue.name) is paused, until: starling queue resume \(queue.name)")
    }
}

struct QueueResumeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume", abstract: "Let workers take jobs again after a pause.",
        discussion: "  starling queue resume photos")

    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var queue: QueueName

    func run() async throws {
        try await QueueAccess.use(connection) { try await $0.actions(queue.name).resume() }
        Terminal.line("\(queue.name) goes on")
    }
}
