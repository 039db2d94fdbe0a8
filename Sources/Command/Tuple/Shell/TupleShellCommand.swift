import CommandArguments
import Glibc
import StarlingThreads

struct TupleShellCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "shell", abstract: "Run commands in an interactive shell, over one connection.",
        discussion: """
              starling tuple shell blog
              blog> write ["alice","distsys","hi"]
              blog> take ["alice",null,null] --timeout 30

              starling tuple shell jobs < commands.txt   prints results only

            The commands are those of `starling tuple`, without the space, and `use SPACE`, `help` and `exit`. Linda's \
            `out`, `in` and `rd` stand for write, take and read, and the last two wait; `inp` and `rdp` do not. Tab \
            completes, and Ctrl-C stops the running command: a waiting take then takes nothing. The last 1,000 lines are \
            saved in ~/.local/state/starling/tuple-history ($XDG_STATE_HOME).

            Without a terminal the shell stops at the first failure, and exits with that command's exit code. With \
            --keep-going it runs all commands, and then exits with the exit code of the first failure.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Argument(help: "The first space to use.")
    var space: String?
    @Flag(help: "Print JSON, as if each command were given --json.")
    var json = false
    @Flag(help: "Without a terminal: continue after a failure.")
    var keepGoing = false

    func run() async throws {
        let isTerminal = isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
        let interrupts = Interrupts { if !isTerminal { Terminal.exit(.interrupted) } }
        try await connection.withClient { client in
            let shell = Shell(client, Shell.Options(json: json, isTerminal: isTerminal), interrupts: interrupts)
            if let space { try shell.use(space) }
            if isTerminal { try await converse(shell) } else { try await runScript(shell) }
        }
    }

    // MARK: At a terminal

    private func converse(_ shell: Shell) async throws {
        let history = ShellHistory()
        let completer = ShellCompleter(seen: shell.seen)
        let editor = LineEditor(history: history.load()) { completer.completion(of: $0) }
        guard let editor else {
            throw CLIError(.failed, "this terminal cannot be used; give the commands on standard input")
        }
        Terminal.line("Starling's tuplespace. help lists the commands, Tab completes, Ctrl-D ends.")
        var keepsHistory = true
        var begun = ""
        while !shell.isOver {
            let prompt = begun.isEmpty ? shell.prompt : "... "
            switch await blocking({ editor.read(prompt: prompt) }) {
            case .end:
                Terminal.line()
                return
            case .abandoned:
                Terminal.line("^C")
                begun = ""
            case .line(let text):
                if keepsHistory, !text.isEmpty {
                    do throws(CLIError) {
                        try history.append(text)
                    } catch {
                        keepsHistory = false
                        Terminal.complain(error.text)
                    }
                }
                guard let line = Self.join(&begun, text) else { continue }
                let end = await shell.run(line)
                if !end.text.isEmpty { end.exitCode == .done ? Terminal.lines(end.text) : Terminal.say(end.text) }
            }
        }
    }

    // MARK: Without a terminal

    private func runScript(_ shell: Shell) async throws {
        var first: ExitCode?
        var number = 0
        var begun = ""
        while !shell.isOver, let text = await blocking({ readLine() }) {
            number += 1
            guard let line = Self.join(&begun, text) else { continue }
            let end = await shell.run(line)
            if end.exitCode == .done {
                if !end.text.isEmpty { Terminal.lines(end.text) }
                continue
            }
            Terminal.complain("line \(number): \(end.text)")
            first = first ?? end.exitCode
            if !keepGoing || end.exitCode == .interrupted { break }
        }
        if !begun.isEmpty { throw CLIError(.wrongUsage, "the last line ends in \\, and nothing follows") }
        if let first { throw CLIError(first, "") }
    }

    /// Joins lines: after a backslash at the end of a line, the command continues in the next one.
    /// - Returns: the whole command, or nil if more lines follow.
    private static func join(_ begun: inout String, _ text: String) -> String? {
        if text.hasSuffix("\\") {
            begun += text.dropLast() + " "
            return nil
        }
        defer { begun = "" }
        return begun + text
    }
}
