import ByteCoding

// All servers keep the same tuples in memory, apart from those that may move to disk. So the total size of the tables has a limit, which the leader
// derives from the memory of the smallest server. No user may have more of it than remains free for all others.
// The last part is reserved for servers and operators.

/// How much memory the tuplespace takes, by its own estimate, in bytes.
public struct MemoryReport: Equatable, Sendable {
    /// The limit; 0 if there is none.
    public var limit: UInt64
    public var total: UInt64
    /// How much each requested user has, in the order of the request.
    public var users: [UInt64]

    public init(limit: UInt64, total: UInt64, users: [UInt64]) {
        self.limit = limit
        self.total = total
        self.users = users
    }

    /// How much all users may take together, without the part that is reserved for servers and operators.
    public var shared: UInt64 { limit - limit / Limits.memoryKept }

    /// Why a user can write nothing more; nil if they can.
    /// - Parameter user: an index into `users`.
    public func refusal(to user: Int) -> Failure? {
        guard limit > 0 else { return nil }
        if total >= shared { return .memoryFull(Int(clamping: shared)) }
        return users[user] < shared - total ? nil : .memoryShare(Int(clamping: users[user]), of: Int(clamping: shared))
    }
}

extension StateMachine {
    /// Bytes that tuples, idempotency keys and last wills take, with their places in the indexes.
    public var memoryUse: Int {
        tuples.memory.total + (diskLimit > 0 ? 0 : tuples.diskUse.total) + keys.memory.total + lastWills.byteCount
    }

    private func memoryUse(of owner: UInt64) -> Int {
        tuples.memory[owner] + (diskLimit > 0 ? 0 : tuples.diskUse[owner]) + keys.memory[owner]
            + lastWills.shares[owner]
    }

    /// Why a caller may not store so much more; nil if they may. Changes that need no more memory are always allowed.
    /// - Parameter growth: bytes by `MemoryCost`.
    func refusalToKeep(_ growth: Int, for caller: Caller) -> Failure? {
        guard memoryLimit > 0, growth > 0 else { return nil }
        let caller = caller.charged
        let kept = Int(clamping: memoryLimit / Limits.memoryKept)
        let shared = Int(clamping: memoryLimit) - kept
        let own = memoryUse(of: CallerCounts.owner(caller.name))
        guard
            let failure = refusal(
                for: caller, wanting: growth, having: own, of: memoryUse, limit: shared, kept: kept, .memoryFull(shared)
            )
        else { return nil }
        return memoryUse + growth > shared ? failure : .memoryShare(own, of: shared)
    }

    /// Why a verb of a queue may not store so much more; nil if it may. See docs/decisions/jobs.md.
    func refusalToKeep(_ growth: Footprint, in room: JobRoom, for caller: Caller) -> Failure? {
        guard let failure = refusalToKeep(growth, for: caller) else { return nil }
        let caller = caller.charged
        let eighth = min(Int(clamping: memoryLimit), .max / 2) / 8
        let (own, total) = (memoryUse(of: CallerCounts.owner(caller.name)), memoryUse)
        switch room {
        case .usual: return failure
        case .reserve:
            return refusal(
                for: caller, wanting: growth.memory, having: own, of: total, limit: 9 * eighth, kept: 0, .jobsFillMemory
            )
        case .essential:
            guard rights.hasPolicies, !caller.looksAfterTheCluster else { return nil }
            // No user gets this far by other writes. The spare bytes are for limits so small that a few running tuples matter.
            let spare = 64 << 10 - growth.memory
            return own <= 5 * eighth + spare && total <= 10 * eighth + spare ? nil : .jobsFillMemory
        }
    }

    /// Why a caller may not wait; nil if they may. Waiting takes and transactions have a memory limit of their own, so that workers can wait for jobs
    /// even if tuples fill their own limit.
    func refusalToWait(_ bytes: Int, for caller: Caller) -> Failure? {
        guard memoryLimit > 0 else { return nil }
        let limit = Int(clamping: memoryLimit / Limits.memoryForCommands)
        return refusal(
            for: caller, wanting: bytes, having: waiters.memory[CallerCounts.owner(caller.name)],
            of: waiters.memory.total, limit: limit, kept: limit / 8, .waitersTooLarge(limit))
    }

    /// Whether an operation under an idempotency key may leave more tuples in memory than before, because the key keeps its reply. A reserved
    /// tuple is then there twice, and a post has counted against the disk so far.
    func replyAddsMemory(_ operation: OperationView) -> Bool {
        switch operation {
        case .reserve: true
        case .take(let take): mayHavePosts(take.space)
        case .takeByID(let space, _): mayHavePosts(space)
        case .takeAll(let takeAll): mayHavePosts(takeAll.space)
        // `growth` counts the reply.
        case .statement: false
        // Their replies have no tuples.
        case .write, .replace, .renew, .reservation, .rare, .cancel, .release, .keyed, .openSession, .endSession,
            .expireSessions, .acknowledge, .job:
            false
        }
    }

    /// Why an idempotency key may not keep such a reply; nil if it may. Replies may exceed the limit by a part, so that workers can empty a queue
    /// that fills the memory.
    func refusalToKeepReply(for caller: Caller) -> Failure? {
        guard memoryLimit > 0, featureLevel >= FeatureLevels.keptReplies else { return nil }
        let caller = caller.charged
        let limit = min(Int(clamping: memoryLimit), .max / 2)
        let extra = limit / Int(Limits.memoryForCommands)
        return refusal(
            for: caller, having: memoryUse(of: CallerCounts.owner(caller.name)), of: memoryUse, limit: limit + extra,
            kept: extra, .repliesTooLarge)
    }

    /// Whether the user of a session has so many unacknowledged replies, in all their sessions, that they must acknowledge some before they get more.
    func keepsMoreThanOthers(_ session: Session) -> Bool {
        guard memoryLimit > 0 else { return false }
        let left = Int(clamping: memoryLimit / Limits.memoryForCommands) - table.memory.total
        guard rights.hasPolicies else { return left < 0 && session.memory > 0 }
        // A server's own session has no owner, and so no share.
        let owner = session.caller.withUnsafeBytes(CallerCounts.owner)
        return owner != 0 && table.memory[owner] > left
    }

    // MARK: - Owners of memory

    /// The user whose share of the memory a tuple takes: its writer. If a server writes the tuple for a user, it counts for the user whom the tuple
    /// names, provided that the space's policy says in which field, and otherwise for the payer.
    /// - Parameter payer: `CallerCounts.owner` of the user for whom a server works.
    /// - Returns: 0 if the tuple counts for no user.
    func owner(
        of tuple: UnsafeRawBufferPointer, in space: UInt16, writtenBy caller: UnsafeRawBufferPointer, payer: UInt64 = 0
    ) -> UInt64 {
        guard featureLevel >= FeatureLevels.memory, rights.hasPolicies else { return 0 }
        guard !caller.isEmpty else { return payer }
        guard caller.elementsEqual(Credential.serverName.utf8) else { return CallerCounts.key(caller) }
        guard let name = rights.policy(of: space)?.owner(of: tuple) else { return payer }
        return payer != 0 && name.elementsEqual(caller) ? payer : CallerCounts.owner(name)
    }

    /// How many bytes a transaction adds. The tuples that it takes make room for those that it writes.
    /// - Parameter keepsReply: true under an idempotency key, which keeps the found tuples for an hour.
    func growth(_ plan: TransactionPlan, keepsReply: Bool) -> Footprint {
        plan.steps.reduce(Footprint()) { sum, step in
            switch step {
            case .nothing, .hold: sum
            case .read(let id): keepsReply ? sum + Footprint(memory: tuples.with(id) { $1.count } ?? 0) : sum
            case .take(let id):
                keepsReply ? sum + Footprint(memory: footprint(ofTuple: id).disk) : sum - footprint(ofTuple: id)
            case .write(_, let space, let tuple, let lease, let delay, _):
                lease == 0 ? sum : sum + footprint(of: tuple, in: space, hasLease: lease != nil, isHidden: delay > 0)
            case .replace(let id, let tuple):
                sum + tuple.withUnsafeBytes { footprint(ofTuple: id, as: $0) } - footprint(ofTuple: id)
            }
        }
    }

    private func footprint(of tuple: [UInt8], in space: String, hasLease: Bool, isHidden: Bool) -> Footprint {
        var name = space
        let visible = name.withUTF8 { name in
            tuple.withUnsafeBytes { footprint(of: $0, in: UnsafeRawBufferPointer(name), hasLease: hasLease) }
        }
        // A hidden tuple needs memory now, and nobody can refuse it when it appears.
        return isHidden ? visible + Footprint(memory: visible.disk) : visible
    }

    // MARK: - Operators

    /// - Parameter users: the names of the users.
    func memory(of users: [String], for caller: Caller) -> Reply {
        let mayAsk = users.allSatisfy { caller.name.elementsEqual($0.utf8) }
        guard mayAsk || caller.looksAfterTheCluster || !rights.hasPolicies else { return .failed(.notAdmin) }
        guard users.count <= Limits.pageTuples else { return .failed(.pageLimit(users.count)) }
        return .memory(
            MemoryReport(
                limit: memoryLimit, total: UInt64(memoryUse),
                users: users.map { UInt64(memoryUse(of: CallerCounts.key(Array($0.utf8)))) }))
    }

    /// Removes the tuples that a user wrote to spaces without a policy of their own, oldest first, at most `Limits.clearedTuples` at once. This
    /// includes reserved tuples. Otherwise users could hide tuples from operators by reserving them.
    mutating func clear(_ user: String, _ command: CommandView) -> Outcome {
        guard command.who.isAdmin else { return .failed(.notAdmin) }
        let found = tuplesToClear(of: user)
        for (id, reservation) in found {
            if let reservation { reservations.remove(reservation) }
            _ = takeOut(id, caller: command.caller)
        }
        var reply = ByteWriter()
        Reply.count(UInt64(found.count)).encode(into: &reply)
        return .encoded(reply.bytes)
    }

    func tuplesToClear(of user: String) -> [(id: UInt64, reservation: UInt64?)] {
        let owner = CallerCounts.key(Array(user.utf8))
        var found: [(id: UInt64, reservation: UInt64?)] = []
        // Swift would copy a captured machine for each tuple.
        let (policies, reservations) = (rights.policies, reservations)
        func examine(_ record: SlabStore.Record) -> Bool {
            guard record.owner == owner, policies[record.label] == nil else { return true }
            let reservation = record.isHeld ? reservations.id(ofTuple: record.id, in: record.label) : nil
            if !record.isHeld || reservation != nil { found.append((record.id, reservation)) }
            return found.count < Limits.clearedTuples
        }
        // The microblog's spaces have policies, so this hardly ever reads the tuple file.
        let mayBeInFile =
            tuples.diskUse[owner] > 0 && tuples.disk.counts.keys.contains { rights.policies[$0.space] == nil }
        if mayBeInFile { tuples.forEachRecord(examine) } else { tuples.records.forEach(examine) }
        return found
    }
}

extension Policy {
    /// The user whom a tuple names as its owner; nil if the policy or the tuple has no such field.
    func owner(of tuple: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        guard let number = ownersField, let field = EncodedTuple.field(number, of: tuple) else { return nil }
        var scan = ByteScan(field)
        return scan.byte() == ValueTag.string ? scan.prefixed() : nil
    }

    /// The number of the field that names the tuple's owner.
    private var ownersField: Int? {
        for rule in [take, read, write] {
            for condition in rule.clauses.joined() {
                if case .fieldIsCaller(let number) = condition { return number }
            }
        }
        return nil
    }
}

extension Failure {
    static func memoryFull(_ limit: Int) -> Failure {
        Failure(
            .limitReached,
            "All tuples together may take \(limit >> 20) MiB of memory, by the smallest server, and this would exceed it. Delete some, or ask an "
                + "operator for more memory.")
    }

    static func memoryShare(_ bytes: Int, of limit: Int) -> Failure {
        Failure(
            .limitReached,
            "Your tuples take \(bytes >> 20) MiB of memory, and no user may have more than what remains free of the \(limit >> 20) MiB. Delete some."
        )
    }

    package static let jobsFillMemory = Failure(
        .limitReached,
        "The memory for tuples is full, including the reserve for jobs. Delete some, for example with `starling queue clear QUEUE --results`."
    )

    static let repliesTooLarge = Failure(
        .limitReached,
        "An idempotency key keeps the tuples of its response for an hour, and there is no memory left for them. Try again later, or without a key."
    )

    static func waitersTooLarge(_ limit: Int) -> Failure {
        Failure(
            .tooManyWaiters,
            "All requests that wait for tuples may take \(limit >> 20) MiB of memory, and this would exceed it.")
    }
}
