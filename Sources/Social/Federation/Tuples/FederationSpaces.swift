import TupleSpace

/// The spaces that exist only for federation. Their names begin with `federation`, because programs may use shorter ones already.
///
/// Remote follows, likes, boosts and blocks are in the same spaces as local ones. So are remote posts, which are limited posts.
package enum FederationSpaces {
    /// Activities that other instances must learn of: see `OutboxEntry`.
    package static let out = "federation out"
    /// The delivery progress of other instances: see `HostRecord` and `LateRecord`. The space also holds the claim of
    /// the server that delivers: `("sender", state, number)`.
    package static let hosts = "federation hosts"
    /// Remote actors: see `RemotePerson` and `RemoteFollow`.
    package static let people = "federation people"
    /// Digests of activities that were applied: see `SeenActivity`.
    package static let marks = "federation marks"
    /// Rules for other instances: see `HostRule`.
    package static let rules = "federation rules"

    package static let all = [out, hosts, people, marks, rules]
}

extension Value {
    var text: String? { if case .string(let text) = self { text } else { nil } }
    var id: UInt64? { if case .int(let number) = self { UInt64(exactly: number) } else { nil } }
    var tupleID: TupleID? { id.map(TupleID.init) }
    var entries: [MapEntry] { if case .map(let entries) = self { entries } else { [] } }
    var elements: [Value] { if case .list(let elements) = self { elements } else { [] } }

    static func id(_ id: UInt64) -> Value { .int(Int64(clamping: id)) }
    static func id(_ id: TupleID) -> Value { .id(id.rawValue) }

    /// A map without empty entries. Its keys are sorted, as they must be.
    static func map(_ entries: KeyValuePairs<String, Value?>) -> Value {
        .map(
            entries.compactMap { key, value in value.map { MapEntry(key: key, value: $0) } }
                .sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
    }

    /// Nil for an empty text, which is left out of maps.
    static func written(_ text: String) -> Value? { text.isEmpty ? nil : .string(text) }
}

extension [Value.MapEntry] {
    subscript(key: String) -> Value? { first { $0.key == key }?.value }
}

extension Transaction.TupleExpression {
    init(_ values: [Value]) { self.init(values.map { Transaction.Field.value($0) }) }
}

extension Transaction.TemplateExpression {
    init(_ template: Template) { self.init(template.fields.map { .plain($0) }) }
}

extension Transaction.Step {
    static func write(_ values: [Value], to space: String, lease: Timeout = .forever) -> Transaction.Step {
        .write(space: space, .init(values), lease: lease)
    }
}
