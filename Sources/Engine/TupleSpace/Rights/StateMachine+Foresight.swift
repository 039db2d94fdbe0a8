import ByteCoding

extension StateMachine {
    /// Why the state machine would certainly refuse a command now: the token is unknown, the caller has no rights in the space, or the tuple needs
    /// too much memory. Nil if the command may succeed.
    ///
    /// Servers call this before they send a command to the leader, to save disk writes and traffic. Only the check in `apply` is binding.
    public func foreseenRefusal(of operation: UnsafeRawBufferPointer, under header: CommandHeader) -> Failure? {
        if header.caller.isEmpty {
            return rights.hasPolicies ? refusal(ofNobodys: operation, under: header) : nil
        }
        let mayBeShort = memoryLimit > 0 && operation.count > Limits.strangersBytes
        guard mayBeShort || header.caller.utf8.first == Credential.tokenMark else { return nil }
        return Array(header.caller.utf8).withUnsafeBytes { credential in
            identify(credential) { shortage(of: operation, under: header, for: $0) } ?? .unknownToken
        }
    }

    /// Whether the command has an outcome already, by its sequence number or its idempotency key.
    public func isRepetition(_ operation: UnsafeRawBufferPointer, under header: CommandHeader) -> Bool {
        guard let view = OperationView(operation) else { return false }
        return Array(header.caller.utf8).withUnsafeBytes { credential in
            identify(credential) { isKnown(view, under: header, from: $0.name) } ?? false
        }
    }

    /// Why a large tuple would not fit into memory. Refusing it early spares disks and network.
    private func shortage(
        of operation: UnsafeRawBufferPointer, under header: CommandHeader, for caller: Caller
    ) -> Failure? {
        guard operation.count > Limits.strangersBytes, let view = OperationView(operation),
            let write = view.plainWrite,
            let failure = refusalToKeep(
                footprint(of: write.tuple, in: write.space, hasLease: write.lease != nil), for: caller)
        else { return nil }
        // Acknowledged tuples may make room.
        return isKnown(view, under: header, from: caller.name) || endsTakes(header) ? nil : failure
    }

    /// Whether the command has an outcome already. A repetition must get that outcome, even if the command is forbidden by now.
    private func isKnown(
        _ operation: OperationView, under header: CommandHeader, from caller: UnsafeRawBufferPointer
    ) -> Bool {
        if let slot = table.slot(of: header.session.rawValue), table[slot].outcome(header.sequence) != nil {
            return true
        }
        guard case .keyed(let keyed) = operation else { return false }
        return keys.find(caller: caller, key: keyed.key, waiters: waiters) != nil
    }

    private func refusal(ofNobodys operation: UnsafeRawBufferPointer, under header: CommandHeader) -> Failure? {
        guard let view = OperationView(operation) else { return .malformed(operation) }
        if case .openSession = view, table.slot(of: header.session.rawValue) != nil { return nil }
        if case .keyed(let keyed) = view,
            !IdempotencyRules.isValid(keyBytes: keyed.key.count, digestBytes: keyed.digest.count)
        {
            return .idempotencyKey
        }
        if isKnown(view, under: header, from: Self.nobody) { return nil }
        if let failure = refusal(of: view, for: Caller(name: Self.nobody)) { return failure }
        return operation.count <= Limits.strangersBytes || view.writes ? nil : .tooLargeForNobody(operation.count)
    }

    private func refusal(of operation: OperationView, for caller: Caller) -> Failure? {
        switch operation {
        case .openSession: return refusalToOpen(caller)
        case .write(let write):
            guard write.tuple.count <= Limits.tupleBytes else { return .tupleTooLarge(write.tuple.count) }
            return refusal(.write, write.tuple, in: write.space, for: caller)
        case .take(let take): return permission(.read, .take, in: take.space, for: caller).failure
        case .reserve(let reserve): return permission(.read, .take, in: reserve.take.space, for: caller).failure
        case .takeByID(let space, _): return permission(.read, .take, in: space, for: caller).failure
        case .takeAll(let takeAll): return permission(.read, .take, in: takeAll.space, for: caller).failure
        case .replace(let replacement):
            return permission(.read, .take, .write, in: replacement.space, for: caller).failure
        case .renew(let renewal): return permission(.read, .write, in: renewal.space, for: caller).failure
        case .keyed(let keyed): return OperationView(keyed.operation).flatMap { refusal(of: $0, for: caller) }
        case .statement(let transaction, _): return refusal(of: transaction, for: caller)
        case .job(let request): return refusal(of: request, for: caller)
        case .rare(let bytes): return Operation(encoded: bytes).flatMap { refusal(ofRare: $0, for: caller) }
        case .endSession, .expireSessions, .reservation, .cancel, .release, .acknowledge: return nil
        }
    }

    private func refusal(ofRare operation: Operation, for caller: Caller) -> Failure? {
        switch operation {
        case .setPolicy(let name, _):
            return Array(name.utf8).withUnsafeBytes { mayAdminister($0, caller) } ? nil : .notAdmin
        case .setToken, .removeToken, .dropHeld, .dropHidden, .clear: return .notAdmin
        case .leave(let tuples):
            return tuples.lazy.compactMap { one in
                one.encodedTuple.withUnsafeBytes { tuple in
                    Array(one.space.utf8).withUnsafeBytes { refusal(.write, tuple, in: $0, for: caller) }
                }
            }.first
        default: return nil
        }
    }

    /// - Returns: nil if the caller may change something in the queue, and may do the request's steps.
    private func refusal(of request: JobRequest, for caller: Caller) -> Failure? {
        if request.verb == .repair { return caller.isAdmin ? nil : .notAdmin }
        if let transaction = request.transaction, let failure = refusal(of: transaction, for: caller) { return failure }
        var first: Failure?
        for part in ["jobs", "control", "failed", "results"] {
            let failure = Array("\(request.queue) \(part)".utf8).withUnsafeBytes { space -> Failure? in
                guard SpaceName.isValid(space) else { return .invalidSpace }
                guard let writing = permission(.write, in: space, for: caller).failure else { return nil }
                return request.verb == .add ? writing : permission(.read, .take, in: space, for: caller).failure
            }
            guard let failure else { return nil }
            first = first ?? failure
        }
        return first
    }

    /// - Returns: nil if one of the alternatives may succeed.
    private func refusal(of transaction: Transaction, for caller: Caller) -> Failure? {
        var first: Failure?
        for alternative in transaction.alternatives {
            let uses = alternative.steps.compactMap(\.use) + [alternative.guarded.use].compactMap { $0 }
            let failure = uses.lazy.compactMap { use in
                Array(use.space.utf8).withUnsafeBytes { space in
                    switch use.right {
                    case .take: permission(.read, .take, in: space, for: caller).failure
                    case let right: permission(right, in: space, for: caller).failure
                    }
                }
            }.first
            guard let failure = failure ?? refusal(ofFirstWriteIn: alternative, for: caller) else { return nil }
            first = first ?? failure
        }
        return first
    }

    /// A policy may allow only some tuples, such as those in the writer's own name. Checking all writes would be work outside the budget.
    private func refusal(ofFirstWriteIn alternative: Transaction.Alternative, for caller: Caller) -> Failure? {
        guard alternative.guarded == .always, case .write(let space, let tuple, _)? = alternative.steps.first else {
            return nil
        }
        let values = tuple.fields.compactMap { if case .value(let value) = $0 { value } else { nil } }
        guard values.count == tuple.fields.count else { return nil }
        var writer = ByteWriter()
        Tuple(values).encode(into: &writer)
        return writer.bytes.withUnsafeBytes { tuple in
            Array(space.utf8).withUnsafeBytes { refusal(.write, tuple, in: $0, for: caller) }
        }
    }
}

extension OperationView {
    /// A plain write, with or without an idempotency key.
    fileprivate var plainWrite: Write? {
        switch self {
        case .write(let write): write
        case .keyed(let keyed): OperationView(keyed.operation)?.plainWrite
        default: nil
        }
    }

    /// Whether the operation stores a tuple, and therefore may be large.
    fileprivate var writes: Bool {
        switch self {
        case .write, .replace, .job: true
        case .keyed(let keyed): OperationView(keyed.operation)?.writes ?? false
        case .statement(let transaction, _):
            transaction.alternatives.contains { $0.steps.contains { $0.use?.right == .write } }
        default: false
        }
    }
}

extension Transaction.Guard {
    var use: (space: String, right: Right)? {
        switch self {
        case .always: nil
        case .read(let space, _): (space, .read)
        case .take(let space, _), .hold(let space, _): (space, .take)
        }
    }
}

extension Transaction.Step {
    fileprivate var use: (space: String, right: Right)? {
        switch self {
        case .write(let space, _, _), .writeHidden(let space, _, _, _): (space, .write)
        case .read(let space, _), .absent(let space, _): (space, .read)
        case .take(let space, _), .takeIfAny(let space, _): (space, .take)
        case .replace: nil
        }
    }
}
