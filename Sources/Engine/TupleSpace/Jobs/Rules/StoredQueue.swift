/// Finds the tuples of one queue. docs/programming/queues.md lists them. Workers of earlier releases read and write the same ones.
final class StoredQueue {
    static let jobsSuffix = " jobs"
    static let controlSuffix = " control"
    static let plainJob: [TemplateField] = [.word("job"), .type(.string)]
    static let jobWithOptions = plainJob + [.type(.string), .type(.map)]
    static let tick: [TemplateField] = [.word("tick"), .type(.int), .type(.int)]
    static let paused: [TemplateField] = [.word("paused")]
    static let failedJob: [TemplateField] = [.type(.string), .type(.string), .type(.string)]

    let name: String
    let draft: any JobDraft
    let jobs: String
    let running: String
    let control: String
    var results: String { name + " results" }
    var errors: String { name + " errors" }
    var failed: String { name + " failed" }

    init(_ name: String, _ draft: any JobDraft) {
        self.name = name
        self.draft = draft
        (jobs, running, control) = (name + Self.jobsSuffix, name + " running", name + Self.controlSuffix)
    }

    convenience init(ofJobs space: String, _ draft: any JobDraft) {
        self.init(String(decoding: space.utf8.dropLast(Self.jobsSuffix.utf8.count), as: UTF8.self), draft)
    }

    var isPaused: Bool { get throws(Failure) { try draft.first(Self.paused, in: control) != nil } }

    /// Reads a tuple that was found among the jobs; nil if it is no job.
    func job(_ tuple: TupleID) throws(Failure) -> StoredJob? { StoredJob(tuple, try draft.fields(of: tuple)) }

    /// Whether a worker has begun the job of a tuple in this place. Workers of earlier releases hold jobs by plain takes.
    func isRunning(_ tuple: TupleID, at place: JobPlace) -> Bool {
        place == .held && draft.holder(of: tuple).map { $0.job.ticket != nil } ?? true
    }

    /// The tuple of the job that a ticket can still end; nil if it is lost.
    ///
    /// A ticket is the id of a running tuple. That tuple outlives the worker's session, until the next take counts a death.
    func tuple(ofTicket ticket: TupleID) throws(Failure) -> TupleID? {
        if let (job, isCallers) = draft.holder(of: ticket), job.ticket == ticket {
            guard try draft.place(of: job.tuple, in: jobs) != nil else { return nil }
            guard isCallers else { throw .notYours }
            return job.tuple
        }
        guard try draft.place(of: ticket, in: running) == .visible,
            let tuple = try draft.fields(of: ticket).first?.asID,
            try draft.place(of: tuple, in: jobs) == .visible, try runningTuple(of: tuple) == ticket
        else { return nil }
        // Whoever may write running tuples could otherwise delay jobs that they may not take.
        let anything = [TemplateField](repeating: .any, count: try draft.fields(of: tuple).count)
        return try draft.find(anything, in: jobs, Page(only: tuple), toTake: true).first
    }

    // MARK: - The tuples that belong to a job

    func runningTuple(of tuple: TupleID) throws(Failure) -> TupleID? {
        try draft.first([.number(of: tuple), .any, .any, .any], in: running)
    }

    func deathsTuple(of tuple: TupleID) throws(Failure) -> TupleID? {
        try draft.first([.word("deaths"), .number(of: tuple), .type(.int)], in: control)
    }

    func cancelMark(of tuple: TupleID) throws(Failure) -> TupleID? {
        try draft.first([.word("cancel"), .number(of: tuple)], in: control)
    }

    func failedTuple(of tuple: TupleID) throws(Failure) -> TupleID? {
        try draft.first([.literal(.decimal(tuple)), .type(.string), .type(.string)], in: failed)
    }

    func optionsTuple(of tuple: TupleID) throws(Failure) -> TupleID? {
        try draft.first([.word("options"), .number(of: tuple), .type(.string), .type(.map), .any], in: control)
    }

    func resultTuple(under id: Value) throws(Failure) -> TupleID? {
        try draft.first([.literal(id), .type(.string)], in: results)
    }

    /// A take may have written the running tuple beyond the memory's limit, so its removal makes no room for others.
    func removeRunningTuple(of tuple: TupleID) throws(Failure) {
        if let id = try runningTuple(of: tuple) { try draft.remove(id, from: running, makesRoom: false) }
    }

    /// Removes a job, if it exists, and the tuples that exist only as long as it does.
    func remove(_ tuple: TupleID) throws(Failure) {
        try draft.remove(tuple, from: jobs)
        try removeRunningTuple(of: tuple)
        try draft.remove(draft.first([.word("unique"), .any, .number(of: tuple)], in: control), from: control)
        try draft.remove(deathsTuple(of: tuple), from: control)
        try draft.remove(cancelMark(of: tuple), from: control)
    }

    // MARK: - A retried job keeps its id, but gets a new tuple

    func link(of job: TupleID) throws(Failure) -> TupleID? {
        try draft.first([.word("retried"), .number(of: job), .type(.int)], in: control)
    }

    func tuple(ofJob id: TupleID) throws(Failure) -> TupleID {
        guard let link = try link(of: id) else { return id }
        return try draft.fields(of: link)[2].asID ?? id
    }

    func jobID(of tuple: TupleID) throws(Failure) -> TupleID {
        guard let link = try draft.first([.word("retried"), .type(.int), .number(of: tuple)], in: control) else {
            return tuple
        }
        return try draft.fields(of: link)[1].asID ?? tuple
    }
}

extension TemplateField {
    static func word(_ text: String) -> TemplateField { .literal(.string(text)) }
    static func number(of id: TupleID) -> TemplateField { .literal(.number(of: id)) }
}

extension JobDraft {
    func first(_ template: [TemplateField], in space: String) throws(Failure) -> TupleID? {
        try find(template, in: space, Page(limit: 1), toTake: false).first
    }

    /// As many matches as one command examines, oldest first.
    func page(_ template: [TemplateField], in space: String, after id: TupleID? = nil, toTake: Bool = false)
        throws(Failure) -> [TupleID]
    {
        try find(template, in: space, Page(limit: JobLimits.examined, after: id), toTake: toTake)
    }

    @discardableResult
    func write(_ fields: [Value], to space: String, lease: UInt64? = nil) throws(Failure) -> TupleID {
        try write(fields, to: space, lease: lease, until: nil)
    }

    func remove(_ id: TupleID?, from space: String) throws(Failure) {
        if let id { try remove(id, from: space, makesRoom: true) }
    }
}

/// A part of the rules.
protocol JobRule {
    var queue: StoredQueue { get }
}

extension JobRule {
    var draft: any JobDraft { queue.draft }

    /// Uses a space that the verb can do without, such as one of another queue.
    /// - Returns: nil if the caller may not use the space, or if it cannot exist.
    @discardableResult
    func ifAllowed<Result>(_ body: () throws(Failure) -> Result?) throws(Failure) -> Result? {
        do {
            return try body()
        } catch {
            guard [.notAllowed, .invalidSpace, .tooManySpaces].contains(error.code) else { throw error }
            return nil
        }
    }
}

extension [Value] {
    /// The size of a tuple with these fields.
    var tupleBytes: Int { reduce(1) { $0 + $1.encodedByteCount } }
}
