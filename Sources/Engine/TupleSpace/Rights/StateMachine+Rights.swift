import ByteCoding

/// The user on whose behalf the state machine acts, with their present roles.
///
/// It points to memory that `identify` keeps alive, so passing it on costs no reference counting.
struct Caller {
    /// The user's name in UTF-8; empty for an anonymous caller.
    var name: UnsafeRawBufferPointer
    var roles = UnsafeBufferPointer<String>(start: nil, count: 0)
    /// The name of the user for whom a server works, or that of the keeper's share; empty for all other callers.
    var payer = UnsafeRawBufferPointer(start: nil, count: 0)
    var isKeeper = false

    /// Repairs schedules. No policy applies, because a queue's policy may keep operators out. Members can cause repairs, so it has only the
    /// shares of one user.
    static var keeper: Caller {
        // No user can have this name.
        let share: StaticString = "!schedules"
        let payer = UnsafeRawBufferPointer(start: share.utf8Start, count: share.utf8CodeUnitCount)
        return Caller(name: UnsafeRawBufferPointer(start: nil, count: 0), payer: payer, isKeeper: true)
    }

    var isAdmin: Bool { roles.contains(TokenRecord.adminRole) }
    /// The caller whose shares this one uses.
    var charged: Caller { payer.isEmpty ? self : Caller(name: payer) }
}

/// Owns the memory that a `Caller` points to.
struct Identity {
    var name: [UInt8]
    var roles: [String]
    var payer: [UInt8] = []

    func use<Result>(_ body: (Caller) -> Result) -> Result {
        name.withUnsafeBytes { name in
            roles.withUnsafeBufferPointer { roles in
                payer.withUnsafeBytes { body(Caller(name: name, roles: roles, payer: $0)) }
            }
        }
    }
}

enum Right {
    case write, read, take, administer

    func rule(of policy: Policy) -> Rule {
        switch self {
        case .write: policy.write
        case .read: policy.read
        case .take: policy.take
        case .administer: policy.administer
        }
    }

    /// The forbidden action, as a failure's message words it before the name of the space.
    func action(onTuple: Bool) -> String {
        switch self {
        case .write: onTuple ? "write a tuple like this to space" : "write to the space"
        case .read: onTuple ? "read a tuple like this from space" : "read from the space"
        case .take: onTuple ? "take a tuple like this from space" : "take from the space"
        case .administer: "administer the space"
        }
    }
}

/// A caller's rights in a space: nothing, everything, or it depends on the tuple.
struct Permission {
    /// Why nothing is allowed.
    var failure: Failure?
    /// The clauses that depend on the tuple. In each clause, at least one condition must hold.
    var clauses: [[Condition]] = []

    static let everything = Permission()
    var isEverything: Bool { failure == nil && clauses.isEmpty }
    /// The price of checking one tuple.
    var price: Int { clauses.reduce(0) { $0 + $1.count * WorkPrices.condition } }
}

extension StateMachine {
    /// Calls `body` with the caller that a credential stands for. Returns nil if the cluster does not know the token.
    /// - Parameter credential: as it stands in a command.
    func identify<Result>(_ credential: UnsafeRawBufferPointer, _ body: (Caller) -> Result) -> Result? {
        Credential.hasIdentity(credential) ? identity(of: credential)?.use(body) : body(Caller(name: credential))
    }

    /// The identity behind a token or a mark; nil if the cluster does not know the token. Use this and not `identify` to change the state
    /// machine on a caller's behalf: a change within the closure of `identify` would copy the whole state.
    func identity(of credential: UnsafeRawBufferPointer) -> Identity? {
        if let payer = Credential.payer(in: credential) {
            return Identity(name: Array(Credential.serverName.utf8), roles: [], payer: Array(payer))
        }
        guard credential.first == Credential.tokenMark else {
            return Identity(name: [], roles: [TokenRecord.adminRole])
        }
        return TokenDigest(digits: UnsafeRawBufferPointer(rebasing: credential.dropFirst())).flatMap {
            rights.tokens[$0]
        }.map {
            Identity(name: Array($0.user.utf8), roles: $0.roles)
        }
    }

    /// Whether a caller may do something in a space that needs all of these rights.
    func permission(_ rights: Right..., in space: UnsafeRawBufferPointer, for caller: Caller) -> Permission {
        guard self.rights.hasPolicies, !caller.isKeeper,
            let policy = self.rights.policy(of: tuples.spaces.number(of: space))
        else {
            return .everything
        }
        var permission = Permission()
        for right in rights {
            for clause in right.rule(of: policy).clauses {
                if clause.contains(where: { !$0.needsTuple && holds($0, of: nil, for: caller) }) { continue }
                let open = clause.filter(\.needsTuple)
                if open.isEmpty {
                    permission.failure = .notAllowed(right, space, caller)
                    return permission
                }
                permission.clauses.append(open)
            }
        }
        return permission
    }

    func allows(_ permission: Permission, _ tuple: UnsafeRawBufferPointer, for caller: Caller) -> Bool {
        permission.failure == nil
            && permission.clauses.allSatisfy { clause in clause.contains { holds($0, of: tuple, for: caller) } }
    }

    /// Why a caller may not use a right on a tuple; nil if they may.
    func refusal(
        _ right: Right, _ tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer, for caller: Caller
    ) -> Failure? {
        guard rights.hasPolicies else { return nil }
        let permission = permission(right, in: space, for: caller)
        if let failure = permission.failure { return failure }
        return allows(permission, tuple, for: caller) ? nil : .notAllowed(right, space, caller, tuple: true)
    }

    /// Whether a caller may read a tuple, for example that of an event.
    /// - Returns: false also if they may read nothing in the space: `refusal(toRead:as:)` says why.
    public func mayRead(_ tuple: Tuple, in space: String, as credential: Credential) -> Bool {
        guard rights.hasPolicies, !mutations.contains(.watchersSeeAll) else { return true }
        var writer = ByteWriter()
        tuple.encode(into: &writer)
        let name = Array(space.utf8)
        return name.withUnsafeBytes { space in
            writer.bytes.withUnsafeBytes { tuple in
                credential.withBytes { credential in
                    identify(credential) { refusal(.read, tuple, in: space, for: $0) == nil } ?? false
                }
            }
        }
    }

    /// Whether a caller may read every tuple of a space. Calling this once is cheaper than `mayRead` for each tuple.
    public func mayReadAll(of space: String, as credential: Credential) -> Bool {
        guard rights.hasPolicies, !mutations.contains(.watchersSeeAll) else { return true }
        return Array(space.utf8).withUnsafeBytes { space in
            credential.withBytes { credential in
                identify(credential) { permission(.read, in: space, for: $0).isEverything } ?? false
            }
        }
    }

    /// Why a caller may read nothing at all in a space; nil if they may read all or some tuples.
    public func refusal(toRead space: String, as credential: Credential) -> Failure? {
        guard rights.hasPolicies || credential != .anonymous else { return nil }
        return Array(space.utf8).withUnsafeBytes { space in
            credential.withBytes { credential in
                identify(credential) { permission(.read, in: space, for: $0).failure } ?? .unknownToken
            }
        }
    }

    // MARK: - Conditions

    /// - Parameter tuple: nil if it is not known. Conditions that depend on the tuple then do not hold.
    private func holds(_ condition: Condition, of tuple: UnsafeRawBufferPointer?, for caller: Caller) -> Bool {
        switch condition {
        case .signedIn: return !caller.name.isEmpty
        case .user(let name): return caller.name.elementsEqual(name.utf8)
        case .role(let role): return caller.roles.contains(role)
        case .fieldIsCaller(let number):
            guard !caller.name.isEmpty, let field = tuple.flatMap({ EncodedTuple.field(number, of: $0) }) else {
                return false
            }
            var scan = ByteScan(field)
            return scan.byte() == ValueTag.string && scan.prefixed().isSame(as: caller.name)
        case .exists(let space, let parts):
            guard parts.contains(.role) else { return isPresent(parts, "", in: space, of: tuple, for: caller) == true }
            return caller.roles.contains { isPresent(parts, $0, in: space, of: tuple, for: caller) == true }
        case .absent(let space, let parts):
            guard parts.contains(.role) else { return isPresent(parts, "", in: space, of: tuple, for: caller) == false }
            return caller.roles.allSatisfy { isPresent(parts, $0, in: space, of: tuple, for: caller) == false }
        }
    }

    /// - Returns: whether the space has such a tuple; nil if this cannot be decided, because the tuple in question has no such field, the caller is
    ///   anonymous, or the search examined too many tuples.
    private func isPresent(
        _ parts: [Condition.Part], _ role: String, in space: String, of tuple: UnsafeRawBufferPointer?,
        for caller: Caller
    ) -> Bool? {
        var template = ByteWriter(reserving: 128)
        template.writeVarint(UInt64(parts.count))
        for part in parts {
            template.write(FieldTag.literal)
            switch part {
            case .value(let value): value.encode(into: &template)
            case .field(let number):
                guard let field = tuple.flatMap({ EncodedTuple.field(number, of: $0) }) else { return nil }
                template.write(raw: field)
            case .folded(let number):
                guard let field = tuple.flatMap({ EncodedTuple.field(number, of: $0) }) else { return nil }
                template.write(folded: field)
            case .caller:
                guard !caller.name.isEmpty else { return nil }
                template.write(ValueTag.string)
                template.writePrefixed(caller.name)
            case .role: Value.string(role).encode(into: &template)
            }
        }
        // No tuple can equal a template that is larger than a tuple may be.
        guard template.count <= Limits.tupleBytes else { return false }
        var isPresent = false
        var gaveUp: UInt64?
        let name = Array(space.utf8)
        template.bytes.withUnsafeBytes { template in
            name.withUnsafeBytes { name in
                gaveUp = tuples.search(template, in: name, examining: Limits.examinedForRights) { _, _ in
                    isPresent = true
                    return false
                }
            }
        }
        return isPresent ? true : gaveUp == nil ? false : nil
    }

    /// Why a caller may not use a right on the tuple with this id; nil if they may. A tuple that they may not read seems not to exist.
    func refusal(
        _ right: Right, ofTuple id: UInt64, in space: UnsafeRawBufferPointer, _ caller: Caller
    ) -> Outcome? {
        guard isPresent(id, in: space) else { return .noMatch }
        guard rights.hasPolicies else { return nil }
        return tuples.with(id) { space, tuple in
            let reading = permission(.read, in: space, for: caller)
            if let failure = reading.failure { return .failed(failure) }
            guard allows(reading, tuple, for: caller) else { return .noMatch }
            return refusal(right, tuple, in: space, for: caller).map { .failed($0) }
        } ?? .noMatch
    }
}

extension ByteWriter {
    /// - Parameter field: an encoded value. A string is case-folded first.
    fileprivate mutating func write(folded field: UnsafeRawBufferPointer) {
        var scan = ByteScan(field)
        guard scan.byte() == ValueTag.string else { return write(raw: field) }
        Value.string(CaseFolding.fold(String(decoding: scan.prefixed(), as: UTF8.self))).encode(into: &self)
    }
}

extension EncodedTuple {
    /// The encoded field with this number, of a valid tuple; nil if the tuple has fewer fields.
    static func field(_ number: Int, of tuple: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer? {
        var scan = ByteScan(tuple)
        guard number < Int(truncatingIfNeeded: scan.varint()) else { return nil }
        for _ in 0..<number { EncodedValue.skip(&scan) }
        let start = scan.offset
        EncodedValue.skip(&scan)
        return UnsafeRawBufferPointer(rebasing: tuple[start..<scan.offset])
    }
}

extension Failure {
    static func notAllowed(
        _ right: Right, _ space: UnsafeRawBufferPointer, _ caller: Caller, tuple: Bool = false
    ) -> Failure {
        let name = String(decoding: caller.name, as: UTF8.self)
        let nobody = caller.isAdmin ? "An operator" : "A caller with no token"
        let who = name.isEmpty ? nobody : "User \(name)"
        let action = right.action(onTuple: tuple)
        return Failure(.notAllowed, "\(who) may not \(action) \(String(decoding: space, as: UTF8.self)).")
    }

    static let unknownToken = Failure(.unknownToken, "The access token is unknown, or has been revoked.")
    static let notYours = Failure(.notAllowed, "This was begun by another user.")
}
