/// Enforces the `RecordRule`s at the moment when a tuple is stored. Only then are its variables known, and the records of all earlier commands.
///
/// The rules hold in spaces that belong to the servers, for members and for servers that work for them. Other writes of servers are exempt, because a
/// restore must bring back what earlier releases have allowed.
extension StateMachine {
    private struct Written {
        let space: [UInt8]
        let tuple: [UInt8]
    }

    private var limitsRecords: Bool { rights.hasPolicies && featureLevel >= FeatureLevels.recordLimits }

    @inline(__always)
    func limitsRecords(in space: UnsafeRawBufferPointer) -> Bool { limitsRecords && RecordRule.concerns(space) }

    /// Why a caller may not store one tuple; nil if they may. The caller pays for the check.
    @inline(__always)
    mutating func checkRecord(
        _ tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, replacing old: UInt64? = nil,
        for caller: Caller
    ) -> Failure? {
        guard limitsRecords(in: space) else { return nil }
        var allowance = work.allowance(for: .init(caller))
        let failure = refusal(ofRecord: tuple, in: space, replacing: old, for: caller, &allowance)
        work.charge(allowance, to: .init(caller))
        return failure
    }

    func refusal(
        ofRecord tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, replacing old: UInt64?,
        for caller: Caller,
        _ allowance: inout WorkAllowance
    ) -> Failure? {
        guard limitsRecords(in: space) else { return nil }
        let written = Written(space: Array(space), tuple: Array(tuple))
        return refusal(of: [written], removing: old.map { [$0] } ?? [], newIDs: [], for: caller, &allowance)
    }

    /// Why a caller may not store the tuples of a plan; nil if they may.
    func refusal(ofRecordsIn plan: TransactionPlan, for caller: Caller, _ allowance: inout WorkAllowance) -> Failure? {
        guard limitsRecords, !caller.isUnpaidServer else { return nil }
        var (written, removed, newIDs) = ([Written](), Set<UInt64>(), [UInt64]())
        for step in plan.steps {
            switch step {
            // A held tuple can return.
            case .nothing, .read, .hold: continue
            case .take(let id): removed.insert(id)
            case .write(let id, let space, let tuple, _, _, _):
                newIDs.append(id)
                if RecordRule.concerns(space.utf8) { written.append(Written(space: Array(space.utf8), tuple: tuple)) }
            case .replace(let id, let tuple):
                guard let space = tuples.with(id, { space, _ in Array(space) }), RecordRule.concerns(space) else {
                    continue
                }
                removed.insert(id)
                written.append(Written(space: space, tuple: tuple))
            }
        }
        return refusal(of: written, removing: removed, newIDs: newIDs, for: caller, &allowance)
    }

    /// Somebody who is over a limit may still replace and remove records.
    /// - Parameter newIDs: the ids of all written tuples. A new post has no stored records, so posting needs no search.
    private func refusal(
        of written: [Written], removing removed: Set<UInt64>, newIDs: [UInt64], for caller: Caller,
        _ allowance: inout WorkAllowance
    ) -> Failure? {
        guard !written.isEmpty, !caller.isUnpaidServer else { return nil }
        var (groups, growth) = ([(group: RecordGroup, sample: Written)](), [RecordGroup: Int]())
        for record in written {
            guard let group = record.tuple.withUnsafeBytes(RecordGroup.init),
                caller.payer.isEmpty || CallerCounts.key(caller.payer) == group.owner,
                record.space.withUnsafeBytes({ isServersOwn($0) })
            else { continue }
            if group.rule.count == .serversOnly, caller.payer.isEmpty { return .tooMany(group.rule) }
            if record.tuple.count > group.rule.bytes { return .tooLarge(group.rule, bytes: record.tuple.count) }
            if growth[group] == nil { groups.append((group, record)) }
            growth[group, default: 0] += 1
        }
        for id in removed {
            let group = tuples.with(id) { space, tuple in RecordRule.concerns(space) ? RecordGroup(tuple) : nil }
            if case let group?? = group { growth[group]? -= 1 }
        }
        for (group, sample) in groups {
            guard let limit = group.limit, let more = growth[group], more > 0 else { continue }
            let isNewPost = group.post.map { $0 > lastTupleID && newIDs.contains(UInt64($0)) } ?? false
            if group.post != nil, !isNewPost { allowance.spare(more * WorkPrices.usualRecord) }
            let stored = sample.tuple.withUnsafeBytes { tuple in
                sample.space.withUnsafeBytes {
                    isNewPost ? 0 : tuples.count(group, like: tuple, in: $0, upTo: limit, &allowance)
                }
            }
            guard let stored else { return allowance.failure }
            if stored + more > limit { return .tooMany(group.rule) }
        }
        return nil
    }
}

extension Caller {
    fileprivate var isUnpaidServer: Bool { payer.isEmpty && name.elementsEqual(Credential.serverName.utf8) }
}

extension Failure {
    /// Clients repeat a request after `limitReached`, which would not help here.
    fileprivate static func tooMany(_ rule: RecordRule) -> Failure {
        let records = "\"\(rule.tag)\" records"
        return switch rule.count {
        case .serversOnly: Failure(.notAllowed, "Only servers may write \(records).")
        case .perOwner(let limit):
            Failure(.notAllowed, "The limit is \(limit) \(records) for one user. Remove some first.")
        case .perPost(let limit): Failure(.notAllowed, "The limit is \(limit) \(records) for one user and one post.")
        }
    }

    fileprivate static func tooLarge(_ rule: RecordRule, bytes: Int) -> Failure {
        Failure(.tupleTooLarge, "This \"\(rule.tag)\" record has \(bytes) bytes; the limit is \(rule.bytes).")
    }
}
