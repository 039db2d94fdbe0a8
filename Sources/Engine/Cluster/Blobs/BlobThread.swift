import Blobs
import ByteCoding
import PeerTransport
import Raft
import Synchronization
import StarlingThreads
import WriteAheadLog

/// The thread that writes, sends and receives blobs, so that neither the log nor the replica waits for them. It has normal priority, because people
/// wait for the pictures that they add and view. For all other work, it makes long pauses.
final class BlobThread<Files: FileSystem>: Sendable {
    typealias Reply = CheckedContinuation<Result<Bool, BlobFailure>, Never>

    enum Job: Sendable {
        case receive([UInt8], from: NodeID)
        case members(BlobMembers)
        /// Whether this server follows the log.
        case isCurrent(Bool)
        case refer(BlobReferences)
        case lend(BlobCopies)
        case release(BlobID)
        case add([UInt8], as: BlobID, Reply)
        case find(BlobID, Reply)
        /// Checks a blob whose content did not match its name when somebody read it.
        case check(BlobID)

        var isReferenceList: Bool { if case .refer(.all) = self { true } else { false } }
    }

    private let queue = WorkQueue<Job>()
    /// Once this is true, new jobs would get no answer.
    private let isClosed = Mutex(false)
    private let ended = WorkQueue<Void>()
    private let directory: BlobDirectory<Files>
    private let own: NodeID
    private let settings: BlobSettings
    private let inbox: ReplicaInbox
    private let meters: Meters
    private let onNotice: @Sendable (String) -> Void

    init(
        _ directory: BlobDirectory<Files>, own: NodeID, settings: BlobSettings, inbox: ReplicaInbox, meters: Meters,
        onNotice: @escaping @Sendable (String) -> Void
    ) {
        self.directory = directory
        self.own = own
        self.settings = settings
        self.inbox = inbox
        self.meters = meters
        self.onNotice = onNotice
    }

    func start() throws(ThreadError) {
        try spawnThread(named: "blobs") { self.run() }
    }

    /// - Returns: false if this server is stopping, so that nobody will perform the job.
    @discardableResult
    func perform(_ job: Job) -> Bool {
        isClosed.withLock { isClosed in
            guard !isClosed else { return false }
            if job.isReferenceList { meters.expectReferenceList() }
            queue.add(job)
            return true
        }
    }

    func ask(_ job: (Reply) -> Job) async -> Result<Bool, BlobFailure> {
        await withCheckedContinuation { reply in
            if !perform(job(reply)) { reply.resume(returning: .failure(.stopping)) }
        }
    }

    /// Waits until the jobs that have begun are done. Calling it again does nothing.
    func stop() {
        isClosed.withLock { $0 = true }
        queue.close()
        ended.waitUntilClosed()
    }

    private func run() {
        defer { ended.close() }
        var keeper = BlobKeeper(
            directory, own: own, settings: settings, now: .current, seed: .random(in: 1 ... .max), onNotice: onNotice)
        var replies: [UInt64: Reply] = [:]
        var requests: UInt64 = 0
        var isCurrent = false
        while let jobs = queue.takeAll(until: keeper.nextTime) {
            keeper.advance(to: .current, isCurrent: isCurrent)
            for job in jobs {
                let pace = SnapshotPace(at: .current)
                perform(job, &keeper, &isCurrent) { reply in
                    requests += 1
                    replies[requests] = reply
                    return requests
                }
                keeper.rest(until: pace.rest(at: .current))
                keeper.advance(to: .current, isCurrent: isCurrent)
                tell(&keeper, &replies)
            }
            tell(&keeper, &replies)
            meters.setBlobs(keeper.figures, referenceLists: jobs.count(where: \.isReferenceList))
        }
        keeper.stop()
        for reply in replies.values { reply.resume(returning: .failure(.stopping)) }
    }

    private func perform(
        _ job: Job, _ keeper: inout BlobKeeper<Files>, _ isCurrent: inout Bool, _ number: (Reply) -> UInt64
    ) {
        switch job {
        case .receive(let bytes, let sender):
            // Ignore a message that this program cannot read. This server will ask the sender again, or ask another server.
            guard let message = try? bytes.withUnsafeBytes({ try BlobMessage(decoding: $0) }) else { return }
            keeper.receive(message, from: sender)
        case .members(let members): keeper.update(members)
        case .isCurrent(let isSo): isCurrent = isSo
        case .refer(let change): keeper.refer(change)
        case .lend(let copies): keeper.copies = copies
        case .release(let id): keeper.release(id)
        case .add(let content, let id, let reply): keeper.add(content, as: id, for: number(reply))
        case .find(let id, let reply): keeper.find(id, for: number(reply))
        case .check(let id): keeper.check(id)
        }
    }

    private func tell(_ keeper: inout BlobKeeper<Files>, _ replies: inout [UInt64: Reply]) {
        for (message, server) in keeper.messages {
            var writer = ByteWriter()
            message.encode(into: &writer)
            let isLong = if case .piece = message.content { true } else { false }
            inbox.post(.sendBlob(writer.take(), to: server, over: isLong ? .bulk : .main))
        }
        keeper.messages.removeAll()
        for (request, result) in keeper.outcomes {
            replies.removeValue(forKey: request)?.resume(returning: result)
        }
        keeper.outcomes.removeAll()
    }
}

extension BlobFailure {
    /// The server's log has the file and the reason.
    static let unreadable = BlobFailure(.outOfOrder, "The picture storage is unavailable.")
    static let stopping = BlobFailure(.unavailable, "This server is stopping. Ask another one.")
}
