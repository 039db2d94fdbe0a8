import HexCoding
import Sodium

/// RDF Dataset Canonicalization (https://www.w3.org/TR/rdf-canon/): labels blank nodes so that equal graphs have equal N-Quads.
struct CanonicalGraph {
    private typealias Statement = DocumentGraph.Statement

    /// Gives labels to blank nodes in the order in which they are asked for (section 4.5).
    private struct Issuer {
        let prefix: String
        private(set) var order: [String] = []

        init(prefix: String) { self.prefix = prefix }

        func label(of node: String) -> String? { order.firstIndex(of: node).map { "\(prefix)\($0)" } }

        @discardableResult
        mutating func issue(_ node: String) -> String {
            if let label = label(of: node) { return label }
            order.append(node)
            return "\(prefix)\(order.count - 1)"
        }
    }

    private let statements: Set<Statement>
    /// The statements in which each blank node occurs.
    private var mentions: [String: [Statement]] = [:]
    private var firstDegreeHashes: [String: String] = [:]
    private var canonical = Issuer(prefix: "_:c14n")

    init(_ graph: DocumentGraph) {
        statements = graph.statements
        for statement in statements {
            for node in [statement.subject, statement.object] where Self.isBlank(node) {
                mentions[node, default: []].append(statement)
            }
        }
        for (node, statements) in mentions {
            firstDegreeHashes[node] = Self.hash(Self.lines(statements) { $0 == node ? "_:a" : "_:z" })
        }
        labelNodes()
    }

    var nQuads: String { Self.lines(statements) { canonical.label(of: $0) ?? $0 } }

    /// SHA-256 in hexadecimal digits.
    static func hash(_ text: String) -> String { Hex.encode(SHA256.hash(text)) }

    /// Section 4.4: nodes with a hash of their own come first. The others are told apart by their neighbours.
    private mutating func labelNodes() {
        let groups = Dictionary(grouping: mentions.keys) { firstDegreeHashes[$0] ?? "" }.sorted { $0.key < $1.key }
        for (_, nodes) in groups where nodes.count == 1 { canonical.issue(nodes[0]) }
        for (_, nodes) in groups where nodes.count > 1 {
            let results = nodes.filter { canonical.label(of: $0) == nil }.map { node in
                var issuer = Issuer(prefix: "_:b")
                issuer.issue(node)
                return nDegreeHash(of: node, issuer)
            }
            for node in results.sorted(by: { $0.hash < $1.hash }).flatMap(\.issuer.order) { canonical.issue(node) }
        }
    }

    /// Section 4.8.
    private func nDegreeHash(of node: String, _ issuer: Issuer) -> (hash: String, issuer: Issuer) {
        var neighbours: [String: [String]] = [:]
        for statement in mentions[node] ?? [] {
            let (position, other) = statement.subject == node ? ("o", statement.object) : ("s", statement.subject)
            guard let ownHash = firstDegreeHashes[other] else { continue }
            let identifier = canonical.label(of: other) ?? issuer.label(of: other) ?? ownHash
            neighbours[Self.hash(position + statement.predicate + identifier), default: []].append(other)
        }
        var (data, issuer) = ("", issuer)
        for (hash, nodes) in neighbours.sorted(by: { $0.key < $1.key }) {
            let paths = Self.permutations(of: nodes).map { path(through: $0, issuer) }
            guard let chosen = paths.min(by: { $0.text < $1.text }) else { continue }
            data += hash + chosen.text
            issuer = chosen.issuer
        }
        return (Self.hash(data), issuer)
    }

    private func path(through nodes: [String], _ issuer: Issuer) -> (text: String, issuer: Issuer) {
        var (text, copy) = ("", issuer)
        for node in nodes { text += canonical.label(of: node) ?? copy.issue(node) }
        for node in copy.order.dropFirst(issuer.order.count) {
            let result = nDegreeHash(of: node, copy)
            text += "\(copy.issue(node))<\(result.hash)>"
            copy = result.issuer
        }
        return (text, copy)
    }

    /// Our documents have at most a few equal neighbours of one blank node.
    private static func permutations(of nodes: [String]) -> [[String]] {
        guard nodes.count > 1 else { return [nodes] }
        return nodes.indices.flatMap { first in
            var rest = nodes
            let node = rest.remove(at: first)
            return permutations(of: rest).map { [node] + $0 }
        }
    }

    private static func isBlank(_ part: String) -> Bool { part.utf8.first == UInt8(ascii: "_") }

    /// The order is that of code points. Swift's own order of texts normalizes them first.
    private static func lines(_ statements: some Collection<Statement>, label: (String) -> String) -> String {
        func written(_ part: String) -> String { isBlank(part) ? label(part) : part }
        return statements.map { "\(written($0.subject)) \($0.predicate) \(written($0.object)) .\n" }
            .sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }.joined()
    }
}
