import Foundation
import TupleJSON

/// The RDF statements of a JSON-LD document (https://www.w3.org/TR/json-ld11-api/#deserialize-json-ld-to-rdf-algorithm).
/// It knows the shapes that this site writes. It is not fit for other instances' documents.
struct DocumentGraph {
    /// Each part is written as in N-Quads: `<iri>`, `_:label` or a literal.
    struct Statement: Hashable {
        var subject: String
        var predicate: String
        var object: String
    }

    private(set) var statements: Set<Statement> = []
    /// Members and types that no context defines. A signature does not cover them.
    private(set) var undefinedNames: Set<String> = []
    private let terms: [String: LinkedDataTerm]
    private var blankNodes = 0

    private static let rdf = "http://www.w3.org/1999/02/22-rdf-syntax-ns#"

    init(_ document: JSON) {
        terms = LinkedDataTerm.all(in: document["@context"] ?? .null)
        _ = node(document)
    }

    private mutating func node(_ object: JSON) -> String {
        let subject = object["id"]?.string.map { "<\($0)>" } ?? blankNode()
        for type in object.types {
            if let term = term(type) { add(subject, Self.rdf + "type", "<\(term.iri)>") }
        }
        guard case .object(let members) = object else { return subject }
        for member in members where !["@context", "id", "type", "signature"].contains(member.name) {
            guard let term = term(member.name) else { continue }
            for value in objects(member.value, term.values) { add(subject, term.iri, value) }
        }
        return subject
    }

    private mutating func objects(_ json: JSON, _ values: LinkedDataTerm.Values) -> [String] {
        switch (values, json) {
        case (.byLanguage, .object(let texts)):
            return texts.map { "\(Self.literal($0.value.string ?? ""))@\($0.name.lowercased())" }
        case (.ordered, _):
            var rest = "<\(Self.rdf)nil>"
            for element in objects(json, .plain).reversed() {
                let cell = blankNode()
                add(cell, Self.rdf + "first", element)
                add(cell, Self.rdf + "rest", rest)
                rest = cell
            }
            return [rest]
        case (_, .array(let elements)): return elements.flatMap { objects($0, values) }
        case (_, .object): return [node(json)]
        case (.links, .string(let address)): return ["<\(address)>"]
        default:
            guard let (text, ownType) = Self.lexicalForm(of: json) else { return [] }
            let type = if case .typed(let type) = values { type } else { ownType.map { LinkedDataTerm.schema + $0 } }
            return [Self.literal(text) + (type.map { "^^<\($0)>" } ?? "")]
        }
    }

    private mutating func term(_ name: String) -> LinkedDataTerm? {
        if terms[name] == nil { undefinedNames.insert(name) }
        return terms[name]
    }

    private mutating func blankNode() -> String {
        blankNodes += 1
        return "_:\(blankNodes)"
    }

    private mutating func add(_ subject: String, _ predicate: String, _ object: String) {
        statements.insert(Statement(subject: subject, predicate: "<\(predicate)>", object: object))
    }

    // MARK: - Literals

    private static func lexicalForm(of json: JSON) -> (text: String, type: String?)? {
        switch json {
        case .string(let text): return (text, nil)
        case .bool(let flag): return ("\(flag)", "boolean")
        case .int(let number): return ("\(number)", "integer")
        case .double(let number):
            if let whole = Int64(exactly: number) { return ("\(whole)", "integer") }
            // 0.25 is written as 2.5E-1, and 0.5 as 5.0E-1.
            let parts = String(format: "%.15E", number).split(separator: "E")
            var mantissa = parts[0]
            while mantissa.hasSuffix("0"), !mantissa.hasSuffix(".0") { mantissa.removeLast() }
            return ("\(mantissa)E\(Int(parts[1]) ?? 0)", "double")
        default: return nil
        }
    }

    private static let escapes: [Unicode.Scalar: String] = [
        "\u{8}": "\\b", "\t": "\\t", "\n": "\\n", "\u{C}": "\\f", "\r": "\\r", "\"": "\\\"", "\\": "\\\\",
    ]

    private static func literal(_ text: String) -> String {
        var literal = "\"".unicodeScalars
        for scalar in text.unicodeScalars {
            switch scalar.value {
            case 0..<0x20, 0x22, 0x5C, 0x7F, 0xFFFE, 0xFFFF:
                literal += (escapes[scalar] ?? String(format: "\\u%04X", scalar.value)).unicodeScalars
            default: literal.append(scalar)
            }
        }
        return String(literal) + "\""
    }
}
