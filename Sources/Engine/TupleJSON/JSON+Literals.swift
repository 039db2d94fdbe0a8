// These literals let code show a large answer as it will look.

extension JSON: ExpressibleByDictionaryLiteral, ExpressibleByArrayLiteral, ExpressibleByStringLiteral,
    ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral, ExpressibleByNilLiteral
{
    package init(dictionaryLiteral members: (String, JSON)...) { self = .object(members.map { Member($0.0, $0.1) }) }
    package init(arrayLiteral elements: JSON...) { self = .array(elements) }
    package init(stringLiteral text: String) { self = .string(text) }
    package init(integerLiteral number: Int64) { self = .int(number) }
    package init(booleanLiteral value: Bool) { self = .bool(value) }
    package init(nilLiteral: ()) { self = .null }

    package static func count(_ number: Int) -> JSON { .int(Int64(number)) }
    package static func text(_ text: String?) -> JSON { text.map { .string($0) } ?? .null }

    /// The members of both objects.
    package func adding(_ other: JSON) -> JSON {
        guard case .object(let members) = self, case .object(let more) = other, !more.isEmpty else { return self }
        return .object(members + more)
    }

    /// The value of an object's member; nil if there is none.
    package subscript(name: String) -> JSON? {
        guard case .object(let members) = self else { return nil }
        return members.first { $0.name == name }?.value
    }
}
