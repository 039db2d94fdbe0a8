/// All that the rules of jobs can see and do, with the rights of one caller.
///
/// A draft only notes changes, and its reads do not show them. They are made afterwards, all together, unless the rule throws.
package protocol JobDraft: AnyObject {
    /// The cluster's time in ms since 1970.
    var now: UInt64 { get }
    /// A rule that changes must keep its old behaviour below the level of the change.
    var featureLevel: UInt32 { get }
    var mutations: TupleMutations { get }
    /// The caller's name.
    var user: [UInt8] { get }
    /// Whether the caller may send `repair`.
    var mayRepair: Bool { get }
    /// What the command's session has.
    var seat: JobSeat { get }

    // MARK: Reading

    /// The visible matches that the caller may read, and with `toTake` also take.
    func find(_ template: [TemplateField], in space: String, _ page: Page, toTake: Bool) throws(Failure) -> [TupleID]
    /// The fields of a tuple that another function has found.
    func fields(of id: TupleID) throws(Failure) -> [Value]
    /// Nil if the space has no such tuple, or the caller may not read it.
    func place(of id: TupleID, in space: String) throws(Failure) -> JobPlace?
    /// Needs no rights.
    func exists(_ id: TupleID, in space: String) -> Bool
    /// The tuples that reservations hide, ascending. The caller may not be allowed to read them.
    func delayed(in space: String, after id: TupleID, limit: Int) throws(Failure) -> [TupleID]
    /// The tuples of three fields that sessions hold, or that are among the next `JobLimits.examined` to appear.
    func hiddenTicks(in space: String) throws(Failure) -> [TupleID]
    /// The visible and delayed ticks of a schedule, or if there is none, those that sessions hold. A delayed tick whose lease has ended will
    /// never appear, and is left out. Needs no rights.
    func ticks(of schedule: TupleID, in space: String) throws(Failure) -> [TupleID]
    func counts(of space: String) throws(Failure) -> SpaceCounts
    /// When a tuple was written, in ms since 1970.
    func time(of id: TupleID) -> UInt64
    /// The held job with this tuple or ticket, and whether the caller may use its session.
    func holder(of id: TupleID) -> (job: HeldJob, isCallers: Bool)?
    func load(of worker: [UInt8]) -> WorkerLoad
    /// The worker's running jobs in all queues, ascending by their tuples.
    func jobs(of worker: [UInt8]) throws(Failure) -> [(job: HeldJob, space: String)]
    /// Whether the session holds the tuple by a take or a transaction that it has not acknowledged.
    func isHeldByTake(_ id: TupleID) -> Bool

    // MARK: Changing

    /// - Parameter lease: milliseconds; nil for none.
    func write(_ fields: [Value], to space: String, lease: UInt64?, until: Transaction.Appearance?) throws(Failure)
        -> TupleID
    func replace(_ id: TupleID, in space: String, with fields: [Value]) throws(Failure)
    /// Removes a tuple that is visible, delayed or a `HeldJob`. A second call does nothing.
    /// - Parameter makesRoom: whether the draft's writes may use its memory.
    func remove(_ id: TupleID, from space: String, makesRoom: Bool) throws(Failure)
    /// Gives the session a job that is visible, or that it holds already.
    func hold(_ job: HeldJob)
    /// Lets a visible tuple or a `HeldJob` be visible after so many milliseconds.
    func putBack(_ id: TupleID, after delay: UInt64)
    func remember(_ returned: ReturnedJobs)
    /// Adds a program's steps. They find no tuple that the draft removes.
    func run(_ steps: [Transaction.Step]) throws(Failure)

    /// The memory that the changes may use; `usual` at first.
    var room: JobRoom { get set }
    /// Why the changes so far do not fit into the `room`; nil if they do.
    var shortage: Failure? { get }
    /// Forgets all changes.
    func discard()
}

package enum JobPlace: Equatable, Sendable {
    case visible
    /// Only admins and the user who has delayed a tuple may remove it.
    case delayed(milliseconds: UInt64, mayRemove: Bool)
    case held
}

package enum JobRoom: Sendable {
    /// The limit of all writes.
    case usual
    /// An eighth more, for the records of work that has been done.
    case reserve
    /// For the few bytes without which a full queue could not be drained. Only a flood meets a limit.
    case essential
}
