import Glibc
import Replica
import StarlingThreads

/// The threads that answer queries about old or very many tuples, and inspect texts, so that neither the replica nor other writes wait for them.
final class LongReadThreads: Sendable {
    private let queues = LongReadsToAnswer.Lane.allCases.map { _ in WorkQueue<LongReadsToAnswer>() }
    private let inbox: ReplicaInbox

    init(inbox: ReplicaInbox) { self.inbox = inbox }

    func start() throws(ThreadError) {
        for lane in LongReadsToAnswer.Lane.allCases {
            try spawnThread(named: "\(lane) reads") {
                // Writes and pages have priority.
                if lane != .file, lane != .texts { setpriority(Int32(PRIO_PROCESS.rawValue), 0, SnapshotPace.niceness) }
                self.run(self.queues[lane.rawValue])
            }
        }
    }

    func answer(_ reads: LongReadsToAnswer) { queues[reads.lane.rawValue].add(reads) }

    /// Lets reads in progress end, but nobody gets their answers. Calling it again does nothing.
    func stop() {
        for queue in queues { queue.close() }
    }

    private func run(_ queue: WorkQueue<LongReadsToAnswer>) {
        while let reads = queue.takeAll() {
            for reads in reads { inbox.post(.answered(reads.answer())) }
        }
    }
}
