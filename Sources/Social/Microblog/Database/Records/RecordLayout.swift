import TupleSpace

/// The declaration of one kind of stored tuple: its space, its fields, its limits, and what the deletion of an account and a restore do to it.
///
///     enum Column: CaseIterable { case digest, user, maker }
///     static let layout = RecordLayout<Column>(
///         "data", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
///         onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)
///
/// The tuple is the tag, followed by the columns in the order of their cases. Services name columns instead of counting fields:
/// `layout.template([.user: .name(name)])` finds tuples, and `layout.row(stored)?[.maker]` reads one. Each layout must be in `Records.all`.
struct RecordLayout<Column: CaseIterable & Equatable & Sendable>: Sendable {
    let shape: RecordShape
    private let columns: [Column]
    private let tagIndex: Int?

    /// - Parameters:
    ///   - tag: the string that tells these tuples from others with as many fields; nil if there are no others in the space.
    ///   - tagIndex: the position of the tag among the fields.
    init(
        _ tag: String?, at tagIndex: Int = 0, in space: String, limits: RecordLimits,
        onAccountDeletion: DeletionRule<Column>,
        afterRestore: RestoreRule
    ) {
        columns = Array(Column.allCases)
        self.tagIndex = tag == nil ? nil : tagIndex
        var fields = columns.map { RecordShape.Field.column("\($0)") }
        if let tag { fields.insert(.tag(tag), at: tagIndex) }
        shape = RecordShape(
            fields, in: space, limits: limits, onAccountDeletion: onAccountDeletion.map { "\($0)" },
            afterRestore: afterRestore)
    }

    var space: String { shape.space }
    /// The tag as a field; null if there is none.
    var tag: Value { shape.tag.map { .string($0) } ?? .null }

    func matches(_ fields: [Value]) -> Bool { shape.matches(fields) }

    /// Finds the tuples with these values. A value that is nil matches anything.
    /// - Parameter last: the type that the last field must have.
    func template(_ known: KeyValuePairs<Column, Value?> = [:], last: ValueType? = nil) -> Template {
        var fields = shape.templateFields
        if let last { fields[fields.count - 1] = .type(last) }
        for case (let column, let value?) in known { fields[index(of: column)] = .literal(value) }
        return Template(fields)
    }

    /// The fields of a tuple.
    /// - Parameter values: one for each column.
    func fields(_ values: Value...) -> [Value] {
        precondition(values.count == columns.count, "\(shape) has \(columns.count) columns")
        var fields = values
        if let tagIndex { fields.insert(tag, at: tagIndex) }
        return fields
    }

    /// Nil for a tuple of another layout.
    func row(_ fields: [Value]) -> RecordRow<Column>? {
        matches(fields) ? RecordRow(layout: self, fields: fields) : nil
    }

    func row(_ stored: StoredTuple?) -> RecordRow<Column>? { stored.flatMap { row($0.tuple.fields) } }

    fileprivate func index(of column: Column) -> Int {
        let index = columns.prefix { $0 != column }.count
        return index < tagIndex ?? .max ? index : index + 1
    }
}

/// A tuple's fields by their columns.
struct RecordRow<Column: CaseIterable & Equatable & Sendable>: Sendable {
    fileprivate let layout: RecordLayout<Column>
    fileprivate(set) var fields: [Value]

    subscript(column: Column) -> Value {
        get { fields[layout.index(of: column)] }
        set { fields[layout.index(of: column)] = newValue }
    }
}

// The columns of the many tuples that have only a tag, or a tag and one value.

enum NoColumns: CaseIterable, Equatable {}
enum MapColumn: CaseIterable { case map }
enum ChoiceColumn: CaseIterable { case choice }
enum TimeColumn: CaseIterable { case time }
