import TupleSpace

/// A `RecordLayout` with names instead of typed columns, so that one list can hold all layouts.
@usableFromInline package struct RecordShape: Sendable, CustomStringConvertible {
    enum Field: Equatable, Sendable {
        case tag(String)
        /// A string that begins with this text, and ends with an id.
        case prefix(String)
        case column(String)
    }

    let fields: [Field]
    @usableFromInline package let space: String
    let limits: RecordLimits
    package let onAccountDeletion: DeletionRule<String>
    package let afterRestore: RestoreRule

    init(
        _ fields: [Field], in space: String, limits: RecordLimits, onAccountDeletion: DeletionRule<String>,
        afterRestore: RestoreRule
    ) {
        self.fields = fields
        self.space = space
        self.limits = limits
        self.onAccountDeletion = onAccountDeletion
        self.afterRestore = afterRestore
    }

    var tag: String? {
        for case .tag(let tag) in fields { return tag }
        return nil
    }

    /// The fields of a template that finds all these tuples.
    package var templateFields: [TemplateField] {
        fields.map { if case .tag(let tag) = $0 { .literal(.string(tag)) } else { .any } }
    }

    func matches(_ values: [Value]) -> Bool {
        values.count == fields.count
            && zip(fields, values).allSatisfy { field, value in
                switch field {
                case .tag(let tag): value.text == tag
                case .prefix(let prefix): value.text?.hasPrefix(prefix) ?? false
                case .column: true
                }
            }
    }

    /// Whether a tuple is larger than this kind may be. Releases before 0.4.0 stored such tuples.
    func isOversized(_ fields: [Value]) -> Bool { fields.encodedBytes > limits.size.rawValue }

    /// Finds the tuples that go when an account is deleted, unless a custom rule decides that.
    package func removals(of name: AccountName) -> [(template: Template, space: String)] {
        switch onAccountDeletion {
        case .unaffected, .keep, .custom: []
        case .remove(let columns): columns.map { (template(where: $0, is: .name(name)), space) }
        case .removeByKey(let column): [(template(where: column, is: .string(name.key)), space)]
        }
    }

    private func template(where column: String, is value: Value) -> Template {
        guard let index = fields.firstIndex(of: .column(column)) else {
            preconditionFailure("\(self) has no column \(column)")
        }
        var template = templateFields
        template[index] = .literal(value)
        return Template(template)
    }

    /// For example `("data", digest, user, maker)`.
    @usableFromInline package var description: String {
        let names = fields.map { field in
            switch field {
            case .tag(let tag): "\"\(tag)\""
            case .prefix(let prefix): "\"\(prefix)ID\""
            case .column(let name): name
            }
        }
        return "(\(names.joined(separator: ", ")))"
    }
}
