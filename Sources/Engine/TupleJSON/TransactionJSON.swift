import TupleSpace

/// Transactions and their results in JSON. docs/programming/http.md describes them.
package enum TransactionJSON {
    package static func statement(_ json: JSON, timeout: Timeout) throws(InvalidJSONValue) -> Transaction {
        guard case .array(let elements) = json, (1...Limits.alternatives).contains(elements.count) else {
            throw InvalidJSONValue(
                path: "alternatives", reason: "a transaction has an array of 1 to \(Limits.alternatives) alternatives")
        }
        var alternatives: [Transaction.Alternative] = []
        for (number, element) in elements.enumerated() {
            var reader = AlternativeReader(path: "alternatives[\(number)]")
            alternatives.append(try reader.alternative(element))
        }
        let transaction = Transaction(alternatives, timeout: timeout)
        if let problem = transaction.problem() { throw InvalidJSONValue(path: "alternatives", reason: problem) }
        return transaction
    }

    /// - Parameter results: the result of the transaction's guard, and then the result of each step.
    package static func json(_ alternative: Int, _ results: [Reply]) -> JSON {
        .object([
            .init("alternative", .int(Int64(alternative))), .init("results", .array(results.map(result))),
        ])
    }

    private static func result(_ reply: Reply) -> JSON {
        switch reply {
        case .found(let stored, _): TupleJSON.json(stored)
        case .written(let id, let position):
            .object([.init("id", .string(id.description)), .init("position", .string(position.description))])
        default: .null
        }
    }
}

/// Reads one alternative. Formals have names in JSON. In a transaction they have numbers, in the order in which they are bound.
private struct AlternativeReader {
    let path: String
    private var names: [String] = []

    init(path: String) { self.path = path }

    private static func members(_ json: JSON, _ path: String, _ allowed: [String]) throws(InvalidJSONValue) -> [JSON
        .Member]
    {
        guard case .object(let members) = json else {
            throw InvalidJSONValue(path: path, reason: "expected an object, not \(json.kind)")
        }
        for member in members where !allowed.contains(member.name) {
            throw InvalidJSONValue(
                path: path,
                reason: "unknown member '\(member.name.prefix(64))'; it takes \(allowed.joined(separator: ", "))")
        }
        return members
    }

    private static func value(_ name: String, _ members: [JSON.Member], _ path: String) throws(InvalidJSONValue) -> JSON
    {
        guard let member = members.first(where: { $0.name == name }) else {
            throw InvalidJSONValue(path: path, reason: "'\(name)' is missing")
        }
        return member.value
    }

    mutating func alternative(_ json: JSON) throws(InvalidJSONValue) -> Transaction.Alternative {
        let members = try Self.members(json, path, ["guard", "steps"])
        var guarded = Transaction.Guard.always
        if let found = members.first(where: { $0.name == "guard" }) { guarded = try self.guarded(found.value) }
        var steps: [Transaction.Step] = []
        if let found = members.first(where: { $0.name == "steps" }) {
            guard case .array(let elements) = found.value else {
                throw InvalidJSONValue(path: "\(path).steps", reason: "expected an array of steps")
            }
            guard elements.count <= Limits.steps else {
                throw InvalidJSONValue(
                    path: "\(path).steps",
                    reason: "an alternative has at most \(Limits.steps) steps, not \(elements.count)")
            }
            for (number, element) in elements.enumerated() {
                steps.append(try step(element, "\(path).steps[\(number)]"))
            }
        }
        return Transaction.Alternative(guarded, steps)
    }

    private mutating func guarded(_ json: JSON) throws(InvalidJSONValue) -> Transaction.Guard {
        let location = "\(path).guard"
        let members = try Self.members(json, location, ["take", "read", "hold"])
        guard members.count == 1 else {
            throw InvalidJSONValue(path: location, reason: "a guard is a take, a read or a hold")
        }
        let (space, template) = try find(members[0].value, "\(location).\(members[0].name)")
        switch members[0].name {
        case "take": return .take(space: space, template)
        case "hold": return .hold(space: space, template)
        default: return .read(space: space, template)
        }
    }

    private mutating func step(_ json: JSON, _ location: String) throws(InvalidJSONValue) -> Transaction.Step {
        let kinds = ["write", "take", "take-if-any", "read", "absent", "replace"]
        let members = try Self.members(json, location, kinds)
        guard members.count == 1 else {
            throw InvalidJSONValue(path: location, reason: "a step is one of \(kinds.joined(separator: ", "))")
        }
        let (kind, body) = (members[0].name, members[0].value)
        let inner = "\(location).\(kind)"
        switch kind {
        case "write":
            let fields = try Self.members(body, inner, ["space", "tuple", "lease", "delay", "at"])
            let space = try self.space(fields, inner)
            let tuple = try self.tuple(try Self.value("tuple", fields, inner), "\(inner).tuple")
            let lease = try lease(fields, inner)
            guard let appearance = try appearance(fields, inner) else {
                return .write(space: space, tuple, lease: lease)
            }
            return .writeHidden(space: space, tuple, lease: lease, until: appearance)
        case "replace":
            let fields = try Self.members(body, inner, ["step", "tuple"])
            guard let target = try Self.value("step", fields, inner).integer.flatMap({ Int(exactly: $0) }) else {
                throw InvalidJSONValue(
                    path: "\(inner).step", reason: "expected the number of an earlier step; the guard is 0")
            }
            return .replace(step: target, try tuple(try Self.value("tuple", fields, inner), "\(inner).tuple"))
        default:
            let (space, template) = try find(body, inner)
            switch kind {
            case "take": return .take(space: space, template)
            case "take-if-any": return .takeIfAny(space: space, template)
            case "read": return .read(space: space, template)
            default: return .absent(space: space, template)
            }
        }
    }

    /// The time when a written tuple appears; nil if it appears at once.
    private func appearance(
        _ members: [JSON.Member], _ location: String
    ) throws(InvalidJSONValue) -> Transaction.Appearance? {
        let given = members.filter { $0.name == "delay" || $0.name == "at" }
        guard let member = given.first else { return nil }
        guard given.count == 1 else {
            throw InvalidJSONValue(path: location, reason: "expected 'delay' or 'at', not both")
        }
        let milliseconds = try Self.milliseconds(member.value, "\(location).\(member.name)")
        guard member.name == "delay" else { return .at(milliseconds: milliseconds) }
        guard milliseconds <= Limits.leaseMilliseconds else {
            throw InvalidJSONValue(
                path: "\(location).delay",
                reason: "a tuple is hidden for at most \(Limits.leaseMilliseconds / 1_000) seconds")
        }
        return milliseconds == 0 ? nil : .after(milliseconds: milliseconds)
    }

    /// Converts a number of seconds.
    private static func milliseconds(_ json: JSON, _ location: String) throws(InvalidJSONValue) -> UInt64 {
        let seconds: Double? =
            switch json {
            case .int(let value): Double(value)
            case .double(let value): value
            default: nil
            }
        // This bound is far beyond every date.
        guard let seconds, seconds >= 0, seconds < 1e12 else {
            throw InvalidJSONValue(path: location, reason: "expected a number of seconds, 0 or more")
        }
        return UInt64((seconds * 1_000).rounded(.up))
    }

    private func lease(_ members: [JSON.Member], _ location: String) throws(InvalidJSONValue) -> Timeout {
        guard let json = members.first(where: { $0.name == "lease" })?.value else { return .forever }
        if case .null = json { return .forever }
        return .milliseconds(try TupleJSON.lease(json, path: location))
    }

    private mutating func find(
        _ json: JSON, _ location: String
    ) throws(InvalidJSONValue) -> (String, Transaction.TemplateExpression) {
        let members = try Self.members(json, location, ["space", "template"])
        let space = try self.space(members, location)
        return (space, try template(try Self.value("template", members, location), "\(location).template"))
    }

    private func space(_ members: [JSON.Member], _ location: String) throws(InvalidJSONValue) -> String {
        guard case .string(let name) = try Self.value("space", members, location) else {
            throw InvalidJSONValue(path: "\(location).space", reason: "expected the name of a space")
        }
        do throws(Failure) {
            try SpaceName.validate(name)
        } catch {
            throw InvalidJSONValue(path: "\(location).space", reason: error.message)
        }
        return name
    }

    private func tuple(_ json: JSON, _ location: String) throws(InvalidJSONValue) -> Transaction.TupleExpression {
        var fields: [Transaction.Field] = []
        for (index, element) in try TupleJSON.fields(json, path: location, of: "a tuple").enumerated() {
            let location = "\(location)[\(index)]"
            if let known = try known(element, location) {
                fields.append(known)
            } else {
                fields.append(.value(try TupleJSON.value(element, path: location)))
            }
        }
        return Transaction.TupleExpression(fields)
    }

    private mutating func template(_ json: JSON, _ location: String) throws(InvalidJSONValue)
        -> Transaction.TemplateExpression
    {
        var fields: [Transaction.TemplateField] = []
        for (index, element) in try TupleJSON.fields(json, path: location, of: "a template").enumerated() {
            let location = "\(location)[\(index)]"
            if let known = try known(element, location) {
                fields.append(.known(known))
            } else if case .object(let members) = element, members.contains(where: { $0.name == "bind" }) {
                fields.append(try bind(element, location))
            } else {
                fields.append(.plain(try TemplateJSON.field(element, path: location)))
            }
        }
        return Transaction.TemplateExpression(fields)
    }

    private mutating func bind(_ json: JSON, _ location: String) throws(InvalidJSONValue) -> Transaction.TemplateField {
        let members = try Self.members(json, location, ["bind", "type"])
        guard case .string(let name) = try Self.value("bind", members, location), !name.isEmpty, name.utf8.count <= 64
        else {
            throw InvalidJSONValue(path: "\(location).bind", reason: "expected a name of 1 to 64 bytes")
        }
        guard !names.contains(name) else {
            throw InvalidJSONValue(path: "\(location).bind", reason: "'\(name)' is bound already")
        }
        names.append(name)
        let type = try members.first { $0.name == "type" }.map { member throws(InvalidJSONValue) in
            try TemplateJSON.type(member.value, path: "\(location).type")
        }
        return .bind(names.count - 1, type)
    }

    /// A formal, a sum, or the id of an earlier step; nil if the JSON is none of these.
    private func known(_ json: JSON, _ location: String) throws(InvalidJSONValue) -> Transaction.Field? {
        guard case .object(let members) = json else { return nil }
        if let more = members.first(where: { $0.name == "plus" }) { return try sum(members, more.value, location) }
        guard members.count == 1 else { return nil }
        switch (members[0].name, members[0].value) {
        case ("formal", .string(let name)):
            guard let number = names.firstIndex(of: name) else {
                throw InvalidJSONValue(
                    path: location, reason: "the formal '\(name.prefix(64))' is not bound by an earlier step")
            }
            return .formal(number)
        case ("id-of", let json) where json.integer != nil:
            guard let step = json.integer.flatMap({ Int(exactly: $0) }) else { return nil }
            return .id(ofStep: step)
        case ("formal", _): throw InvalidJSONValue(path: location, reason: "expected the name of a formal")
        case ("id-of", _): throw InvalidJSONValue(path: location, reason: "expected the number of an earlier step")
        default: return nil
        }
    }

    /// The value of a formal plus a number.
    private func sum(
        _ members: [JSON.Member], _ more: JSON, _ location: String
    ) throws(InvalidJSONValue) -> Transaction.Field {
        guard members.count == 2, let formal = members.first(where: { $0.name == "formal" }),
            case .formal(let number)? = try known(.object([formal]), location)
        else { throw InvalidJSONValue(path: location, reason: "'plus' needs a 'formal'") }
        guard let more = more.integer else {
            throw InvalidJSONValue(path: "\(location).plus", reason: "expected a whole number, not \(more.kind)")
        }
        return .sum(number, more)
    }
}
