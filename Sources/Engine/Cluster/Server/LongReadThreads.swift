import Glibc
import Replica
import ZeroMQ

/// The threads that answer queries about old or very many tuples, so that neither the replica nor any write waits for them.
final class LongReadThreads: Sendable {
    private let fileQueue = WorkQueue<LongReadsToAnswer>()
    private let longQueue = WorkQueue<LongReadsToAnswer>()
    private let inbox: ReplicaInbox

    init(inbox: ReplicaInbox) { self.inbox = inbox }

    func start() throws(ZeroMQError) {
        try startThread(named: "file reads") { self.run(self.fileQueue) }
        try startThread(named: "long reads") {
            // Writes have priority.
            setpriority(Int32(PRIO_PROCESS.rawValue), 0, SnapshotPace.niceness)
            self.run(self.longQueue)
        }
    }

    func answer(_ reads: LongReadsToAnswer) { (reads.lane == .file ? fileQueue : longQueue).add(reads) }

    /// Lets reads in progress end, but nobody gets their answers. Calling it again does nothing.
    func stop() {
        fileQueue.close()
        longQueue.close()
    }

    private func run(_ queue: WorkQueue<LongReadsToAnswer>) {
        while let reads = queue.takeAll() {
            for reads in reads { inbox.post(.answered(reads.answer())) }
        }
    }
}
