// Tuples that may move to the tuple file count against the disk, wherever they are. That limit comes from the smallest disk, and has the same shares
// as the memory's. Until the leader sets it, they count against the memory.

/// What tuples count for, in bytes by `MemoryCost`.
struct Footprint {
    var memory = 0
    var disk = 0

    static func + (a: Self, b: Self) -> Self { Self(memory: a.memory + b.memory, disk: a.disk + b.disk) }
    static func - (a: Self, b: Self) -> Self { Self(memory: a.memory - b.memory, disk: a.disk - b.disk) }
}

extension StateMachine {
    /// The bytes that count against `diskLimit`; 0 while there is none.
    public var diskUse: Int { diskLimit > 0 ? tuples.diskUse.total : 0 }

    /// Whether tuples of a space may count against the disk.
    func mayHavePosts(_ space: UnsafeRawBufferPointer) -> Bool { diskLimit > 0 && tuples.spaces.rule.concerns(space) }

    func footprint(of tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, hasLease: Bool) -> Footprint {
        let cost = MemoryCost.of(tuple: tuple)
        let isForDisk = diskLimit > 0 && !hasLease && tuples.spaces.rule.includes(tuple, in: space)
        return isForDisk ? Footprint(disk: cost) : Footprint(memory: cost)
    }

    /// - Parameter replacement: the tuple that will take its place; nil for the tuple itself.
    func footprint(ofTuple id: UInt64, as replacement: UnsafeRawBufferPointer? = nil) -> Footprint {
        let isPinned = diskLimit > 0 && (tuples.leaseEnd(of: id) != nil || tuples.isHeld(id))
        return tuples.with(id) { footprint(of: replacement ?? $1, in: $0, hasLease: isPinned) } ?? Footprint()
    }

    /// Why a caller may not change the lease of a tuple; nil if they may. A tuple with a lease stays in memory, so it changes its limit.
    func refusalToRenew(_ renewal: OperationView.Renewal, for caller: Caller) -> Failure? {
        guard renewal.lease != 0, mayHavePosts(renewal.space),
            let after = tuples.with(renewal.id, { footprint(of: $1, in: $0, hasLease: renewal.lease != nil) })
        else { return nil }
        return refusalToKeep(after - footprint(ofTuple: renewal.id), for: caller)
    }

    /// Why a caller may not reserve another tuple of a space; nil if they may. A reserved tuple stays in memory, and no other limit bounds them.
    func refusalToReserve(in space: UnsafeRawBufferPointer, _ caller: Caller) -> Failure? {
        if let failure = refusalToReserve(caller) { return failure }
        return mayHavePosts(space) ? refusalToKeep(1, for: caller) : nil
    }

    /// Whether an operation may add a tuple that can move to the file.
    package func mayAddToDisk(_ operation: UnsafeRawBufferPointer) -> Bool {
        guard mayConcernDisk(operation), let view = OperationView(operation) else { return false }
        return mayAddToDisk(view)
    }

    private func mayAddToDisk(_ operation: OperationView) -> Bool {
        let rule = tuples.spaces.rule
        func mayAdd(_ step: Transaction.Step) -> Bool {
            guard case .write(let space, let tuple, _) = step else { return false }
            return rule.mayInclude(tuple, in: space)
        }
        switch operation {
        case .write(let write): return rule.includes(write.tuple, in: write.space)
        case .keyed(let keyed): return OperationView(keyed.operation).map { $0.isKeyable && mayAddToDisk($0) } ?? false
        case .statement(let transaction, _): return transaction.alternatives.flatMap(\.steps).contains(where: mayAdd)
        case .job(let request): return request.steps?.contains(where: mayAdd) ?? false
        default: return false
        }
    }

    /// Why a caller may not store so much more; nil if they may.
    func refusalToKeep(_ growth: Footprint, for caller: Caller) -> Failure? {
        if let failure = refusalToKeep(growth.memory, for: caller) { return failure }
        guard growth.disk > 0 else { return nil }
        let caller = caller.charged
        let kept = Int(clamping: effectiveDiskLimit / Limits.memoryKept)
        let shared = Int(clamping: effectiveDiskLimit) - kept
        let own = tuples.diskUse[CallerCounts.owner(caller.name)]
        let used = diskUse - (mutations.contains(.evictedTuplesAreFree) ? tuples.disk.bytes : 0)
        guard
            let failure = refusal(
                for: caller, wanting: growth.disk, having: own, of: used, limit: shared, kept: kept, .postsFull(shared))
        else { return nil }
        return used + growth.disk > shared ? failure : .postsShare(own, of: shared)
    }

    /// Never less than the memory's limit, so that everything still fits that did before there was a limit for the disk.
    package var effectiveDiskLimit: UInt64 { diskLimit > 0 ? max(diskLimit, memoryLimit) : 0 }

    /// The report for the limit that posts count against.
    func disk(of users: [String], for caller: Caller) -> Reply {
        let reply = memory(of: users, for: caller)
        guard diskLimit > 0, case .memory = reply else { return reply }
        let shares = users.map { UInt64(tuples.diskUse[CallerCounts.key(Array($0.utf8))]) }
        return .memory(MemoryReport(limit: effectiveDiskLimit, total: UInt64(diskUse), users: shares))
    }
}

extension Failure {
    static func postsFull(_ limit: Int) -> Failure {
        Failure(
            .limitReached,
            "All posts together may take \(limit >> 20) MiB, by the smallest server, and this would exceed it. Delete some, or ask an "
                + "operator for more room.")
    }

    static func postsShare(_ bytes: Int, of limit: Int) -> Failure {
        Failure(
            .limitReached,
            "Your posts take \(bytes >> 20) MiB, and no user may have more than what remains free of the \(limit >> 20) MiB. Delete some."
        )
    }
}
