import Glibc

/// A command that the user gave after `--`. It shares our terminal, input and output, and gets Ctrl-C as we do.
final class NamedCommand: Sendable {
    private let process: StartedProcess

    /// - Parameters:
    ///   - words: the program, which is searched for as in a shell, and its arguments.
    ///   - environment: variables that are added to ours.
    init(_ words: [String], environment: [String: String] = [:]) throws(CLIError) {
        let name = words.first ?? ""
        if let word = words.first(where: { $0.utf8.contains(0) }) {
            throw CLIError(.wrongUsage, "a command's argument cannot contain a byte 0, but \"\(word.prefix(64))\" does")
        }
        let copies = words.map { strdup($0) }
        defer { for copy in copies { free(copy) } }
        for (name, value) in environment { setenv(name, value, 1) }
        var attributes = StartedProcess.attributes(inGroupOfItsOwn: false)
        defer { posix_spawnattr_destroy(&attributes) }
        var pid: pid_t = 0
        let code = posix_spawnp(&pid, name, nil, &attributes, copies + [nil], environ)
        guard code == 0 else { throw CLIError(.failed, "cannot start \(name): \(String(cString: strerror(code)))") }
        process = StartedProcess(pid)
    }

    func send(_ signal: Int32) { process.send(signal) }

    /// Waits for the end of the command. Meanwhile, it passes on the signals that ask this process to stop.
    func exit(passing signals: StopSignals) async -> ChildExit {
        let passing = Task {
            // The terminal sends SIGINT to both processes.
            for await signal in signals.requests where signal != SIGINT || !Terminal.isInForeground { send(signal) }
        }
        defer { passing.cancel() }
        return await process.reap()
    }
}
