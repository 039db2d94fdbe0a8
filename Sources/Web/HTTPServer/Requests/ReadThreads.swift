import Foundation
import HTTPMessages
import StarlingCollections
import Synchronization

/// Threads that make the responses for readers: pages, feeds, searches, drawn pictures. Writes and health checks
/// have other threads, so that they never wait for readers.
///
/// The client addresses take turns, step by step. So an address that sends very many requests delays only itself. All open streams
/// together have one turn, so a change that wakes every stream delays a request by one step.
package final class ReadThreads: Sendable {
    /// The steps of one address's requests that are ready to run. This is an executor, so that each step of a task arrives here.
    private final class Line: TaskExecutor {
        struct State {
            var steps = Deque<UnownedJob>()
            /// Whether this line is in the queue of lines.
            var isQueued = false
        }

        let queue: Queue
        let isOfStreams: Bool
        let state = Mutex(State())

        init(_ queue: Queue, isOfStreams: Bool = false) {
            self.queue = queue
            self.isOfStreams = isOfStreams
        }

        func enqueue(_ job: consuming ExecutorJob) {
            let step = UnownedJob(job)
            let isNew = state.withLock { state in
                state.steps.append(step)
                defer { state.isQueued = true }
                return !state.isQueued
            }
            if isNew { queue.add(self) }
        }

        /// Runs the oldest step. No thread may call this except the one that took this line out of the queue.
        func performNext() {
            let (step, hasMore) = state.withLock { state in
                let step = state.steps.popFirst()
                state.isQueued = !state.steps.isEmpty
                return (step, state.isQueued)
            }
            // Do this before the step, so that all threads can work for this address if nobody else sends requests.
            if hasMore { queue.add(self) }
            step?.runSynchronously(on: asUnownedTaskExecutor())
        }
    }

    /// The lines that have steps, each once. The next one is at the front.
    private final class Queue: Sendable {
        private enum Turn {
            case line(Line)
            /// The turn of the first line of `streams`. It is in the queue while there is one.
            case streams
        }

        private struct State {
            var turns = Deque<Turn>()
            var streams = Deque<Line>()
        }

        private let state = Mutex(State())
        private let available = DispatchSemaphore(value: 0)

        func add(_ line: Line) {
            state.withLock { state in
                guard line.isOfStreams else { return state.turns.append(.line(line)) }
                if state.streams.isEmpty { state.turns.append(.streams) }
                state.streams.append(line)
            }
            available.signal()
        }

        var streamCount: Int { state.withLock { $0.streams.count } }

        /// Waits for a line. Returns nil if the thread must end.
        func next() -> Line? {
            available.wait()
            return state.withLock { state in
                switch state.turns.popFirst() {
                case nil: return nil
                case .line(let line): return line
                case .streams:
                    defer { if !state.streams.isEmpty { state.turns.append(.streams) } }
                    return state.streams.popFirst()
                }
            }
        }

        /// A signal without a line ends one thread.
        func end(_ threads: Int) { for _ in 0..<threads { available.signal() } }
    }

    private struct Caller {
        let line: Line
        /// The requests of this address, and those of them that have not begun.
        var requests = 0
        var waiting = 0
    }

    private struct Callers {
        var byAddress: [String: Caller] = [:]
        var waiting = 0
    }

    private let queue = Queue()
    let threads: Int
    private let callers = Mutex(Callers())
    private let limits: (ofAddress: Int, inAll: Int)
    private let refusal: APIError

    /// - Parameter threads: one for each core by default.
    /// - Parameter waiting: the maximum number of requests of one address that wait for their first step.
    /// - Parameter refusal: the error for further requests; 429 by default.
    package init(
        threads: Int = ProcessInfo.processInfo.activeProcessorCount, waiting: Int = GatewayLimits.waitingReads,
        totalWaiting: Int = GatewayLimits.totalWaitingReads, refusal: APIError? = nil
    ) {
        self.threads = threads
        limits = (waiting, totalWaiting)
        self.refusal =
            refusal
            ?? APIError(
                .tooManyRequests, "too-many",
                "\(waiting) requests from one address may be pending at this server. Try again in a moment.",
                headers: [.retryAfter: "1"])
        for number in 1...threads {
            let thread = Thread { [queue] in
                // Keep the usual priority. These threads resume tasks, and then the runtime may start its own threads here, which inherit the priority.
                while let line = queue.next() { line.performNext() }
            }
            thread.name = "readers \(number)"
            thread.start()
        }
    }

    deinit { queue.end(threads) }

    /// Requests that have not begun.
    var waiting: Int { callers.withLock { $0.waiting } }

    /// The callers whose streams wait for a thread.
    var waitingStreams: Int { queue.streamCount }

    /// - Parameter address: the client's.
    /// - Throws: 429 if too many requests wait already; otherwise the closure's error.
    package func run<Answer>(for address: String, _ body: () async throws -> Answer) async throws -> Answer {
        let line = try enter(address)
        defer { leave(address) }
        return try await withTaskExecutorPreference(line) {
            begin(address)
            return try await body()
        }
    }

    /// Runs work of a request that another limit has admitted, and that must not be refused any more.
    package func runAdmitted<Answer>(for address: String, _ body: () async throws -> Answer) async rethrows -> Answer {
        try await runAdmitted(for: address, isStream: false, body)
    }

    /// Runs the work of an open stream.
    func runStream<Answer>(for address: String, _ body: () async throws -> Answer) async rethrows -> Answer {
        try await runAdmitted(for: "streams of \(address)", isStream: true, body)
    }

    private func runAdmitted<Answer>(for address: String, isStream: Bool, _ body: () async throws -> Answer)
        async rethrows -> Answer
    {
        let line = callers.withLock { callers in
            var caller = callers.byAddress[address] ?? Caller(line: Line(queue, isOfStreams: isStream))
            caller.requests += 1
            callers.byAddress[address] = caller
            return caller.line
        }
        defer { leave(address) }
        return try await withTaskExecutorPreference(line) { try await body() }
    }

    private func enter(_ address: String) throws(APIError) -> Line {
        let line: Line? = callers.withLock { callers in
            var caller = callers.byAddress[address] ?? Caller(line: Line(queue))
            guard caller.waiting < limits.ofAddress, callers.waiting < limits.inAll else { return nil }
            caller.requests += 1
            caller.waiting += 1
            callers.waiting += 1
            callers.byAddress[address] = caller
            return caller.line
        }
        guard let line else { throw refusal }
        return line
    }

    private func begin(_ address: String) {
        callers.withLock { callers in
            callers.byAddress[address]?.waiting -= 1
            callers.waiting -= 1
        }
    }

    private func leave(_ address: String) {
        callers.withLock { callers in
            guard let caller = callers.byAddress[address] else { return }
            callers.byAddress[address]?.requests -= 1
            if caller.requests == 1 { callers.byAddress[address] = nil }
        }
    }
}
