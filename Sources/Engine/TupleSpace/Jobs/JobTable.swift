import ByteCoding

/// A job that a session holds. Unlike the tuple of a take, it stays when the reply is acknowledged.
package struct HeldJob: Equatable, Sendable {
    package var tuple: TupleID
    /// The id of the running tuple; nil for a job that is only set aside.
    package var ticket: TupleID?
    /// The user and the name of its worker. Below `FeatureLevels.deployments`, it is empty if the worker has one place.
    package var worker: [UInt8] = []
    /// Whether the worker gets no other jobs of this queue meanwhile.
    package var isAlone = false

    package init(setAside tuple: TupleID) { self.tuple = tuple }
}

/// The jobs of one priority that a session has failed or put off. They return to their old places, so a few of them could keep it busy for ever.
package struct ReturnedJobs: Equatable, Sendable {
    var queue: String
    var priority: String
    var newest: TupleID
    /// The job that the next take must overtake; nil once it has.
    var last: TupleID?
}

/// What a session has as a place of a worker.
package struct JobSeat: Equatable, Sendable {
    package var job: HeldJob?
    package var returned: ReturnedJobs?

    package init() {}
}

package struct WorkerLoad: Sendable {
    package var jobs = 0
    package var jobsAlone = 0

    package init() {}
}

/// The seats of all sessions. They are not part of `Session`, so that other commands do not pay for them.
struct JobTable: Sendable {
    private var seats: [UInt64: JobSeat] = [:]
    /// The session of each held tuple, and of each ticket.
    private var holders: [TupleID: UInt64] = [:]
    private var workers: [[UInt8]: (tuples: Set<TupleID>, alone: Int)] = [:]

    var sessions: [UInt64] { seats.keys.sorted() }

    func session(holding id: TupleID) -> UInt64? { holders[id] }

    func load(of worker: [UInt8]) -> WorkerLoad {
        var load = WorkerLoad()
        if let found = workers[worker] { (load.jobs, load.jobsAlone) = (found.tuples.count, found.alone) }
        return load
    }

    func jobs(of worker: [UInt8]) -> [HeldJob] {
        (workers[worker]?.tuples ?? []).sorted().compactMap { holders[$0].flatMap { seats[$0]?.job } }
    }

    subscript(session: UInt64) -> JobSeat {
        get { seats[session] ?? JobSeat() }
        set {
            if let old = seats[session]?.job { index(old, for: nil) }
            if let new = newValue.job { index(new, for: session) }
            seats[session] = newValue.job == nil && newValue.returned == nil ? nil : newValue
        }
    }

    /// Takes a tuple from its session, if it has one.
    mutating func letGo(_ tuple: TupleID) {
        if let session = holders[tuple], self[session].job?.tuple == tuple { self[session].job = nil }
    }

    /// - Parameter session: nil removes the job from the indexes.
    private mutating func index(_ job: HeldJob, for session: UInt64?) {
        holders[job.tuple] = session
        if let ticket = job.ticket { holders[ticket] = session }
        guard !job.worker.isEmpty else { return }
        // Removing the entry first spares a copy of its set.
        var (tuples, alone) = workers.removeValue(forKey: job.worker) ?? ([], 0)
        if session == nil { tuples.remove(job.tuple) } else { tuples.insert(job.tuple) }
        if job.isAlone { alone += session == nil ? -1 : 1 }
        if !tuples.isEmpty { workers[job.worker] = (tuples, alone) }
    }
}

// MARK: - Snapshots

extension JobSeat {
    func encode(into writer: inout ByteWriter) {
        writer.write(job?.tuple.rawValue ?? 0)
        if let job {
            writer.write(job.ticket?.rawValue ?? 0)
            writer.writePrefixed(job.worker)
            writer.write(job.isAlone)
        }
        writer.write(returned?.newest.rawValue ?? 0)
        if let returned {
            writer.write(returned.queue)
            writer.write(returned.priority)
            writer.write(returned.last?.rawValue ?? 0)
        }
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        if let tuple = try Self.id(&reader) {
            var held = HeldJob(setAside: tuple)
            held.ticket = try Self.id(&reader)
            held.worker = try reader.readPrefixedArray("worker")
            held.isAlone = try reader.readBool("alone")
            job = held
        }
        if let newest = try Self.id(&reader) {
            returned = ReturnedJobs(
                queue: try reader.readString("queue"), priority: try reader.readString("priority"), newest: newest,
                last: try Self.id(&reader))
        }
    }

    private static func id(_ reader: inout ByteReader) throws(MalformedBytes) -> TupleID? {
        let id = try reader.readUInt64("tuple id")
        return id == 0 ? nil : TupleID(id)
    }
}

extension StateBuild {
    mutating func readSeat(_ reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        let session = try reader.readUInt64("session")
        try Self.requireAscending(session, after: &last.seat, upTo: .max, at: start)
        let seat = try JobSeat(from: &reader)
        var isValid = machine.table.slot(of: session) != nil && seat != JobSeat()
        if let job = seat.job {
            let ids = [job.tuple, job.ticket ?? job.tuple]
            isValid =
                isValid && machine.tuples.isHeld(job.tuple.rawValue) && held.insert(job.tuple.rawValue).inserted
                && ids.allSatisfy { $0.rawValue <= machine.lastTupleID && machine.jobs.session(holding: $0) == nil }
        }
        guard isValid else { throw MalformedBytes("job of a session", at: start) }
        machine.jobs[session] = seat
    }
}
