import Glibc
import Synchronization

/// A command that the user gave after `--`. It shares our terminal, input and output, and gets Ctrl-C as we do.
final class NamedCommand: Sendable {
    private let process: StartedProcess
    private let descendants = Descendants()
    private let isStopped = Atomic(false)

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

    /// Signals the command and the processes that it has started.
    func send(_ signal: Int32) {
        // The command itself may have begun a session of its own.
        if !descendants.send(signal).contains(process.id) { process.send(signal) }
    }

    /// Waits for the end of the command. Meanwhile, it passes on the signals that ask this process to stop.
    /// - Parameter waitsForAll: whether to wait for the processes that the command has started, too. After a signal, it always does.
    func exit(passing signals: StopSignals, waitsForAll: Bool = false) async -> ChildExit {
        let passing = Task { for await signal in signals.requests { pass(signal) } }
        defer { passing.cancel() }
        let reaping = Task {
            while true {
                // A script that polls for the end of an orphan sees it only after this.
                try await Task.sleep(for: .milliseconds(200))
                descendants.reap(except: process.id)
            }
        }
        let exit = await process.reap()
        reaping.cancel()
        if isStopped.load(ordering: .sequentiallyConsistent) || waitsForAll { await endOfDescendants() }
        return exit
    }

    private func pass(_ signal: Int32) {
        isStopped.store(true, ordering: .sequentiallyConsistent)
        // A shell's background steps ignore SIGINT.
        guard process.isRunning else { return send(SIGTERM) }
        // The terminal sends SIGINT to the command, too.
        if signal != SIGINT || !Terminal.isInForeground { send(signal) }
    }

    private func endOfDescendants() async {
        for round in 0... {
            descendants.reap(except: nil)
            guard let id = descendants.all.first else { return }
            if round == 10 { Terminal.complain("waiting for process \(id), which the command has left running") }
            // No event tells that a process has left the session.
            try? await Task.sleep(for: .milliseconds(200))
        }
    }
}
