import Glibc
import Synchronization
import StarlingThreads

/// A process that this one started. Its id is used only until the process is reaped, because the system may then give it to another one.
final class StartedProcess: Sendable {
    let id: pid_t
    private let isReaped = Mutex(false)

    init(_ id: pid_t) { self.id = id }

    var isRunning: Bool { !isReaped.withLock { $0 } }

    func send(_ signal: Int32) {
        isReaped.withLock { isReaped in
            if !isReaped { kill(id, signal) }
        }
    }

    /// Waits for the end of the process, whose id stays its own until `reap`.
    func end() async {
        let id = id
        await blocking {
            var information = siginfo_t()
            while waitid(P_PID, id_t(id), &information, WEXITED | WNOWAIT) != 0, errno == EINTR {}
        }
    }

    /// Waits for the end of the process. Must be called only once.
    func reap() async -> ChildExit {
        await end()
        // `waitpid` frees the process id. The lock prevents a signal to another process with the same id.
        let status = isReaped.withLock { isReaped in
            var status: Int32 = 0
            while waitpid(id, &status, 0) < 0, errno == EINTR {}
            isReaped = true
            return status
        }
        return status & 0x7f == 0 ? .code((status >> 8) & 0xff) : .signal(status & 0x7f)
    }

    /// The attributes for a new process. It must not inherit the signals that this one ignores or blocks.
    static func attributes(inGroupOfItsOwn: Bool) -> posix_spawnattr_t {
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        var none = sigset_t()
        sigemptyset(&none)
        var all = sigset_t()
        sigfillset(&all)
        posix_spawnattr_setsigmask(&attributes, &none)
        posix_spawnattr_setsigdefault(&attributes, &all)
        posix_spawnattr_setpgroup(&attributes, 0)
        let group = inGroupOfItsOwn ? POSIX_SPAWN_SETPGROUP : 0
        posix_spawnattr_setflags(&attributes, Int16(group | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))
        return attributes
    }
}
