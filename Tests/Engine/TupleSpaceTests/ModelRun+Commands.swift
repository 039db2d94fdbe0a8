@testable import ReferenceModel

@testable import TupleSpace

/// Random commands of five clients. They use few spaces and values, and are repeated, so that they interact.
extension ModelRun {
    /// The session of one of five clients. A client whose session has ended usually opens another, but sometimes has
    /// not noticed yet.
    mutating func anySession() -> UInt64 {
        var session = UInt64(1 + chance.below(5))
        while model.ended[SessionID(session + 5)] != nil, chance.chance(95) { session += 5 }
        return model.ended[SessionID(session)] != nil && chance.chance(90) ? session + 5 : session
    }

    mutating func nextCommand() -> (CommandHeader, TupleSpace.Operation) {
        let session = anySession()
        if chance.chance(2) {
            let ended = (0..<(1 + chance.below(3))).map { _ in SessionID(anySession()) }
            return (CommandHeader(session: SessionID(0), sequence: 0), .expireSessions(ended))
        }
        if chance.chance(15), let earlier = issued[session], !earlier.isEmpty {
            return earlier[chance.below(earlier.count)]
        }
        if model.sessions[SessionID(session)] == nil, chance.chance(70) {
            return (
                CommandHeader(session: SessionID(session), sequence: 0, caller: caller(session)),
                .openSession(timeoutMilliseconds: 5_000)
            )
        }
        var sequence = nextSequence[session, default: 1]
        nextSequence[session] = sequence + 1
        if chance.chance(10) { nextSequence[session] = sequence + 3 }
        if chance.chance(10), sequence > 3 { sequence -= 2 }
        let command = (header(session, sequence), restriction(by: session) ?? operation(before: sequence))
        issued[session, default: []].append(command)
        if (issued[session]?.count ?? 0) > 30 { issued[session]?.removeFirst() }
        return command
    }

    /// As a server vouches for it: by name, by token, as an operator. Names and roles are such as stand in tuples.
    func caller(_ session: UInt64) -> String {
        ["a", "a", Self.credential(0), Self.credential(1), "!"][Int((session - 1) % 5)]
    }

    static func digest(_ number: Int) -> TokenDigest {
        TokenDigest(sha256: [UInt8](repeating: UInt8(number), count: 32))!
    }

    static func credential(_ number: Int) -> String { Credential.token(digest(number)).text }

    mutating func header(_ session: UInt64, _ sequence: UInt64) -> CommandHeader {
        var header = CommandHeader(session: SessionID(session), sequence: sequence, caller: caller(session))
        if chance.chance(20) {
            // The floor stays below the newest commands, so that some can still be repeated.
            let floor = max(floors[session, default: 0], sequence - min(sequence, UInt64(chance.below(12))))
            floors[session] = floor
            header.acknowledgedBelow = floor
        }
        if chance.chance(25) {
            header.acknowledged = Set((0..<3).map { _ in sequence - min(sequence, UInt64(1 + chance.below(8))) })
                .sorted()
        }
        return header
    }

    mutating func operation(before sequence: UInt64) -> TupleSpace.Operation {
        let earlier = sequence - min(sequence, UInt64(1 + chance.below(6)))
        switch chance.below(100) {
        case 0..<25: return .write(space: space(), tuple: tuple())
        case 25..<35: return change()
        case 35..<43: return .statement(transaction())
        case 43..<70: return take(holds: chance.chance(60))
        case 70..<76: return .cancel(sequence: earlier)
        case 76..<80: return .release(sequence: earlier)
        case 80..<82: return .releaseLater(sequence: earlier, milliseconds: UInt64(chance.below(3_000)))
        case 82..<85: return .acknowledge
        case 85: return .endSession
        case 86..<89: return rights()
        case 89..<92: return reservation()
        default:
            let inner: TupleSpace.Operation =
                switch chance.below(12) {
                case 0..<4: .write(space: space(), tuple: tuple())
                case 4..<5: change()
                case 5..<6: .statement(transaction())
                case 6..<7: reservation()
                case 7..<8: rights()
                default: take(holds: chance.chance(5))
                }
            return .keyed(key: "key \(chance.below(12))", digest: [UInt8(chance.below(20) / 18)], inner)
        }
    }

    mutating func reservation() -> TupleSpace.Operation {
        if chance.chance(40) {
            let timeout: Timeout = chance.chance(50) ? .none : .milliseconds(UInt64(chance.below(3_000)))
            return .reserve(
                space: space(), template: template(), timeout: timeout,
                reservationMilliseconds: UInt64(chance.below(4_000)))
        }
        let id = model.reservations.randomElement(using: &chance)?.id ?? ReservationID(7)
        switch chance.below(3) {
        case 0: return .reservation(id, .complete)
        case 1: return .reservation(id, .extend(milliseconds: UInt64(chance.below(3_000))))
        default: return .reservation(id, .release)
        }
    }

    mutating func rights() -> TupleSpace.Operation {
        switch chance.below(10) {
        case 9: return .dropHeld(space: space(), before: anyTuple())
        case 0..<2:
            let token = Self.digest(chance.below(2))
            let roles = [["admin"], [], ["b"], ["a", "b"]][chance.below(4)]
            return .setToken(TokenRecord(digest: token, user: ["a", "ab", "b"][chance.below(3)], roles: roles))
        case 2: return chance.chance(40) ? .removeToken(Self.digest(chance.below(2))) : .setPolicy(space: "", nil)
        case 3..<5: return .setPolicy(space: chance.chance(15) ? "" : space(), chance.chance(40) ? policy() : nil)
        default:
            return .leave(
                (0..<chance.below(3)).map { _ in
                    FailureTuple(tuple(), to: space(), lease: chance.chance(20) ? .none : .forever)
                })
        }
    }

    /// Now and then the operator restricts writes while a session has a last will. Other commands seldom do that before the session dies.
    mutating func restriction(by session: UInt64) -> TupleSpace.Operation? {
        guard caller(session) == "!", model.sessions.values.contains(where: { $0.lastWill != nil }), chance.chance(2)
        else { return nil }
        return .setPolicy(space: space(), Policy(write: Rule([[condition()]])))
    }

    mutating func policy() -> Policy {
        var policy = Policy(write: rule(), read: rule(), take: rule(), administer: rule())
        if policy.problem() != nil { policy.administer = .nobody }
        return policy
    }

    mutating func rule() -> Rule {
        guard chance.chance(50) else { return .everybody }
        return Rule((0..<(1 + chance.below(2))).map { _ in (0..<(1 + chance.below(3))).map { _ in condition() } })
    }

    mutating func condition() -> Condition {
        switch chance.below(8) {
        case 0..<2: return .signedIn
        case 2: return .user(["a", "ab", "b"][chance.below(3)])
        case 3: return .role(["a", "b"][chance.below(2)])
        case 4..<6: return .fieldIsCaller(chance.below(2))
        default:
            var parts: [Condition.Part] = [chance.chance(50) ? .field(chance.below(2)) : .value(value())]
            if chance.chance(50) { parts.append(chance.chance(50) ? .caller : .role) }
            return chance.chance(70) ? .exists(space: space(), parts) : .absent(space: space(), parts)
        }
    }

    /// A random operation on a tuple's id, or on many tuples.
    mutating func change() -> TupleSpace.Operation {
        switch chance.below(12) {
        case 0..<4:
            return .writeLeased(
                space: space(), tuple: tuple(), leaseMilliseconds: chance.chance(10) ? 0 : UInt64(chance.below(4_000)))
        case 4..<6:
            let lease: Timeout = chance.chance(20) ? .forever : .milliseconds(UInt64(chance.below(3_000)))
            return .renew(space: space(), id: anyTuple(), lease: chance.chance(10) ? .none : lease)
        case 6..<7: return .takeByID(space: space(), id: anyTuple())
        case 7..<8:
            return .takeAll(
                space: space(), template: template(),
                page: Page(limit: 1 + chance.below(4), order: chance.chance(50) ? .oldest : .newest))
        default: return .replace(space: space(), id: anyTuple(), tuple: tuple())
        }
    }

    // MARK: - Transactions

    mutating func transaction() -> Transaction {
        while true {
            let alternatives = (0..<(1 + chance.below(3))).map { _ in alternative() }
            let timeout: Timeout =
                switch chance.below(3) {
                case 0: .none
                case 1: .milliseconds(UInt64(chance.below(3_000)))
                default: .forever
                }
            let transaction = Transaction(alternatives, timeout: timeout)
            // A random transaction may name formals and steps that do not exist.
            if transaction.problem() == nil { return transaction }
        }
    }

    mutating func alternative() -> Transaction.Alternative {
        let guarded: Transaction.Guard =
            switch chance.below(8) {
            case 0: .always
            case 1..<4: .take(space: space(), expression(binds: 0))
            case 4: .hold(space: space(), expression(binds: 0))
            default: .read(space: space(), expression(binds: 0))
            }
        var steps: [Transaction.Step] = []
        for number in 0..<chance.below(4) {
            switch chance.below(9) {
            case 0..<4:
                var lease: Timeout = chance.chance(70) ? .forever : .milliseconds(UInt64(chance.below(1_000)))
                if chance.chance(5) { lease = .none }
                steps.append(
                    chance.chance(75)
                        ? .write(space: space(), made(), lease: lease)
                        : .writeHidden(space: space(), made(), lease: lease, until: appearance()))
            case 4: steps.append(.take(space: space(), expression(binds: 10 * (number + 1))))
            case 5: steps.append(.takeIfAny(space: space(), expression(binds: nil)))
            case 6: steps.append(.read(space: space(), expression(binds: 10 * (number + 1))))
            case 7: steps.append(.absent(space: space(), expression(binds: nil)))
            default: steps.append(.replace(step: chance.below(number + 1), made()))
            }
        }
        return Transaction.Alternative(guarded, steps)
    }

    mutating func expression(binds first: Int?) -> Transaction.TemplateExpression {
        Transaction.TemplateExpression(
            (0..<(1 + chance.below(3))).map { place in
                if let first, chance.chance(30) { return .bind(first + place, chance.chance(30) ? .int : nil) }
                if chance.chance(10) { return .known(known()) }
                return .plain(field())
            })
    }

    mutating func known() -> Transaction.Field {
        chance.chance(80)
            ? .formal(chance.chance(70) ? chance.below(3) : 10 + chance.below(20)) : .id(ofStep: chance.below(3))
    }

    mutating func made() -> Transaction.TupleExpression {
        Transaction.TupleExpression(
            (0..<(1 + chance.below(3))).map { _ in
                if chance.chance(5) { return .sum(chance.below(3), chance.chance(10) ? .max : Int64(chance.below(3))) }
                return chance.chance(40) ? known() : .value(value())
            })
    }

    mutating func appearance() -> Transaction.Appearance {
        let milliseconds = UInt64(chance.below(3_000))
        return chance.chance(50)
            ? .after(milliseconds: milliseconds) : .at(milliseconds: max(model.wallStamp, 500) + milliseconds - 500)
    }

    mutating func anyTuple() -> TupleID {
        let there = model.items.filter { $0.standing != .gone }
        guard chance.chance(90), let pick = there.randomElement(using: &chance) else {
            return TupleID(model.lastID.rawValue + UInt64(chance.below(3)))
        }
        return pick.id
    }

    mutating func space() -> String { chance.chance(80) ? "first" : "second" }

    mutating func take(holds: Bool) -> TupleSpace.Operation {
        let timeout: Timeout =
            switch chance.below(3) {
            case 0: .none
            case 1: .milliseconds(UInt64(chance.below(3_000)))
            default: .forever
            }
        return .take(space: space(), template: template(), timeout: timeout, holds: holds)
    }

    mutating func value() -> Value {
        switch chance.below(12) {
        case 0..<4: .int(Int64(chance.below(4)))
        case 4: .double(Double(chance.below(8)) / 2)
        case 5..<9: .string(["a", "ab", "b", "é"][chance.below(4)])
        case 9: .bool(chance.chance(50))
        case 10: .list([.int(Int64(chance.below(2))), .null])
        default: .symbol("a")
        }
    }

    mutating func tuple() -> Tuple { Tuple((0..<(1 + chance.below(3))).map { _ in value() }) }

    mutating func template() -> Template {
        Template((0..<(1 + chance.below(3))).map { _ in field() })
    }

    mutating func field() -> TemplateField {
        switch chance.below(10) {
        case 0..<4: .any
        case 4..<7: .literal(value())
        case 7: .type(ValueType.allCases[chance.below(ValueType.allCases.count)])
        case 8: .range(lower: .int(1), upper: .double(2.5), open: chance.chance(50))
        default: chance.chance(50) ? .prefix("a") : .regex(["^a", "b$", "a|é", "[a-b]{2}"][chance.below(4)])
        }
    }
}
