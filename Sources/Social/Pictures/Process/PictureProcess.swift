import CVips
import Glibc

/// A process that reads a picture or video from its standard input, and writes the result to its output. It gets none of our files, connections or secrets.
struct PictureProcess {
    private let pid: pid_t
    private let output: Int32

    /// A correct process never writes as much. One that does is ended.
    private static let outputLimit = 2 * ProcessedPicture.byteLimit

    /// - Parameter result: a file for its standard output. We then receive its standard error instead.
    init(_ path: String, _ arguments: [String], input: Int32?, result: Int32? = nil) throws(PictureError) {
        var ends: [Int32] = [-1, -1]
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        guard socketpair(AF_UNIX, kind, 0, &ends) == 0 else { throw Self.problem(errno) }
        defer { close(ends[1]) }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        if let input {
            posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO)
        } else {
            posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
        }
        posix_spawn_file_actions_adddup2(&actions, result ?? ends[1], STDOUT_FILENO)
        if result == nil {
            posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0)
        } else {
            posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO)
        }
        starling_vips_close_others(&actions)
        // Allow few arenas. Otherwise each thread reserves addresses for its own.
        var variables = [strdup("MALLOC_ARENA_MAX=2")]
        if let path = getenv("LD_LIBRARY_PATH") {
            variables.append(strdup("LD_LIBRARY_PATH=\(String(cString: path))"))
        }
        let words = ([path] + arguments).map { strdup($0) }
        defer { for word in words + variables { free(word) } }
        var pid: pid_t = 0
        let code = posix_spawn(&pid, path, &actions, nil, words + [nil], variables + [nil])
        guard code == 0 else {
            close(ends[0])
            throw Self.problem(code)
        }
        self.pid = pid
        output = ends[0]
    }

    private static func problem(_ code: Int32) -> PictureError {
        .busy("Pictures cannot be looked at just now: \(String(cString: strerror(code))).")
    }

    /// Waits until the process ends, and ends it when its time is over.
    /// - Parameter log: receives the reason if the process failed, because somebody may have tried to take it over.
    func output(within time: Duration, log: (String) -> Void = { _ in }) throws(PictureError) -> [UInt8] {
        guard let (status, bytes) = wait(time, keeping: Self.outputLimit) else {
            throw .busy("This server has too much to do to look at pictures now. Try again in a minute.")
        }
        // The process crashed, or exceeded its limits.
        guard status == 0 else {
            log("a picture was refused, as the process that decoded it \(Self.ending(status, bytes))")
            throw .tooMuchWork
        }
        return bytes
    }

    /// - Parameter limit: the number of bytes after which the process is ended.
    /// - Returns: the status from `waitpid`, and what the process sent; nil if it ran out of time or was cancelled.
    func wait(_ time: Duration, keeping limit: Int, isCancelled: () -> Bool = { false }) -> (
        status: Int32, output: [UInt8]
    )? {
        let deadline = ContinuousClock.now + time
        var bytes: [UInt8] = []
        var isOver = false
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while !isOver, .now < deadline, !isCancelled() {
            var poll = pollfd(fd: output, events: Int16(POLLIN), revents: 0)
            guard Glibc.poll(&poll, 1, 100) > 0 else { continue }
            let count = read(output, &buffer, buffer.count)
            if count > 0 { bytes += buffer[..<count] }
            isOver = count <= 0 || bytes.count > limit
        }
        // This also ends a process that has closed its output and goes on. One that has ended already keeps its status.
        kill(pid, SIGKILL)
        close(output)
        var status: Int32 = 0
        while waitpid(pid, &status, 0) < 0, errno == EINTR {}
        return isOver ? (status, bytes) : nil
    }

    /// - Parameter status: the status from `waitpid`.
    static func ending(_ status: Int32, _ output: [UInt8]) -> String {
        let signal = status & 0x7f
        guard signal == 0 else {
            return "was ended by signal \(signal), \(String(cString: strsignal(signal)))"
        }
        let code = status >> 8 & 0xff
        guard let call = PictureSandbox.forbiddenCall(status: code, output: output) else {
            return "ended with status \(code)"
        }
        return "made the forbidden system call \(call)"
    }
}
