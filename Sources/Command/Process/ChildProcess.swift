import Glibc
import InputFiles
import Synchronization

/// A process that this one started. It has its own process group, so that Ctrl-C reaches only this process, which then stops it cleanly.
///
/// The child's standard input is a socket whose other end only this process holds. However this process ends, the child then sees the end of its
/// input. (The kernel's own death signal depends on the thread that started the child, and Swift's threads come and go.) In the other direction, a
/// server uses the socket to report its state: see `ServiceManager.parent`.
final class ChildProcess: Sendable {
    private let process: StartedProcess
    private let socket: Int32
    private let ending: Mutex<Task<ChildExit, Never>?> = Mutex(nil)

    /// - Parameters:
    ///   - log: the file to which the child's output is appended. A new file is readable for its owner only, because servers
    ///     write to it how to make the first admin.
    ///   - hear: called with each message that the child sends through its standard input, and never after its exit.
    init(
        _ executable: String, _ arguments: [String], environment: [String: String], log: String,
        hear: @escaping @Sendable (String) -> Void = { _ in }
    ) throws(CLIError) {
        (process, socket) = try Self.spawn(executable, arguments, environment, log)
        let task = Task { await self.reap(hear) }
        ending.withLock { $0 = task }
    }

    private static func spawn(
        _ executable: String, _ arguments: [String], _ environment: [String: String], _ log: String
    ) throws(CLIError) -> (process: StartedProcess, socket: Int32) {
        var ends: [Int32] = [-1, -1]
        // No other child may inherit either end: it would keep the socket open.
        let kind = Int32(SOCK_SEQPACKET.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        guard socketpair(AF_UNIX, kind, 0, &ends) == 0 else { throw problem(executable, errno) }
        defer { close(ends[0]) }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, ends[0], STDIN_FILENO)
        posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, log, O_WRONLY | O_CREAT | O_APPEND, 0o600)
        posix_spawn_file_actions_adddup2(&actions, STDOUT_FILENO, STDERR_FILENO)
        var attributes = StartedProcess.attributes(inGroupOfItsOwn: true)
        defer { posix_spawnattr_destroy(&attributes) }
        let words = ([executable] + arguments).map { strdup($0) }
        let variables = environment.map { strdup("\($0.key)=\($0.value)") }
        defer { for word in words + variables { free(word) } }
        var pid: pid_t = 0
        let code = posix_spawn(&pid, executable, &actions, &attributes, words + [nil], variables + [nil])
        guard code == 0 else {
            close(ends[1])
            throw problem(executable, code)
        }
        return (StartedProcess(pid), ends[1])
    }

    private static func problem(_ executable: String, _ code: Int32) -> CLIError {
        CLIError(.failed, "cannot start \(executable): \(String(cString: strerror(code)))")
    }

    private func reap(_ hear: @escaping @Sendable (String) -> Void) async -> ChildExit {
        let socket = socket
        async let listening: Void = blocking {
            var buffer = [UInt8](repeating: 0, count: 1_024)
            while true {
                let count = recv(socket, &buffer, buffer.count, 0)
                if count > 0 { hear(String(decoding: buffer[..<count], as: UTF8.self)) }
                // The child has closed its end, usually because it has exited.
                if count == 0 || count < 0 && errno != EINTR { break }
            }
        }
        await process.end()
        // Processes that the child has started may still hold its end, such as the one that writes down why the child crashed. The messages that have
        // arrived can still be read.
        shutdown(socket, Int32(SHUT_RD))
        await listening
        let exit = await process.reap()
        close(socket)
        return exit
    }

    var pid: pid_t { process.id }
    var isRunning: Bool { process.isRunning }

    func send(_ signal: Int32) { process.send(signal) }

    /// Waits until the process has ended.
    func exit() async -> ChildExit {
        guard let task = ending.withLock({ $0 }) else { return .code(0) }
        return await task.value
    }

    /// Asks the process to end, and kills it if it has not ended within the given time.
    func stop(within time: Duration = .seconds(10)) async -> ChildExit {
        send(SIGTERM)
        let timer = Task {
            try await Task.sleep(for: time)
            send(SIGKILL)
        }
        defer { timer.cancel() }
        return await exit()
    }
}
