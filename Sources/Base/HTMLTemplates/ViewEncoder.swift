/// Collects the values of a view for its template. `Mirror` would take several times as long.
final class ViewEncoder: Encoder {
    /// The error for enums without raw values, and for subclasses. No tag could read them.
    private struct NestedContainers: Error, CustomStringConvertible {
        var type: String
        var description: String { "\(type) uses nested containers" }
    }

    private enum Shape { case single, list, fields, nested }

    @exclusivity(unchecked) private var shape = Shape.single
    @exclusivity(unchecked) fileprivate var single: ViewValue?
    @exclusivity(unchecked) fileprivate var elements: [ViewValue] = []
    @exclusivity(unchecked) fileprivate var fields: [ViewValue.Field] = []

    var codingPath: [any CodingKey] { [] }
    var userInfo: [CodingUserInfoKey: Any] { [:] }

    /// Converts a view to the form that tags read. The result is nil if the view is nil, or if its `encode(to:)` writes nothing.
    static func value<View: Encodable>(of view: View) throws -> ViewValue? {
        // The most common types need no encoder of their own. `as?` would take longer than encoding them.
        if View.self == HTML.self { return .html(unsafeBitCast(view, to: HTML.self)) }
        if View.self == String.self { return .text(unsafeBitCast(view, to: String.self)) }
        if View.self == [HTML].self { return .list(unsafeBitCast(view, to: [HTML].self).map(ViewValue.html)) }
        let encoder = ViewEncoder()
        try view.encode(to: encoder)
        switch encoder.shape {
        case .single: return encoder.single
        case .list: return .list(encoder.elements)
        case .fields: return .fields(encoder.fields)
        case .nested: throw NestedContainers(type: "\(View.self)")
        }
    }

    func container<Key: CodingKey>(keyedBy: Key.Type) -> KeyedEncodingContainer<Key> {
        shape = .fields
        fields.reserveCapacity(8)
        return KeyedEncodingContainer(FieldsContainer(encoder: self))
    }

    func unkeyedContainer() -> any UnkeyedEncodingContainer {
        shape = .list
        return ListContainer(encoder: self)
    }

    func singleValueContainer() -> any SingleValueEncodingContainer { SingleContainer(encoder: self) }

    /// Requests for nested containers cannot throw. So they get an encoder that nobody reads, and `value(of:)` throws afterwards.
    fileprivate func refuseNesting() -> ViewEncoder {
        shape = .nested
        return ViewEncoder()
    }
}

private struct FieldsContainer<Key: CodingKey>: KeyedEncodingContainerProtocol {
    let encoder: ViewEncoder
    var codingPath: [any CodingKey] { [] }

    func encodeNil(forKey key: Key) {}
    func encodeIfPresent(_ value: String?, forKey key: Key) { if let value { add(.text(value), key) } }
    func encode(_ value: Bool, forKey key: Key) { add(.truth(value), key) }
    func encode(_ value: String, forKey key: Key) { add(.text(value), key) }
    func encode(_ value: Int, forKey key: Key) { add(.text(String(value)), key) }

    func encode(_ value: some Encodable, forKey key: Key) throws {
        if let value = try ViewEncoder.value(of: value) { add(value, key) }
    }

    private func add(_ value: ViewValue, _ key: Key) {
        encoder.fields.append(.init(name: FieldName(key.stringValue), value: value))
    }

    func nestedContainer<Inner: CodingKey>(keyedBy keys: Inner.Type, forKey: Key) -> KeyedEncodingContainer<Inner> {
        encoder.refuseNesting().container(keyedBy: keys)
    }
    func nestedUnkeyedContainer(forKey: Key) -> any UnkeyedEncodingContainer {
        encoder.refuseNesting().unkeyedContainer()
    }
    func superEncoder() -> any Encoder { encoder.refuseNesting() }
    func superEncoder(forKey: Key) -> any Encoder { encoder.refuseNesting() }
}

private struct ListContainer: UnkeyedEncodingContainer {
    let encoder: ViewEncoder
    var codingPath: [any CodingKey] { [] }
    var count: Int { encoder.elements.count }

    func encodeNil() {}

    func encode(_ element: some Encodable) throws {
        if let value = try ViewEncoder.value(of: element) { encoder.elements.append(value) }
    }

    func nestedContainer<Inner: CodingKey>(keyedBy keys: Inner.Type) -> KeyedEncodingContainer<Inner> {
        encoder.refuseNesting().container(keyedBy: keys)
    }
    func nestedUnkeyedContainer() -> any UnkeyedEncodingContainer { encoder.refuseNesting().unkeyedContainer() }
    func superEncoder() -> any Encoder { encoder.refuseNesting() }
}

private struct SingleContainer: SingleValueEncodingContainer {
    let encoder: ViewEncoder
    var codingPath: [any CodingKey] { [] }

    func encodeNil() {}
    func encode(_ value: Bool) { encoder.single = .truth(value) }
    func encode(_ value: String) { encoder.single = .text(value) }
    func encode(_ value: Int) { encoder.single = .text(String(value)) }

    func encode<Value: Encodable>(_ value: Value) throws {
        // All other numbers encode themselves by calling this method, so asking them again would never end.
        encoder.single = Value.self is any Numeric.Type ? .text("\(value)") : try ViewEncoder.value(of: value)
    }
}
