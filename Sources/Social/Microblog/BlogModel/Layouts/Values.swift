import TupleSpace

extension Value {
    var text: String? { if case .string(let text) = self { text } else { nil } }
    var bytes: [UInt8]? { if case .bytes(let bytes) = self { bytes } else { nil } }
    var int: Int? { if case .int(let number) = self { Int(number) } else { nil } }
    var entries: [MapEntry]? { if case .map(let entries) = self { entries } else { nil } }

    var tupleID: TupleID? { id.map { TupleID($0) } }
    var notificationID: NotificationID? { id.map(NotificationID.init(rawValue:)) }
    /// A number that is not negative.
    var id: UInt64? { if case .int(let number) = self { UInt64(exactly: number) } else { nil } }

    static func id(_ id: UInt64) -> Value { .int(Int64(clamping: id)) }
    static func id(_ id: TupleID) -> Value { .id(id.rawValue) }

    /// A map without the nil entries. Its keys are sorted, as they must be.
    static func map(_ entries: KeyValuePairs<String, Value?>) -> Value {
        .map(
            entries.compactMap { key, value in value.map { MapEntry(key: key, value: $0) } }
                .sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
    }
}

extension [Value.MapEntry] {
    subscript(key: String) -> Value? { first { $0.key == key }?.value }
}

extension Template {
    /// Matches only tuples with these fields.
    init(exactly fields: [Value]) { self.init(fields.map { .literal($0) }) }

    /// Matches these strings, and anything in place of nil.
    static func strings(_ fields: String?...) -> Template {
        Template(fields.map { $0.map { .literal(.string($0)) } ?? .any })
    }
}

extension Transaction.TupleExpression {
    init(_ values: [Value]) { self.init(values.map { Transaction.Field.value($0) }) }
}

extension Transaction.TemplateExpression {
    init(_ template: Template) { self.init(template.fields.map { .plain($0) }) }
    init(exactly fields: [Value]) { self.init(Template(exactly: fields)) }
}

extension Transaction.Step {
    static func write(_ values: [Value], to space: String, lease: Timeout = .forever) -> Transaction.Step {
        .write(space: space, .init(values), lease: lease)
    }
}
