import Base64Coding
import TupleSpace

/// An error in the JSON of a tuple or template, with its place.
package struct InvalidJSONValue: Error, Equatable, CustomStringConvertible {
    /// The place of the error, such as `tuple[2].map.x`.
    package var path: String
    package var reason: String

    package init(path: String, reason: String) {
        self.path = path
        self.reason = reason
    }

    package var description: String { "\(path): \(reason)" }
}

/// Tuples in JSON. Values that JSON lacks are objects with one member: `{"bytes":"base64"}`, `{"symbol":"x"}`, `{"map":{…}}`, and `{"int":"…"}` for
/// integers beyond 2^53, which readers that have only doubles would round. Any other object is an error.
package enum TupleJSON {
    /// The integers that are exact as doubles.
    private static let exactDoubles: ClosedRange<Int64> = -(1 << 53)...(1 << 53)

    package static func tuple(_ json: JSON, path: String = "tuple") throws(InvalidJSONValue) -> Tuple {
        Tuple(try values(fields(json, path: path, of: "a tuple"), path: path, depth: 0))
    }

    /// The elements of an array with an allowed number of fields.
    package static func fields(_ json: JSON, path: String, of what: String) throws(InvalidJSONValue) -> [JSON] {
        guard case .array(let elements) = json else {
            throw InvalidJSONValue(path: path, reason: "\(what) must be an array, not \(json.kind)")
        }
        guard (1...Limits.fieldsPerTuple).contains(elements.count) else {
            throw InvalidJSONValue(
                path: path, reason: "\(what) has 1 to \(Limits.fieldsPerTuple) fields, not \(elements.count)")
        }
        return elements
    }

    private static func values(_ elements: [JSON], path: String, depth: Int) throws(InvalidJSONValue) -> [Value] {
        var values: [Value] = []
        values.reserveCapacity(elements.count)
        for (index, element) in elements.enumerated() {
            values.append(try value(element, path: "\(path)[\(index)]", depth: depth))
        }
        return values
    }

    /// - Parameter depth: the number of lists and maps around this value.
    package static func value(_ json: JSON, path: String, depth: Int = 0) throws(InvalidJSONValue) -> Value {
        switch json {
        case .null: return .null
        case .bool(let value): return .bool(value)
        case .int(let value): return .int(value)
        case .double(let value): return .double(value)
        case .string(let value): return .string(value)
        case .array(let elements):
            try checkDepth(depth, path: path)
            return .list(try values(elements, path: path, depth: depth + 1))
        case .object(let members):
            guard members.count == 1, let member = members.first else {
                throw InvalidJSONValue(path: path, reason: objectRule)
            }
            return try tagged(member, path: path, depth: depth)
        }
    }

    private static let objectRule =
        #"an object here is one of {"bytes":"base64"}, {"symbol":"x"}, {"map":{…}} and {"int":"…"}"#

    private static func tagged(_ member: JSON.Member, path: String, depth: Int) throws(InvalidJSONValue) -> Value {
        let inner = "\(path).\(member.name)"
        switch (member.name, member.value) {
        case ("bytes", .string(let text)):
            guard let bytes = Base64.decode(text) else {
                throw InvalidJSONValue(path: inner, reason: "not base64 (RFC 4648, with padding)")
            }
            return .bytes(bytes)
        case ("symbol", .string(let text)):
            return .symbol(text)
        case ("int", .string(let text)):
            // Accept only one text for each number. `Int64` alone would also take "+7" and "007".
            guard let value = Int64(text), String(value) == text else {
                throw InvalidJSONValue(path: inner, reason: "not a 64-bit integer in decimal")
            }
            return .int(value)
        case ("map", .object(let members)):
            try checkDepth(depth, path: path)
            return .map(try entries(members, path: inner, depth: depth + 1))
        case ("bytes", _), ("symbol", _), ("int", _):
            throw InvalidJSONValue(path: inner, reason: "expected a string, not \(member.value.kind)")
        case ("map", _):
            throw InvalidJSONValue(path: inner, reason: "expected an object, not \(member.value.kind)")
        default:
            throw InvalidJSONValue(path: path, reason: objectRule)
        }
    }

    private static func entries(
        _ members: [JSON.Member], path: String, depth: Int
    ) throws(InvalidJSONValue) -> [Value.MapEntry] {
        var entries: [Value.MapEntry] = []
        for member in members {
            let value = try value(member.value, path: "\(path).\(member.name.prefix(64))", depth: depth)
            entries.append(Value.MapEntry(key: member.name, value: value))
        }
        return entries.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) }
    }

    private static func checkDepth(_ depth: Int, path: String) throws(InvalidJSONValue) {
        guard depth < Limits.nestingDepth else {
            throw InvalidJSONValue(path: path, reason: "lists and maps nest at most \(Limits.nestingDepth) deep")
        }
    }

    // MARK: To JSON

    package static func json(_ stored: StoredTuple) -> JSON {
        .object([.init("id", .string(stored.id.description)), .init("tuple", json(stored.tuple))])
    }

    /// Converts a number of seconds to milliseconds.
    package static func lease(_ json: JSON, path: String) throws(InvalidJSONValue) -> UInt64 {
        let seconds: Double
        switch json {
        case .int(let value): seconds = Double(value)
        case .double(let value): seconds = value
        default:
            throw InvalidJSONValue(path: path, reason: "'lease' is a number of seconds or null, not \(json.kind)")
        }
        let limit = Double(Limits.leaseMilliseconds / 1_000)
        guard seconds >= 0, seconds <= limit else {
            throw InvalidJSONValue(path: path, reason: "'lease' is 0 to \(Int(limit)) seconds; null lasts for ever")
        }
        return UInt64((seconds * 1_000).rounded(.up))
    }

    package static func json(_ tuple: Tuple) -> JSON { .array(tuple.fields.map(json)) }

    package static func json(_ value: Value) -> JSON {
        switch value {
        case .null: .null
        case .bool(let value): .bool(value)
        case .int(let value):
            exactDoubles.contains(value) ? .int(value) : .object([.init("int", .string(String(value)))])
        case .double(let value): .double(value)
        case .string(let value): .string(value)
        case .bytes(let value): .object([.init("bytes", .string(Base64.encode(value)))])
        case .list(let values): .array(values.map(json))
        case .map(let entries):
            .object([.init("map", .object(entries.map { .init($0.key, json($0.value)) }))])
        case .symbol(let value): .object([.init("symbol", .string(value))])
        }
    }
}
