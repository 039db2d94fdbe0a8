import TupleSpace

/// The arguments and replies of a queue's verbs. Unlike in tuples, a map is a plain object.
package enum JobJSON {
    package static func fields(_ members: [JSON.Member]) -> JobFields {
        let entries = members.map { Value.MapEntry(key: $0.name, value: value($0.value)) }
        return JobFields(entries.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
    }

    private static func value(_ json: JSON) -> Value {
        switch json {
        case .null: .null
        case .bool(let flag): .bool(flag)
        case .int(let number): .int(number)
        case .double(let number): .double(number)
        case .string(let text): .string(text)
        case .array(let elements): .list(elements.map(value))
        case .object(let members): fields(members).value
        }
    }

    package static func json(_ value: Value) -> JSON {
        switch value {
        case .int(let number): .int(number)
        case .double(let number): .double(number)
        case .list(let values): .array(values.map(json))
        case .map(let entries): .object(entries.map { .init($0.key, json($0.value)) })
        case .null, .bool, .string, .bytes, .symbol: TupleJSON.json(value)
        }
    }
}
