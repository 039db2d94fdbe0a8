import CommandArguments
import ClusterStatus
import StarlingClient
import Synchronization
import TupleSpace

/// Runs the lines of a shell one after another, over one connection.
final class Shell {
    struct Options {
        var json = false
        /// Whether a person types at a terminal.
        var isTerminal = false
    }

    let options: Options
    let seen = SeenTuples()
    var isOver = false
    private let client: StarlingClient
    private let interrupts: Interrupts

    /// How often a running command checks whether the cluster answers.
    private static let lookEvery = Duration.seconds(2)

    init(_ client: StarlingClient, _ options: Options, interrupts: Interrupts) {
        self.client = client
        self.options = options
        self.interrupts = interrupts
    }

    var prompt: String { "\(seen.space ?? "starling")> " }

    func use(_ name: String) throws(Failure) {
        try SpaceName.validate(name)
        seen.use(name)
    }

    func spaceInUse() throws(CLIError) -> String {
        guard let space = seen.space else { throw CLIError(.wrongUsage, "no space is chosen yet: use SPACE") }
        return space
    }

    /// - Returns: the exit code, and the message to print.
    func run(_ text: String) async -> CLIError {
        do {
            let line = ShellLine(text)
            guard let first = line.words.first, !first.hasPrefix("#") else { return CLIError(.done, "") }
            if let missing = line.missing { throw CLIError(.wrongUsage, "the line ends without \(missing)") }
            let words = ShellRoot.translating(line.words)
            try Self.requireCommand(words[0], line)
            if let space = seen.space { for word in line.words.dropFirst() { seen.note(typed: word, in: space) } }
            var command = try ShellRoot.parseAsRoot(words)
            if let command = command as? any ShellCommand { try await command.run(in: self) } else { try command.run() }
            return CLIError(.done, "")
        } catch {
            return CLIError(explaining: error, root: ShellRoot.self)
        }
    }

    private static func requireCommand(_ word: String, _ line: ShellLine) throws(CLIError) {
        if ShellRoot.names.contains(word) || word == "--help" || word == "-h" { return }
        guard word.hasPrefix("[") else {
            throw CLIError(
                .wrongUsage, "there is no command \(word). The commands are \(ShellRoot.names.joined(separator: ", "))")
        }
        throw CLIError(
            .wrongUsage,
            """
            a command comes first. To write this tuple:  write \(word)
            To find one like it:  read \(word)
            """)
    }

    // MARK: Long actions

    private enum Happening: Sendable {
        case interrupt
        case cluster(isPresent: Bool)
        case end(Result<Void, any Error>)
    }

    /// Runs an action until it ends or is interrupted. The first Ctrl-C cancels the action. The second one stops waiting for it.
    /// - Parameter lines: the output of this action.
    func perform(_ action: @escaping TupleAction, _ lines: Lines) async throws {
        let (happenings, happened) = AsyncStream<Happening>.makeStream()
        let client = client
        let task = Task {
            do {
                try await action(client)
                happened.yield(.end(.success(())))
            } catch {
                happened.yield(.end(.failure(error)))
            }
        }
        let lookout = Task { await Shell.lookOut(client, happened) }
        interrupts.listen { happened.yield(.interrupt) }
        defer {
            interrupts.listen(nil)
            lookout.cancel()
        }
        var isPresent = true
        for await happening in happenings {
            switch happening {
            case .end(.failure(let error)) where task.isCancelled && (error as? CLIError)?.exitCode == .notFound:
                throw CLIError(.interrupted, "stopped")
            case .end(let result): return try result.get()
            case .interrupt where task.isCancelled:
                lines.close()
                throw CLIError(.interrupted, "stopped waiting: the command may or may not have taken effect")
            case .interrupt:
                task.cancel()
                // The terminal has printed `^C`, so begin a new line.
                if options.isTerminal { Terminal.line() }
            case .cluster(isPresent): break
            case .cluster(let now):
                isPresent = now
                Terminal.complain(
                    now ? "the cluster answers again" : "the cluster does not answer; still trying (Ctrl-C gives up)")
            }
        }
    }

    /// Checks whether a server answers and knows a leader, until the task is cancelled.
    private static func lookOut(_ client: StarlingClient, _ happened: AsyncStream<Happening>.Continuation) async {
        while (try? await Task.sleep(for: lookEvery)) != nil {
            let timer = Task {
                if (try? await Task.sleep(for: lookEvery)) != nil { happened.yield(.cluster(isPresent: false)) }
            }
            let status = try? await client.clusterStatus()
            timer.cancel()
            happened.yield(.cluster(isPresent: status?.leader != nil))
        }
    }

    /// The output of an action. After `close`, it drops all lines.
    final class Lines: Sendable {
        private let isOpen = Mutex(true)

        func close() { isOpen.withLock { $0 = false } }
        func add(_ text: String) { isOpen.withLock { if $0 { Terminal.line(text) } } }
    }
}
