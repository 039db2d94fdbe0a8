import Base64Coding
import TupleSpace

/// Values as legacy clients write them in JSON, in notifications and manifests. A symbol is `{"symbol":"x"}`, and bytes are `{"bytes":"base64"}`.
/// Every other object is a map, and all other values are as in JSON.
package enum PlainJSON {
    package static func text(_ tuple: Tuple) -> String { json(tuple).text }

    package static func json(_ tuple: Tuple) -> JSON { .array(tuple.fields.map(json)) }

    /// - Throws: an error that says why the text is not a tuple, and where.
    package static func tuple(_ text: String) throws(JSONText.Invalid) -> Tuple {
        try tuple(try JSONText.parse(text))
    }

    package static func tuple(_ json: JSON) throws(JSONText.Invalid) -> Tuple {
        guard case .array(let fields) = json else {
            throw JSONText.Invalid(description: "a tuple must be an array, not \(json.kind)")
        }
        return Tuple(fields.map(value))
    }

    package static func value(_ json: JSON) -> Value {
        switch json {
        case .null: return .null
        case .bool(let value): return .bool(value)
        case .int(let value): return .int(value)
        case .double(let value): return .double(value)
        case .string(let value): return .string(value)
        case .array(let values): return .list(values.map(value))
        case .object(let members):
            if members.count == 1, case .string(let text) = members[0].value {
                if members[0].name == "symbol" { return .symbol(text) }
                if members[0].name == "bytes", let bytes = Base64.decode(text) { return .bytes(bytes) }
            }
            let entries = members.map { Value.MapEntry(key: $0.name, value: value($0.value)) }
            return .map(entries.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
        }
    }

    private static func json(_ value: Value) -> JSON {
        switch value {
        case .null: .null
        case .bool(let value): .bool(value)
        case .int(let value): .int(value)
        case .double(let value): .double(value)
        case .string(let value): .string(value)
        case .bytes(let bytes): .object([.init("bytes", .string(Base64.encode(bytes)))])
        case .list(let values): .array(values.map(json))
        case .map(let entries): .object(entries.map { .init($0.key, json($0.value)) })
        case .symbol(let name): .object([.init("symbol", .string(name))])
        }
    }
}
