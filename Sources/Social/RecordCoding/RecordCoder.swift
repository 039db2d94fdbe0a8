import TupleSpace

/// Reads, writes and finds one kind of record by the names of its columns: a format, or a declaration that has one.
@usableFromInline
package protocol RecordCoder: Sendable {
    associatedtype Column: RecordColumn
    var format: RecordFormat<Column> { get }
}

extension RecordCoder {
    /// Whether a tuple has the right tag and number of fields.
    @inlinable
    package func matches(_ fields: [Value]) -> Bool {
        guard fields.count == format.fieldCount else { return false }
        guard let tag = format.tag else { return true }
        return if case .string(let found) = fields[format.tagPosition] { found == tag } else { false }
    }

    /// Nil for a tuple of another kind.
    @inlinable
    package func row(_ fields: [Value]) -> RecordRow<Column>? {
        matches(fields) ? RecordRow(fields, tagAt: format.tagPosition) : nil
    }

    @inlinable
    package func row(_ stored: StoredTuple?) -> RecordRow<Column>? { stored.flatMap { row($0.tuple.fields) } }

    /// The fields of a tuple.
    /// - Parameter value: a `switch` without `default`, so that a missing column does not compile.
    @inlinable
    package func fields(_ value: (Column) -> Value) -> [Value] { format.arrange(tag: Value.string, columns: value) }

    /// A tuple whose values may come from earlier steps of the same transaction.
    @inlinable
    package func expression(_ field: (Column) -> Transaction.Field) -> Transaction.TupleExpression {
        Transaction.TupleExpression(format.arrange(tag: { .value(.string($0)) }, columns: field))
    }

    /// Finds the tuples with these values. A value that is nil matches anything.
    /// - Parameter last: the type that the last field must have.
    @inlinable
    package func template(_ known: KeyValuePairs<Column, Value?> = [:], last: ValueType? = nil) -> Template {
        var fields = wildcards
        if let last { fields[fields.count - 1] = .type(last) }
        for case (let column, let value?) in known { fields[format.position(of: column)] = .literal(value) }
        return Template(fields)
    }

    /// Finds the tuples whose columns match these patterns, such as types or ranges.
    @inlinable
    package func template(matching patterns: KeyValuePairs<Column, TemplateField>) -> Template {
        var fields = wildcards
        for (column, pattern) in patterns { fields[format.position(of: column)] = pattern }
        return Template(fields)
    }

    @inlinable
    var wildcards: [TemplateField] {
        let format = format
        var fields = [TemplateField](repeating: .any, count: format.fieldCount)
        if let tag = format.tag { fields[format.tagPosition] = .literal(.string(tag)) }
        return fields
    }
}
