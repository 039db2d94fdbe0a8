import ByteCoding

/// The feature levels of a cluster. Once it has agreed on a level, all its servers support it, and a server that does not can no longer join.
public enum FeatureLevels {
    /// The level of the first release, which every version supports.
    public static let released: UInt32 = 5

    /// Quotas in the cluster's tables for each caller, and policies that ignore case.
    public static let shares: UInt32 = 6

    /// Servers store blobs, and exchange them.
    public static let blobs = shares

    /// The memory for tuples has a limit, and each tuple counts against its owner's share.
    public static let memory: UInt32 = 7

    /// Admins can prevent held tuples from returning to a space.
    public static let dropsHeld: UInt32 = 7

    /// Servers compare their clocks, and the cluster's time may go back: see `ClockCorrections`.
    public static let clocks: UInt32 = 7

    /// Transactions can hold the tuple that their guard finds, write tuples that appear later, and add numbers. Released tuples can return later.
    public static let queues: UInt32 = 8

    /// Only memory limits the number of reserved and delayed tuples, and a tuple can be delayed until a time that is years ahead.
    public static let manyReservations: UInt32 = 9

    /// Events, logs and snapshots forget removed tuples within a week: see `PurgeSchedule`.
    public static let purges: UInt32 = 9

    /// Servers report slow disks to each other, and test their links for a leader whose link is slow.
    public static let slowMachines: UInt32 = 10

    /// Only operators may change the policies of the servers' own spaces, and give out tokens in a cluster that has such spaces.
    public static let serversSpaces: UInt32 = 10

    /// A tuple that is written for a time of day appears by the cluster's clock, also after an outage.
    public static let timesOfDay: UInt32 = 10

    /// Posts and the facts about them may move to a tuple file, and count against the disk: see `DiskRule`.
    public static let disk: UInt32 = 10

    /// The memory limits the tuples that idempotency keys keep in the replies of reservations and of taken posts.
    public static let keptReplies: UInt32 = 10

    /// A server that has lost its state, but not its log, can ask its peers for a snapshot.
    public static let stateRepair: UInt32 = 11

    /// A server can charge its writes to the user for whom it works.
    public static let payers: UInt32 = 11

    /// Admins can remove the hidden tuples of a user.
    public static let dropsHidden: UInt32 = 11

    /// Each command has a `WorkBudget`, and each caller a share of the work.
    public static let workBudget: UInt32 = 11

    /// Members' records have limits: see `RecordRule`.
    public static let recordLimits: UInt32 = 11

    /// The state machine has the rules of jobs: see `JobRules`.
    public static let jobs: UInt32 = 11

    /// A refusal that invites another try leaves the takes that its command acknowledges: see `Acknowledgements`.
    public static let harmlessRefusals: UInt32 = 12

    /// Commands pay for the work that they did, and not for their worst case. The writes that they carry count against no share.
    public static let countedWork: UInt32 = 12

    /// A worker can say that it stops, and a suspect keeps only its own queue's worker from other jobs.
    public static let deployments: UInt32 = 12

    /// All steps of a chain answer to the id that `add` returned.
    public static let chainIDs: UInt32 = 12

    /// A schedule's next run is restored if it is lost, and follows the rules of its time zone.
    public static let scheduleRepair: UInt32 = 12

    /// A status also says how well its sender is placed to lead, the lease time, and what is wrong with the sender.
    public static let standings: UInt32 = 13

    /// A server's transaction can end tokens: see `TokenRevocation`.
    public static let revocations: UInt32 = 14

    /// The highest level that any feature needs, including those of the microblog.
    public static let highest: UInt32 = 14

    /// - Parameter command: a command with its header, as it is sent to the leader. It may be malformed.
    /// - Returns: 0 for commands that the first release supports. A new cluster takes these, too, even if it begins at level 1.
    public static func needed(byCommand command: UnsafeRawBufferPointer) -> UInt32 {
        let command = CommandView(command)
        guard !command.isMalformed else { return 0 }
        return max(Credential.payer(in: command.credential) == nil ? 0 : payers, needed(byOperation: command.operation))
    }

    /// Whether a leader of the first release takes a command while the cluster is still at level 1, that is, until all servers have reported.
    public static func isTakenAtFirst(_ command: UnsafeRawBufferPointer) -> Bool {
        let command = CommandView(command)
        guard !command.isMarked else { return false }
        return Operation(encoded: command.operation).map(isTakenAtFirst) ?? true
    }

    private static func isTakenAtFirst(_ operation: Operation) -> Bool {
        switch operation {
        case .openSession, .endSession, .write, .cancel, .release, .acknowledge: true
        case .take(_, let template, _, _):
            !template.fields.contains { if case .regex = $0 { true } else { false } }
        case .keyed(_, _, let operation): isTakenAtFirst(operation)
        default: false
        }
    }

    /// The highest level that an encoded operation, or a part of it, declares. The operation may be malformed.
    static func needed(byOperation operation: UnsafeRawBufferPointer) -> UInt32 {
        var scan = ByteScan(operation)
        if scan.skips(OperationCode.keyed) { _ = (scan.prefixed(), scan.prefixed()) }
        let inner = scan.rest
        guard let code = OperationCode(rawValue: scan.byte()), !scan.failed else { return 0 }
        if code == .job, let verb = JobVerb(rawValue: String(decoding: scan.prefixed(), as: UTF8.self)) {
            return verb.level
        }
        if code == .setPolicy, case .setPolicy(_, let policy?)? = Operation(encoded: inner) {
            return policy.neededLevel
        }
        return code.level
    }
}
