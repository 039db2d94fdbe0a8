internal import CStarlingSockets
import Glibc

/// One thread for a group of sockets. It is also the executor of their owners, so an event reaches its owner without a change of thread.
///
/// There is no way to stop a loop, because a suspended task may need it at any later time. Create each loop once, as a static constant.
/// Creating a loop makes the process ignore SIGPIPE.
public final class EventLoop: SerialExecutor {
    enum Work {
        case actorJob(UnownedJob)
        case taskJob(UnownedJob, UnownedTaskExecutor)
        case closure(@Sendable () -> Void)

        fileprivate func run(on loop: EventLoop) {
            switch self {
            case .closure(let body): body()
            case .actorJob(let job): job.runSynchronously(on: loop.asUnownedSerialExecutor())
            case .taskJob(let job, let tasks): job.runSynchronously(on: tasks)
            }
        }
    }

    /// Carries work from all threads to the loop, in the order of arrival. It lives as long as the process, like its loop.
    /// It is `Sendable` because every access to its contents holds the mutex.
    private struct Inbox: @unchecked Sendable {
        private struct Contents {
            var items: [Work] = []
            /// True from the moment when the loop finds no work until the next item arrives.
            var isLoopIdle = false
        }

        private let contents = UnsafeMutablePointer<Contents>.allocate(capacity: 1)
        /// The thread sanitizer understands this mutex without help, unlike a `Mutex`.
        private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)

        init() {
            contents.initialize(to: Contents())
            pthread_mutex_init(mutex, nil)
        }

        /// Returns true if the loop was idle. A busy loop finds the item without being woken.
        func put(_ item: Work) -> Bool {
            locked {
                contents.pointee.items.append(item)
                return exchange(&contents.pointee.isLoopIdle, with: false)
            }
        }

        /// Moves all items into an empty array, and keeps that array's storage for later items. Returns false if there were none.
        func collect(into batch: inout [Work]) -> Bool {
            locked {
                swap(&batch, &contents.pointee.items)
                contents.pointee.isLoopIdle = batch.isEmpty
                return !batch.isEmpty
            }
        }

        private func locked(_ body: () -> Bool) -> Bool {
            pthread_mutex_lock(mutex)
            defer { pthread_mutex_unlock(mutex) }
            return body()
        }
    }

    private final class DelayedWork {
        let body: @Sendable () -> Void

        init(_ body: @escaping @Sendable () -> Void) { self.body = body }
    }

    /// After this many batches of work the loop polls its sockets, so that work that causes more work cannot starve them.
    private static let batchesPerTurn = 8

    /// Other threads use the handle only to wake the loop and to compare it, which is safe.
    nonisolated(unsafe) let handle: OpaquePointer
    private let inbox = Inbox()
    /// The work that `drainInbox` is running. A local variable would allocate new storage on every turn.
    /// No other thread than the loop's touches it.
    nonisolated(unsafe) private var batch: [Work] = []

    /// - Parameter name: the thread's name, of which the system keeps 15 bytes.
    public init(name: String) throws(SocketError) {
        var code: CInt = 0
        guard let created = starling_loop_new(&code) else { throw SocketError(code: code) }
        handle = created
        // The thread never ends, so nothing releases this reference.
        let context = Unmanaged.passRetained(self).toOpaque()
        code = starling_loop_start(created, name, { Unmanaged<EventLoop>.object(at: $0).drainInbox() }, context)
        if code != 0 { throw SocketError(code: code) }
    }

    /// Whether the caller runs on this loop's thread.
    public var isCurrent: Bool { starling_loop_is_current(handle) }

    /// Queues the closure from any thread. The loop runs closures in the order of these calls, and never inside the call itself.
    public func execute(_ body: @escaping @Sendable () -> Void) { add(.closure(body)) }

    /// Sets a timer that runs the closure on this loop, and that cannot be cancelled. Unlike `Task.sleep`, it needs no thread of the
    /// global executor.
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
        // A socket's callback need not wake its own loop, which drains the inbox before every wait.
        if inbox.put(work), !isCurrent { starling_loop_wake(handle) }
    }

    /// Returns true if it stopped at `batchesPerTurn`. The loop must not sleep then, because nobody would wake it.
    private func drainInbox() -> Bool {
        var allowance = Self.batchesPerTurn
        while allowance > 0, inbox.collect(into: &batch) {
            for item in batch { item.run(on: self) }
            batch.removeAll(keepingCapacity: true)
            allowance -= 1
        }
        return allowance == 0
    }
}
