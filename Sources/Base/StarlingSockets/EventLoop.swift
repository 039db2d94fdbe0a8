internal import CStarlingSockets
import Glibc

/// A thread that serves sockets, and runs the actors that own them.
///
/// A loop runs until the process ends, so that no task is ever resumed on a loop that is gone. Keep loops in static constants.
/// The first loop makes the process ignore SIGPIPE.
public final class EventLoop: SerialExecutor {
    enum Work {
        case actorJob(UnownedJob)
        case taskJob(UnownedJob, UnownedTaskExecutor)
        case closure(@Sendable () -> Void)
    }

    private final class DelayedWork {
        let body: @Sendable () -> Void

        init(_ body: @escaping @Sendable () -> Void) { self.body = body }
    }

    /// After this many batches of work the loop polls its sockets, so that work that causes more work cannot starve them.
    private static let batchesPerTurn = 8

    /// Other threads use the handle only to wake the loop and to compare it, which is safe.
    nonisolated(unsafe) let handle: OpaquePointer
    /// Guards `waiting`. The thread sanitizer does not understand `Mutex`, and would report all work from other threads.
    nonisolated(unsafe) private let lock = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
    nonisolated(unsafe) private var waiting: [Work] = []
    /// Only the loop's thread uses this array. It is a property so that it keeps its capacity.
    nonisolated(unsafe) private var batch: [Work] = []

    /// - Parameter name: the thread's name, of which the system keeps 15 bytes.
    public init(name: String) throws(SocketError) {
        var error: CInt = 0
        guard let handle = starling_loop_new(&error) else { throw SocketError(code: error) }
        self.handle = handle
        pthread_mutex_init(lock, nil)
        error = starling_loop_start(
            handle, name, { Unmanaged<EventLoop>.object(at: $0).work() }, Unmanaged.passRetained(self).toOpaque())
        guard error == 0 else { throw SocketError(code: error) }
    }

    /// Whether the caller runs on this loop's thread.
    public var isCurrent: Bool { starling_loop_is_current(handle) }

    /// Runs the closure on the loop, after all earlier ones, and never during this call. Any thread may call this.
    public func execute(_ body: @escaping @Sendable () -> Void) { add(.closure(body)) }

    /// Runs the closure on the loop after a delay. It cannot be cancelled. Unlike `Task.sleep`, it needs no thread of the global executor.
    public func execute(after delay: Duration, _ body: @escaping @Sendable () -> Void) {
        execute { [self] in
            starling_loop_call_later(
                handle, delay.timerMilliseconds, { Unmanaged<DelayedWork>.fromOpaque($0!).takeRetainedValue().body() },
                Unmanaged.passRetained(DelayedWork(body)).toOpaque())
        }
    }

    public func enqueue(_ job: consuming ExecutorJob) { add(.actorJob(UnownedJob(job))) }
    public func asUnownedSerialExecutor() -> UnownedSerialExecutor { UnownedSerialExecutor(ordinary: self) }
    public func isIsolatingCurrentContext() -> Bool? { isCurrent }
    public func checkIsolated() { precondition(isCurrent, "this code must run on its event loop") }

    func add(_ work: Work) {
        pthread_mutex_lock(lock)
        let wasEmpty = waiting.isEmpty
        waiting.append(work)
        pthread_mutex_unlock(lock)
        // The loop's own thread looks for work before it waits.
        if wasEmpty, !isCurrent { starling_loop_wake(handle) }
    }

    /// Returns whether work may be left.
    private func work() -> Bool {
        for _ in 0..<Self.batchesPerTurn {
            pthread_mutex_lock(lock)
            swap(&waiting, &batch)
            pthread_mutex_unlock(lock)
            guard !batch.isEmpty else { return false }
            for work in batch { run(work) }
            batch.removeAll(keepingCapacity: true)
        }
        return true
    }

    private func run(_ work: Work) {
        switch work {
        case .actorJob(let job): job.runSynchronously(on: asUnownedSerialExecutor())
        case .taskJob(let job, let executor): job.runSynchronously(on: executor)
        case .closure(let body): body()
        }
    }
}
