import TupleSpace

/// Templates in JSON. A field is a value, `null` for any, or one of `{"type":"string"}`, `{"range":[a,b]}` (with `"open":true` it excludes b),
/// `{"prefix":"…"}` and `{"regex":"…"}`. The value nil is `{"type":"nil"}`.
package enum TemplateJSON {
    package static func template(_ json: JSON, path: String = "template") throws(InvalidJSONValue) -> Template {
        var fields: [TemplateField] = []
        for (index, element) in try TupleJSON.fields(json, path: path, of: "a template").enumerated() {
            fields.append(try field(element, path: "\(path)[\(index)]"))
        }
        return Template(fields)
    }

    package static func field(_ json: JSON, path: String) throws(InvalidJSONValue) -> TemplateField {
        switch json {
        case .null: return .any
        case .object(let members): return try pattern(members, of: json, path: path)
        default: return .literal(try TupleJSON.value(json, path: path))
        }
    }

    private static func pattern(
        _ members: [JSON.Member], of json: JSON, path: String
    ) throws(InvalidJSONValue) -> TemplateField {
        let names = Set(members.map(\.name))
        if names == ["regex"] { return .regex(try regex(members[0].value, path: "\(path).regex")) }
        if names == ["type"] {
            if case .string("nil") = members[0].value { return .literal(.null) }
            return .type(try type(members[0].value, path: "\(path).type", besides: ["nil"]))
        }
        if names == ["prefix"] {
            guard case .string(let prefix) = members[0].value else {
                throw InvalidJSONValue(
                    path: "\(path).prefix", reason: "expected a string, not \(members[0].value.kind)")
            }
            return .prefix(prefix)
        }
        if names.contains("range"), names.isSubset(of: ["range", "open"]) { return try range(members, path: path) }
        do throws(InvalidJSONValue) {
            return .literal(try TupleJSON.value(json, path: path))
        } catch  where error.path == path {
            throw InvalidJSONValue(path: path, reason: fieldRule)
        }
    }

    private static let fieldRule =
        #"a template field is a value, null, {"type":"…"}, {"range":[a,b]} (with "open":true without b), {"prefix":"…"} or {"regex":"…"}"#

    private static func regex(_ json: JSON, path: String) throws(InvalidJSONValue) -> String {
        guard case .string(let pattern) = json else {
            throw InvalidJSONValue(path: path, reason: "expected a string, not \(json.kind)")
        }
        if let problem = RegexDialect.problem(in: pattern) { throw InvalidJSONValue(path: path, reason: problem) }
        return pattern
    }

    /// - Parameter besides: other names that the caller accepts and has already checked. Errors list them.
    package static func type(_ json: JSON, path: String, besides: [String] = []) throws(InvalidJSONValue) -> ValueType {
        guard case .string(let name) = json, let type = ValueType.allCases.first(where: { "\($0)" == name }) else {
            let names = (ValueType.allCases.map { "\($0)" } + besides).joined(separator: ", ")
            throw InvalidJSONValue(path: path, reason: "a type is one of \(names)")
        }
        return type
    }

    private static func range(_ members: [JSON.Member], path: String) throws(InvalidJSONValue) -> TemplateField {
        var ends: [Value] = []
        var open = false
        for member in members {
            switch (member.name, member.value) {
            case ("range", .array(let elements)) where elements.count == 2:
                for (index, element) in elements.enumerated() {
                    ends.append(try TupleJSON.value(element, path: "\(path).range[\(index)]"))
                }
            case ("open", .bool(let value)): open = value
            case ("open", let value):
                throw InvalidJSONValue(path: "\(path).open", reason: "expected a boolean, not \(value.kind)")
            default:
                throw InvalidJSONValue(path: "\(path).range", reason: "a range is an array of its two ends")
            }
        }
        switch (ends[0], ends[1]) {
        case (.int, .int), (.int, .double), (.double, .int), (.double, .double), (.string, .string):
            return .range(lower: ends[0], upper: ends[1], open: open)
        default:
            throw InvalidJSONValue(path: "\(path).range", reason: "the ends are two numbers or two strings")
        }
    }
}

extension TemplateJSON {
    /// The JSON of a template, for URLs that we make.
    package static func json(_ template: Template) -> JSON { .array(template.fields.map(json)) }

    private static func json(_ field: TemplateField) -> JSON {
        switch field {
        case .any: .null
        case .literal(.null): .object([.init("type", .string("nil"))])
        case .literal(let value): TupleJSON.json(value)
        case .type(let type): .object([.init("type", .string("\(type)"))])
        case .prefix(let prefix): .object([.init("prefix", .string(prefix))])
        case .regex(let pattern): .object([.init("regex", .string(pattern))])
        case .range(let lower, let upper, let open):
            .object(
                [.init("range", .array([TupleJSON.json(lower), TupleJSON.json(upper)]))]
                    + (open ? [.init("open", .bool(true))] : []))
        }
    }
}
