import Synchronization
import StarlingThreads

/// The thread that reads blobs for the gateways, so that the few threads of Swift's tasks do not wait for a disk.
final class BlobReadThread: Sendable {
    private let queue = WorkQueue<@Sendable () -> Void>()
    private let isClosed = Mutex(false)

    func start() throws(ThreadError) {
        try spawnThread(named: "blob reads") { [queue] in
            while let jobs = queue.takeAll() { for job in jobs { job() } }
        }
    }

    /// Finishes the reads that were requested before. Calling it again does nothing.
    func stop() {
        isClosed.withLock { $0 = true }
        queue.close()
    }

    func run<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
        await withCheckedContinuation { continuation in
            let isTaken = isClosed.withLock { isClosed in
                if !isClosed { queue.add { continuation.resume(returning: body()) } }
                return !isClosed
            }
            // The server is stopping, so this thread may wait for the disk.
            if !isTaken { continuation.resume(returning: body()) }
        }
    }
}
