import ByteCoding
import Raft
import StarlingThreads
import WriteAheadLog

/// The thread that makes the log durable. It makes one write and one `fdatasync` for all writes that have gathered while the last ones ran.
final class StorageThread<Files: FileSystem>: Sendable {
    enum Job: Sendable {
        case write(StorageWrite)
        /// Removes the entries before this index. Afterwards the mark of the newest snapshot is durable, so older snapshots can go, too.
        /// - Parameter then: receives the index of the snapshot that the log names.
        case compact(before: LogIndex, then: @Sendable (_ marked: LogIndex) -> Void)
        case endSegment
        /// Notes that the log needs repair, for a reason that was found in the given term.
        case demandRepair(String, Term)
        case markRepaired
        case probe(@Sendable () -> Void)
    }

    private let queue = WorkQueue<Job>()
    private let log: WriteAheadLog<Files>
    private let inbox: ReplicaInbox
    private let meters: Meters
    private let onFailure: @Sendable (String) -> Void
    private let onNotice: @Sendable (String) -> Void
    private let preparing = WorkQueue<SegmentPreparation<Files>>()
    private let ended = WorkQueue<Void>()
    private let preparingEnded = WorkQueue<Void>()

    init(
        log: WriteAheadLog<Files>, inbox: ReplicaInbox, meters: Meters, onNotice: @escaping @Sendable (String) -> Void,
        onFailure: @escaping @Sendable (String) -> Void
    ) {
        self.log = log
        self.inbox = inbox
        self.meters = meters
        self.onNotice = onNotice
        self.onFailure = onFailure
    }

    func start() throws(ThreadError) {
        try spawnThread(named: "storage") { self.run() }
        try spawnThread(named: "segments") { self.prepare() }
    }

    func perform(_ writes: [StorageWrite]) {
        queue.add(contentsOf: writes.map { .write($0) })
    }

    func perform(_ job: Job) { queue.add(job) }

    /// Writes everything that was handed over, unless the disk is full. Then the threads end, and the log is closed. Calling it again does nothing.
    func stop() {
        queue.close()
        ended.waitUntilClosed()
        preparingEnded.waitUntilClosed()
    }

    private func run() {
        defer {
            preparing.close()
            log.close()
            ended.close()
        }
        do throws(LogError) {
            while let jobs = queue.takeAll() {
                guard try perform(jobs) else {
                    return onNotice(
                        "the disk is still full, so this server stops without its last log entries. "
                            + "No acknowledged write depends on them")
                }
            }
        } catch {
            onFailure(error.description)
        }
    }

    /// - Returns: false if this server stops while the disk is full. The waiting writes are lost, but nobody was told that they were done.
    private func perform(_ jobs: [Job]) throws(LogError) -> Bool {
        var jobs = jobs
        while !jobs.isEmpty {
            do throws(LogError) {
                try performNow(jobs)
                break
            } catch {
                guard case .diskFull = error else { throw error }
                try performWithoutEntries(&jobs)
                meters.setDiskFull(true)
                onNotice("\(error); writes are refused until there is room")
                inbox.post(.diskFull("\(error): this server takes no writes until there is room; nothing was done"))
                guard try waitForRoom(&jobs) else { return false }
                meters.setDiskFull(false)
                inbox.post(.diskFull(nil))
                onNotice("there is room on the disk again")
            }
        }
        if let preparation = log.preparation() { preparing.add(preparation) }
        return true
    }

    /// Performs all writes together, and then the other jobs.
    private func performNow(_ jobs: [Job]) throws(LogError) {
        let writes = jobs.compactMap(\.write)
        if let last = writes.last {
            let began = MonotonicTime.current
            try log.append(writes)
            meters.synced(nanoseconds: MonotonicTime.current.since(began), writes: writes.count)
            inbox.post(.stored(last.sequence))
        }
        for job in jobs { try finish(job) }
    }

    /// Performs the part of a job that must wait until the writes before it are durable.
    private func finish(_ job: Job) throws(LogError) {
        switch job {
        case .write: break
        case .compact(let index, let then):
            try log.compact(before: index)
            then(log.markedIndex)
        case .endSegment: try log.endSegment()
        case .demandRepair(let reason, let term): try log.demandRepair(reason, term: term)
        case .markRepaired: try log.markRepaired()
        case .probe(let done): done()
        }
    }

    // MARK: - A full disk

    // A full disk stalls this server's log until there is room. The replica is told, and refuses its clients' writes meanwhile. Consensus treats this
    // like any stalled disk: a leader steps down, and the others continue. Local reads are still answered.

    /// Performs the jobs before the first entries, because they need no more room. Votes are the most important of them.
    private func performWithoutEntries(_ jobs: inout [Job]) throws(LogError) {
        let first = jobs.firstIndex { $0.write?.entries.isEmpty == false } ?? jobs.endIndex
        guard first > 0, first < jobs.endIndex else { return }
        do throws(LogError) {
            try performNow(Array(jobs[..<first]))
        } catch {
            // Even the reserved room is used up.
            guard case .diskFull = error else { throw error }
            return
        }
        jobs.removeFirst(first)
    }

    /// - Returns: false if this server is told to stop before there is room.
    private func waitForRoom(_ jobs: inout [Job]) throws(LogError) -> Bool {
        repeat {
            // A full disk does not hang, and has a check of its own.
            for case .probe(let done) in jobs { done() }
            jobs.removeAll { if case .probe = $0 { true } else { false } }
            try makeRoom(&jobs)
            guard let more = queue.takeAll(until: MonotonicTime.current.advanced(byMilliseconds: 200)) else {
                return false
            }
            jobs += more
        } while try !log.checkRoom()
        return true
    }

    /// Makes room by removing segments and older snapshots that a finished snapshot has made superfluous. For that, its mark must be written first,
    /// and may wait behind entries that need that very room.
    private func makeRoom(_ jobs: inout [Job]) throws(LogError) {
        guard jobs.contains(where: { if case .compact = $0 { true } else { false } }) else { return }
        var writes = jobs.compactMap(\.write)
        do throws(LogError) {
            guard try log.markAhead(&writes) else { return }
        } catch {
            guard case .diskFull = error else { throw error }
            return
        }
        var rest: [Job] = []
        for job in jobs {
            switch job {
            case .write: rest.append(.write(writes.removeFirst()))
            case .compact: try finish(job)
            case .endSegment, .demandRepair, .markRepaired, .probe: rest.append(job)
            }
        }
        jobs = rest
    }

    private func prepare() {
        defer { preparingEnded.close() }
        while let jobs = preparing.takeAll() {
            for job in jobs {
                do throws(LogError) {
                    try log.finish(job.run())
                } catch {
                    // The next append that needs the room will meet the full disk, and report it. Other failures make the log unusable there.
                    if case .diskFull = error { continue }
                    onNotice("cannot prepare a log segment: \(error)")
                }
            }
        }
    }
}

extension StorageThread.Job {
    fileprivate var write: StorageWrite? {
        if case .write(let write) = self { write } else { nil }
    }
}

extension MonotonicTime {
    /// This machine's monotonic clock, which does not change when the wall clock is set.
    static var current: MonotonicTime {
        MonotonicTime(nanoseconds: MachineClock.monotonicNanoseconds)
    }
}
