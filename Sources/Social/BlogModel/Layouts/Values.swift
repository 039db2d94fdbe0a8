import TupleSpace

extension Value {
    @inlinable package var text: String? { if case .string(let text) = self { text } else { nil } }
    @inlinable package var bytes: [UInt8]? { if case .bytes(let bytes) = self { bytes } else { nil } }
    @inlinable package var int: Int? { if case .int(let number) = self { Int(number) } else { nil } }
    @inlinable package var entries: [MapEntry]? { if case .map(let entries) = self { entries } else { nil } }

    @inlinable package var tupleID: TupleID? { unsigned.map { TupleID($0) } }
    package var notificationID: NotificationID? { unsigned.map(NotificationID.init(rawValue:)) }
    /// A number that is not negative.
    @inlinable package var unsigned: UInt64? {
        if case .int(let number) = self { UInt64(exactly: number) } else { nil }
    }

    /// Tuples have only signed integers, so a number above `Int64.max` is clamped.
    @inlinable package static func unsigned(_ number: UInt64) -> Value { .int(Int64(clamping: number)) }
    @inlinable package static func id(_ id: TupleID) -> Value { .unsigned(id.rawValue) }

    /// A map without the nil entries. Its keys are sorted, as they must be.
    package static func map(_ entries: KeyValuePairs<String, Value?>) -> Value {
        .map(
            entries.compactMap { key, value in value.map { MapEntry(key: key, value: $0) } }
                .sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
    }
}

extension [Value.MapEntry] {
    package subscript(key: String) -> Value? {
        // A post looks up about twenty keys. Most differ in length, and `first(where:)` would copy each value.
        let length = key.utf8.count
        for index in indices where self[index].key.utf8.count == length && self[index].key == key {
            return self[index].value
        }
        return nil
    }
}

extension Template {
    /// Matches only tuples with these fields.
    package init(exactly fields: [Value]) { self.init(fields.map { .literal($0) }) }

    /// Matches these strings, and anything in place of nil.
    static func strings(_ fields: String?...) -> Template {
        Template(fields.map { $0.map { .literal(.string($0)) } ?? .any })
    }
}

extension Transaction.TupleExpression {
    package init(_ values: [Value]) { self.init(values.map { Transaction.Field.value($0) }) }
}

extension Transaction.TemplateExpression {
    package init(_ template: Template) { self.init(template.fields.map { .plain($0) }) }
    package init(exactly fields: [Value]) { self.init(Template(exactly: fields)) }
}

extension Transaction.Step {
    package static func write(_ values: [Value], to space: String, lease: Timeout = .forever) -> Transaction.Step {
        .write(space: space, .init(values), lease: lease)
    }
}
