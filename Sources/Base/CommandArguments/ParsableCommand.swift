import Foundation

/// Arguments together with the action that uses them. A type can also serve only as the parent of subcommands.
public protocol ParsableCommand: ParsableArguments {
    static var configuration: CommandConfiguration { get }

    /// Runs on the thread that parsed the command, which is the main thread of a program.
    mutating func run() throws
}

/// A command that can suspend. It runs on Swift's thread pool.
public protocol AsyncParsableCommand: ParsableCommand {
    mutating func run() async throws
}

extension ParsableCommand {
    /// Shows the help. A group of subcommands needs no other `run()`.
    public func run() throws { throw EarlyExit.help(Self.self) }

    /// Finds the command that the words name, and fills in its values.
    /// - Throws: an error for `explain(_:)`. Requests for the help, the version or completions are thrown, too.
    public static func parseAsRoot(
        _ words: [String] = Array(CommandLine.arguments.dropFirst())
    ) throws -> any ParsableCommand {
        try CommandPath(root: Self.self).command(for: words[...])
    }

    /// Returns the text that `--help` prints for `command`, with this type as the root.
    /// - Parameter columns: the width of the text, or nil for that of the terminal.
    public static func helpMessage(for command: any ParsableCommand.Type, columns: Int? = nil) -> String {
        let root = CommandPath(root: Self.self)
        return HelpText(of: root.path(to: command) ?? root, columns: columns).text
    }

    /// Describes an error of `parseAsRoot(_:)` or `run()`.
    public static func explain(_ error: any Error) -> Explanation {
        switch error {
        case EarlyExit.text(let text): return .answer(text)
        case EarlyExit.help(let command): return .answer(helpMessage(for: command))
        case let mistake as ValidationError:
            return .wrongUsage(mistake.text(for: mistake.command ?? CommandPath(root: Self.self)))
        default:
            if let text = (error as? any LocalizedError)?.errorDescription { return .failure(text) }
            return .failure(type(of: error) is NSError.Type ? error.localizedDescription : "\(error)")
        }
    }
}

extension AsyncParsableCommand {
    /// Parses the program's arguments and runs the command. Exits with 64 after wrong usage, and with 1 after a failure.
    @MainActor public static func main() async {
        do {
            var command = try parseAsRoot()
            guard var suspending = command as? any AsyncParsableCommand else { return try command.run() }
            try await suspending.run()
        } catch {
            switch explain(error) {
            case .answer(let text): print(text)
            case .wrongUsage(let text): fail(text, code: EX_USAGE)
            case .failure(let text): fail(text, code: EXIT_FAILURE)
            }
        }
    }

    private static func fail(_ text: String, code: Int32) -> Never {
        try? FileHandle.standardError.write(contentsOf: Data("Error: \(text)\n".utf8))
        exit(code)
    }
}
