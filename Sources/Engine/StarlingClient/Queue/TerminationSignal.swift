import Glibc
import Synchronization
import StarlingThreads

/// Lets workers finish their current jobs after a SIGTERM, unless the program handles or ignores that signal itself.
///
/// When the last worker has returned, the program has some seconds to clean up. The signal takes its usual effect after these, or if the program starts
/// another worker. A second signal takes it at once.
enum TerminationSignal {
    private static let cleaningSeconds: UInt32 = 10

    private struct State {
        var stops: [Int: @Sendable () -> Void] = [:]
        var lastNumber = 0
        var isWatched = false
        var hasCome = false
    }

    private static let state = Mutex(State())

    /// A signal handler may do little more than post a semaphore. A thread waits for it. Dispatch's signal sources are no alternative, because on
    /// Linux they never restore the signal's usual effect.
    ///
    /// Proof for `nonisolated(unsafe)`: the pointer never changes and is never freed, and a POSIX semaphore may be used from any thread.
    nonisolated(unsafe) private static let semaphore: UnsafeMutablePointer<sem_t> = {
        let semaphore = UnsafeMutablePointer<sem_t>.allocate(capacity: 1)
        sem_init(semaphore, 0, 0)
        return semaphore
    }()

    private static let handler: @convention(c) @Sendable (Int32) -> Void = { _ in
        signal(SIGTERM, SIG_DFL)
        sem_post(TerminationSignal.semaphore)
    }

    /// The address of the present handler; 0 if there is none.
    private static var present: Int {
        var action = sigaction()
        sigaction(SIGTERM, nil, &action)
        return unsafeBitCast(action.__sigaction_handler.sa_handler, to: Int.self)
    }

    /// Calls `stop` when the signal comes.
    /// - Returns: the number for `remove`.
    static func add(_ stop: @escaping @Sendable () -> Void) -> Int {
        let (number, hasCome) = state.withLock { state in
            if state.hasCome, state.stops.isEmpty { terminate() }
            state.lastNumber += 1
            state.stops[state.lastNumber] = stop
            if !state.hasCome, present == 0 {
                // The handler must not be the first to use the semaphore, which is made then.
                _ = semaphore
                state.isWatched = state.isWatched || (try? spawnThread(named: "termination") { watch() }) != nil
                if state.isWatched { signal(SIGTERM, handler) }
            }
            return (state.lastNumber, state.hasCome)
        }
        if hasCome { stop() }
        return number
    }

    static func remove(_ number: Int) {
        state.withLock { state in
            state.stops[number] = nil
            guard state.stops.isEmpty else { return }
            removeHandler()
            guard state.hasCome else { return }
            do {
                _ = try spawnThread(named: "termination") {
                    sleep(cleaningSeconds)
                    terminate()
                }
            } catch {
                terminate()
            }
        }
    }

    private static func watch() {
        while sem_wait(semaphore) != 0 {}
        let stops = state.withLock { state in
            state.hasCome = true
            // Since the signal came, a worker may have set the handler again, or the last one may have ended.
            removeHandler()
            if state.stops.isEmpty { terminate() }
            return Array(state.stops.values)
        }
        for stop in stops { stop() }
    }

    private static func removeHandler() {
        if present == unsafeBitCast(handler, to: Int.self) { signal(SIGTERM, SIG_DFL) }
    }

    private static func terminate() {
        // The kernel drops the signal for the first process of a container.
        if getpid() == 1, present == 0 { _exit(128 + SIGTERM) }
        kill(getpid(), SIGTERM)
    }
}
