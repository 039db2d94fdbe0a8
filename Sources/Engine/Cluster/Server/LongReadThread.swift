import Glibc
import Replica
import ZeroMQ

/// The thread that answers queries about very many tuples, so that neither the replica nor any write waits for them.
final class LongReadThread: Sendable {
    private let queue = WorkQueue<LongReadsToAnswer>()
    private let inbox: ReplicaInbox

    init(inbox: ReplicaInbox) { self.inbox = inbox }

    func start() throws(ZeroMQError) {
        try startThread(named: "long reads") { self.run() }
    }

    func answer(_ reads: LongReadsToAnswer) { queue.add(reads) }

    /// Lets reads in progress end, but nobody gets their answers. Calling it again does nothing.
    func stop() { queue.close() }

    private func run() {
        // Writes have priority.
        setpriority(Int32(PRIO_PROCESS.rawValue), 0, SnapshotPace.niceness)
        while let reads = queue.takeAll() {
            for reads in reads { inbox.post(.answered(reads.answer())) }
        }
    }
}
