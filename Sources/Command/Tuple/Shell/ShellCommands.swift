import CommandArguments
import TupleSpace

/// The commands of the shell: `use`, `help`, `exit`, and the requests of the command line without their space argument.
struct ShellRoot: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "", abstract: "The commands of this shell.", usage: "<command> …",
        discussion: """
            Commands act on the space that the prompt shows; `use SPACE` changes it. A tuple or template is a JSON array, \
            as on the command line, but needs no quotes around it. A line that ends in \\ continues in the next; # starts a \
            comment. Tab completes commands, options, spaces, values and ids. The arrow keys and Ctrl-R find earlier lines. \
            Ctrl-C stops the running command, or cancels the line. Ctrl-D ends the shell. Linda's out, in and rd are write, \
            take and read, and wait for a match; inp and rdp do not wait.

              use jobs
              write ["resize","photo-17"] --lease 60
              take ["resize",null] --timeout 30
            """,
        subcommands: [
            UseCommand.self, InShell<WriteRequest>.self, InShell<ReadRequest>.self, InShell<TakeRequest>.self,
            InShell<ReadAllRequest>.self, InShell<TakeAllRequest>.self, InShell<CountRequest>.self,
            InShell<WatchRequest>.self, InShell<RenewRequest>.self, InShell<ReplaceRequest>.self,
            InShell<DeleteRequest>.self, InShell<RunRequest>.self, InShell<SpacesRequest>.self, ExitCommand.self,
        ])

    static let names = configuration.subcommands.map(name) + ["help"]

    /// Replaces an operation of Linda by its command.
    static func translating(_ words: [String]) -> [String] {
        let commands = ["out": "write", "in": "take", "inp": "take", "rd": "read", "rdp": "read"]
        guard let first = words.first, let command = commands[first] else { return words }
        let waits = ["in", "rd"].contains(first) && !words.contains { $0.hasPrefix("--timeout") }
        return [command] + words.dropFirst() + (waits ? ["--timeout", "forever"] : [])
    }

    private static func name(_ command: any ParsableCommand.Type) -> String { command.configuration.commandName ?? "" }

    /// The options in the help text of the command.
    static func options(of command: String) -> [String] {
        guard let type = configuration.subcommands.first(where: { name($0) == command }) else { return [] }
        return helpMessage(for: type, columns: 200).matches(of: /(?m)^ +(?:-\w, )?(--[a-z-]+)/).map {
            String($0.output.1)
        }
    }
}

protocol ShellCommand: ParsableCommand {
    func run(in shell: Shell) async throws
}

/// A request as a command of the shell.
struct InShell<Request: TupleRequest>: ShellCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: Request.name, abstract: Request.abstract,
            discussion: Request.discussion { "\(Request.name) \($0.words)" })
    }

    @OptionGroup var request: Request
    @Flag(help: "Print JSON.")
    var json = false

    func run(in shell: Shell) async throws {
        let space = Request.namesSpaces ? "" : try shell.spaceInUse()
        let lines = Shell.Lines()
        var output = TupleOutput(json: json || shell.options.json)
        output.line = { lines.add($0) }
        output.saw = { [seen = shell.seen] in seen.note($0, in: space) }
        try await shell.perform(try request.prepare(in: space, output), lines)
    }
}

struct UseCommand: ShellCommand {
    static let name = "use"
    static let configuration = CommandConfiguration(
        commandName: name, abstract: "Choose the space for the next commands.", discussion: "  use jobs")

    @Argument(help: "The space. The first write creates it.")
    var space: String

    func run(in shell: Shell) throws { try shell.use(space) }
}

struct ExitCommand: ShellCommand {
    static let configuration = CommandConfiguration(commandName: "exit", abstract: "End the shell, as Ctrl-D does.")

    func run(in shell: Shell) { shell.isOver = true }
}
