import Foundation
import Glibc
import Synchronization
import TupleSpace

/// A thread for long work that must not slow other threads. It has a low priority.
package final class BackgroundThread: Sendable {
    private final class Queue: Sendable {
        private let jobs = Mutex<[@Sendable () -> Void]>([])
        private let available = DispatchSemaphore(value: 0)

        /// - Returns: false if so many jobs wait already.
        func add(limit: Int = .max, _ job: @escaping @Sendable () -> Void) -> Bool {
            let isTaken = jobs.withLock { jobs in
                guard jobs.count < limit else { return false }
                jobs.append(job)
                return true
            }
            if isTaken { available.signal() }
            return isTaken
        }

        /// A signal without a job tells the thread to end.
        func end() { available.signal() }

        /// Waits for a job. Returns nil if the thread must end.
        func next() -> (@Sendable () -> Void)? {
            available.wait()
            return jobs.withLock { $0.isEmpty ? nil : $0.removeFirst() }
        }
    }

    private let queue = Queue()
    /// Resumes the callers on a thread of normal priority. The runtime may start threads of its own on the thread that resumes a task. They inherit
    /// its priority, and later also work for writes.
    private let results = Queue()
    private let limit: Int

    /// - Parameter limit: the number of jobs that may wait.
    /// - Parameter niceness: while other threads use all cores, 10 gives this one a tenth of their share. The lowest priority, 19, would give
    ///   it a hundredth, so that a busy server would stop indexing posts.
    /// - Parameter rest: the pause after each job, as a multiple of the job's time, up to two seconds. A low priority alone is not enough, because
    ///   processor cores share caches, memory and execution units.
    package init(named name: String, limit: Int, niceness: Int32 = 10, rest: Double = 0) {
        self.limit = limit
        let worker = Thread { [queue, results] in
            // 0 stands for this thread.
            _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, niceness)
            while let job = queue.next() {
                let began = ContinuousClock.now
                job()
                if rest > 0 {
                    Thread.sleep(forTimeInterval: min(2, (ContinuousClock.now - began) / .seconds(1) * rest))
                }
            }
            results.end()
        }
        worker.name = name
        worker.start()
        let messenger = Thread { [results] in
            while let resume = results.next() { resume() }
        }
        messenger.name = "\(name) done"
        messenger.start()
    }

    deinit { queue.end() }

    /// - Throws: `busy` if too many jobs wait already, and the errors of the body.
    package func run<Result: Sendable>(_ body: @escaping @Sendable () throws -> Result) async throws -> Result {
        try await withCheckedThrowingContinuation { continuation in
            let isTaken = queue.add(limit: limit) { [results] in
                let result = Swift.Result { try body() }
                _ = results.add { continuation.resume(with: result) }
            }
            guard isTaken else {
                return continuation.resume(
                    throwing: Failure(.busy, "\(limit) requests of this kind wait at this server, which is its limit"))
            }
        }
    }
}
