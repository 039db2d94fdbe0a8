import TupleSpace

/// A kind of tuple that begins with its tag and its owner: a `Fact` or a `PersonalRecord`. The owner's programs may write most of these, too.
package protocol OwnedKind: RawRepresentable<String>, CaseIterable, Sendable {
    var layout: OwnedLayout { get }
    /// `RecordRule.standard` must say the same, so a change needs a new feature level.
    var limits: RecordLimits { get }
}

package struct OwnedLayout: Sendable {
    let space: String
    /// The fields after the owner.
    let columns: [OwnedColumn]
    let onAccountDeletion: DeletionRule<String>
    let afterRestore: RestoreRule

    init(
        _ space: String, _ columns: [OwnedColumn], _ onAccountDeletion: DeletionRule<String>,
        _ afterRestore: RestoreRule
    ) {
        self.space = space
        self.columns = columns
        self.onAccountDeletion = onAccountDeletion
        self.afterRestore = afterRestore
    }

    /// The owner of such a tuple.
    package static func owner(of stored: StoredTuple) -> AccountName? { stored.tuple.fields.dropFirst().first?.name }

    /// Finds all tuples of an owner, also of kinds that this release does not know.
    package static func templates(ownedBy name: AccountName) -> [(template: Template, space: String)] {
        Fact.arities.flatMap { space, arities in
            arities.map { (Template([.any, .literal(.name(name))] + Array(repeating: .any, count: $0 - 2)), space) }
        }
    }

    /// The same with every number of fields, because a member's programs may write any.
    package static func templates(ofAnyLengthOwnedBy name: AccountName) -> [(template: Template, space: String)] {
        [BlogSpaces.relations, BlogSpaces.own].flatMap { space in
            (0...Limits.fieldsPerTuple - 2).map {
                (Template([.any, .literal(.name(name))] + Array(repeating: .any, count: $0)), space)
            }
        }
    }

    /// Finds all tuples about a post: its likes, replies, edits, votes, bookmarks and pins, also of kinds that this release does not know.
    package static func templates(about post: TupleID) -> [(template: Template, space: String)] {
        let id = Value.id(post)
        return [
            (Template([.any, .any, .literal(id), .any]), BlogSpaces.relations),
            (Template([.any, .any, .literal(id), .any, .any]), BlogSpaces.relations),
            (FactKind.bookmark.template(about: id), BlogSpaces.own),
            (PersonalRecord.Kind.pin.template(about: id), BlogSpaces.relations),
        ]
    }

    /// Finds an owner's likes, boosts and other relations with four fields.
    package static func reactions(by name: AccountName) -> Template {
        Template([.any, .literal(.name(name)), .any, .any])
    }
}

/// The tuple of a `Fact` or a `PersonalRecord`, read by the columns of its kind.
struct OwnedRow {
    /// The tag and the owner come before the columns.
    static var firstColumn: Int { 2 }

    let tag: String
    let owner: AccountName
    private let fields: [Value]

    init?(_ fields: [Value]) {
        guard (3...5).contains(fields.count), let tag = fields[0].text, let owner = fields[1].name else { return nil }
        self.tag = tag
        self.owner = owner
        self.fields = fields
    }

    /// The fields after the owner.
    var values: ArraySlice<Value> { fields[Self.firstColumn...] }

    /// Null if there is no such column, or the tuple is too short.
    subscript(column: OwnedColumn, of columns: [OwnedColumn]) -> Value {
        guard let index = columns.firstIndex(of: column), Self.firstColumn + index < fields.count else { return .null }
        return fields[Self.firstColumn + index]
    }
}

extension DeletionRule<String> {
    /// The tuple goes only with its owner.
    static var withOwner: Self { .remove(whereNamedIn: ["owner"]) }

    /// The tuple also goes with the account that a column names.
    static func withOwner(or column: OwnedColumn) -> Self { .remove(whereNamedIn: ["owner", column.label]) }
}

extension OwnedKind {
    package var shape: RecordShape {
        let layout = layout
        return RecordShape(
            [.tag(rawValue), .column("owner")] + layout.columns.map { .column($0.label) }, in: layout.space,
            limits: limits, onAccountDeletion: layout.onAccountDeletion, afterRestore: layout.afterRestore)
    }

    /// Finds the tuples of this kind. Nil matches anything.
    /// - Parameter subject: the first field after the owner, such as a post or a user.
    package func template(by owner: AccountName? = nil, about subject: Value? = nil) -> Template {
        let known: [Value?] = [.string(rawValue), owner.map { .name($0) }, subject]
        return Template(
            known.map { $0.map { .literal($0) } ?? .any } + Array(repeating: .any, count: layout.columns.count - 1))
    }

    /// Finds the tuples of this kind with these values. Nil matches anything.
    package func template(by owner: AccountName?, _ known: [OwnedColumn: Value?]) -> Template {
        let values: [Value?] = [.string(rawValue), owner.map { .name($0) }] + layout.columns.map { known[$0] ?? nil }
        return Template(values.map { $0.map { .literal($0) } ?? .any })
    }

    func fields(by owner: AccountName, _ values: KeyValuePairs<OwnedColumn, Value>) -> [Value] {
        assertComplete(values)
        var fields: [Value] = []
        fields.reserveCapacity(OwnedRow.firstColumn + values.count)
        fields.append(.string(rawValue))
        fields.append(.name(owner))
        for (_, value) in values { fields.append(value) }
        return fields
    }

    /// Writes a tuple whose values may come from earlier steps of the same transaction.
    package func step(by owner: AccountName, _ values: KeyValuePairs<OwnedColumn, Transaction.Field>)
        -> Transaction.Step
    {
        assertComplete(values)
        let head: [Transaction.Field] = [.value(.string(rawValue)), .value(.name(owner))]
        return .write(space: layout.space, .init(head + values.map(\.value)), lease: .forever)
    }

    /// A writer must name all columns of the layout, in their order.
    func assertComplete<Field>(_ values: KeyValuePairs<OwnedColumn, Field>) {
        assert(values.map(\.key) == layout.columns, "\(shape) has other columns")
    }
}
