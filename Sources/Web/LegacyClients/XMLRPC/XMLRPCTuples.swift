import TupleSpace

/// Reads and writes tuples, templates and times as legacy clients do. See docs/programming/legacy-clients.md.
enum XMLRPCTuples {
    /// The reason why a value is no tuple, template or time, as a sentence.
    struct ConversionError: Error, Equatable, CustomStringConvertible {
        var description: String
    }

    static func tuple(_ value: XMLRPCValue) throws(ConversionError) -> Tuple {
        guard case .array(let fields) = value else { throw ConversionError(description: "a tuple is an array") }
        var values: [Value] = []
        for field in fields { values.append(Self.value(field)) }
        return Tuple(values)
    }

    static func template(_ value: XMLRPCValue) throws(ConversionError) -> Template {
        guard case .array(let fields) = value else { throw ConversionError(description: "a template is an array") }
        var patterns: [TemplateField] = []
        for field in fields { patterns.append(try pattern(field)) }
        return Template(patterns)
    }

    /// Reads a number of seconds. Nil waits for ever.
    static func timeout(_ value: XMLRPCValue) throws(ConversionError) -> Timeout {
        let seconds: Double
        switch value {
        case .null: return .forever
        case .int(let whole): seconds = Double(whole)
        case .double(let fraction): seconds = fraction
        default: throw ConversionError(description: "seconds are a number or nil")
        }
        let greatest = Double(Limits.timeoutMilliseconds / 1_000)
        guard (0...greatest).contains(seconds) else {
            throw ConversionError(description: "seconds are 0 to \(Int(greatest)), or nil, and not \(seconds)")
        }
        return .milliseconds(UInt64((seconds * 1_000).rounded(.up)))
    }

    // MARK: Values

    private static func value(_ value: XMLRPCValue) -> Value {
        switch value {
        case .null: return .null
        case .bool(let value): return .bool(value)
        case .int(let value): return .int(value)
        case .double(let value): return .double(value)
        case .string(let value): return .string(value)
        case .bytes(let bytes): return .bytes(bytes)
        case .array(let values): return .list(values.map(Self.value))
        case .structure(let members):
            if members.count == 1, members[0].name == "symbol", case .string(let name) = members[0].value {
                return .symbol(name)
            }
            let entries = members.map { Value.MapEntry(key: $0.name, value: Self.value($0.value)) }
            return .map(entries.sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
        }
    }

    /// The approximate size of a tuple's content in bytes.
    static func size(_ tuple: Tuple) -> Int { tuple.fields.reduce(16) { $0 + size($1) } }

    private static func size(_ value: Value) -> Int {
        switch value {
        case .null, .bool, .int, .double: 8
        case .string(let text), .symbol(let text): 8 + text.utf8.count
        case .bytes(let bytes): 8 + bytes.count
        case .list(let values): values.reduce(8) { $0 + size($1) }
        case .map(let entries): entries.reduce(8) { $0 + $1.key.utf8.count + size($1.value) }
        }
    }

    static func value(_ tuple: Tuple) -> XMLRPCValue { .array(tuple.fields.map(value)) }

    private static func value(_ value: Value) -> XMLRPCValue {
        switch value {
        case .null: .null
        case .bool(let value): .bool(value)
        case .int(let value): .int(value)
        case .double(let value): .double(value)
        case .string(let value): .string(value)
        case .bytes(let bytes): .bytes(bytes)
        case .list(let values): .array(values.map(Self.value))
        case .map(let entries): .structure(entries.map { .init(name: $0.key, value: Self.value($0.value)) })
        case .symbol(let name): .structure([.init(name: "symbol", value: .string(name))])
        }
    }

    // MARK: Patterns

    private static func pattern(_ value: XMLRPCValue) throws(ConversionError) -> TemplateField {
        switch value {
        case .null: return .any
        case .structure(let members): return try pattern(value, members)
        case .array:
            guard !hasStructure(value) else {
                throw ConversionError(description: "a pattern within an array is not supported")
            }
            return .literal(Self.value(value))
        default: return .literal(Self.value(value))
        }
    }

    private static func pattern(
        _ value: XMLRPCValue, _ members: [XMLRPCValue.Member]
    ) throws(ConversionError) -> TemplateField {
        switch members.map(\.name).sorted() {
        case ["class"]: return .type(try type(members[0].value))
        case ["symbol"]:
            guard case .string(let name) = members[0].value else { break }
            return .literal(.symbol(name))
        case ["regexp"]:
            guard case .string(let source) = members[0].value else { break }
            return .regex(source)
        case ["from", "to"]:
            guard let lower = value["from"], let upper = value["to"], isBound(lower), isBound(upper) else {
                throw ConversionError(description: "from and to are two numbers or two strings")
            }
            return .range(lower: Self.value(lower), upper: Self.value(upper), open: false)
        default: break
        }
        throw ConversionError(
            description: "a struct in a template is {class}, {regexp}, {from, to} or {symbol}, and not {"
                + members.map(\.name).joined(separator: ", ").prefix(80) + "}")
    }

    private static func type(_ value: XMLRPCValue) throws(ConversionError) -> ValueType {
        guard case .string(let name) = value else { throw ConversionError(description: "class is a string") }
        switch name {
        case "String": return .string
        case "Numeric": return .number
        case "Integer": return .int
        case "Float": return .float
        case "Symbol": return .symbol
        case "Array": return .list
        case "Hash": return .map
        default:
            throw ConversionError(
                description:
                    "class is String, Numeric, Integer, Float, Symbol, Array or Hash, and not \(name.prefix(80))")
        }
    }

    private static func isBound(_ value: XMLRPCValue) -> Bool {
        switch value {
        case .int, .double, .string: true
        default: false
        }
    }

    private static func hasStructure(_ value: XMLRPCValue) -> Bool {
        switch value {
        case .structure: true
        case .array(let values): values.contains(where: hasStructure)
        default: false
        }
    }
}
