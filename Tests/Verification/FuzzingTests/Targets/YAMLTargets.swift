import YAMLNodes

extension FuzzTarget {
    static let yaml = [
        // The target writes out the values that aliases repeat.
        FuzzTarget(
            "yaml", decoders: ["YAMLNodes.YAMLNode.parse(_:)"], factor: 1_024, base: 4 << 20,
            seeds: { yamlSeeds.map { Array($0.utf8) } }, check: checkYAML)
    ]

    /// The most nodes and bytes of a document that is written again.
    private static let rewrittenSize = 20_000

    private static let yamlSeeds = [
        "name: a # comment\nports:\n  - 80\n  - {tls: yes, at: ~}\n",
        "[0x1F, -0b11, 017, 0o17, 1_000, 1:30, 1:30.5, -1.5e3, 9223372036854775807, Off]",
        "%YAML 1.1\n%TAG !e! tag:a.example,2026:\n---\n? !e!key a\n: !!str 1\n...\n",
        "a: &a [x, y]\nb: &b [*a, *a, *a]\nc: &c [*b, *b, *b]\n<<: *c\n",
        "block: |+\n  one\n\nfolded: >2-\n  two\n  three\nquoted: \"\\0\\u00e4\\\n  b\"\nsingle: 'it''s'\n",
        "a: 1\na: 2\n---\nb", String(repeating: "[", count: 64) + String(repeating: "]", count: 64),
    ]

    /// A document keeps the limits, its lines exist, and it stays the same when it is written in flow style and read again.
    private static func checkYAML(_ input: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        let text = String(decoding: input, as: UTF8.self)
        // libyaml ends the last line itself.
        let lines = 1...(2 + text.unicodeScalars.count { "\r\n\u{85}\u{2028}\u{2029}".unicodeScalars.contains($0) })
        let root: YAMLNode?
        do {
            root = try YAMLNode.parse(text)
        } catch {
            try require(lines.contains(error.line) && !error.description.isEmpty, "an error in line \(error.line)")
            return .refused
        }
        guard let root else { return .refused }
        var (nodes, textBytes) = (0, 0)
        try visit(root, depth: 0) { node, depth in
            nodes += 1 + (node.mapping?.count ?? 0)
            textBytes += node.scalar?.text.utf8.count ?? node.mapping?.reduce(0) { $0 + $1.key.utf8.count } ?? 0
            try require(depth <= YAMLLimits.depth && lines.contains(node.line), "a node in line \(node.line)")
        }
        try require(nodes <= YAMLLimits.nodes && textBytes <= YAMLLimits.textBytes, "the document is too large")
        guard nodes + textBytes <= rewrittenSize else { return .accepted }
        try visit(root, depth: 0) { node, _ in try checkMeaning(of: node) }
        let written = flow(root)
        let again = try? YAMLNode.parse(String(decoding: tamper(Array(written.utf8)), as: UTF8.self))
        try require(again.map(flow) == written, "the document changes when it is written: \(written)")
        return .accepted
    }

    private static func checkMeaning(of node: YAMLNode) throws {
        if let keys = node.mapping?.map(\.key) { try require(Set(keys).count == keys.count, "a key is repeated") }
        guard let scalar = node.scalar else { return }
        let meanings = [scalar.isNull, scalar.bool != nil, scalar.int != nil || scalar.double != nil]
        try require(meanings.count { $0 } <= 1 && scalar.double?.isFinite != false, "\(scalar.text) is ambiguous")
        guard let int = scalar.int, let decimal = Int(scalar.text), String(decimal) == scalar.text else { return }
        try require(int == decimal, "\(scalar.text) is read as \(int)")
    }

    private static func visit(_ node: YAMLNode, depth: Int, _ body: (YAMLNode, Int) throws -> Void) throws {
        try body(node, depth)
        for child in node.sequence ?? node.mapping?.map(\.value) ?? [] { try visit(child, depth: depth + 1, body) }
    }

    private static func flow(_ node: YAMLNode) -> String {
        switch node.content {
        case .scalar(let scalar): quoted(scalar.text)
        case .sequence(let items): "[" + items.map(flow).joined(separator: ",") + "]"
        case .mapping(let entries):
            "{" + entries.map { "? \(quoted($0.key)) : \(flow($0.value))" }.joined(separator: ",") + "}"
        }
    }

    private static func quoted(_ text: String) -> String {
        var quoted = "\""
        for scalar in text.unicodeScalars {
            let digits = String(scalar.value, radix: 16)
            let isLetter = ("a"..."z").contains(scalar)
            quoted += isLetter ? String(scalar) : "\\U" + String(repeating: "0", count: 8 - digits.count) + digits
        }
        return quoted + "\""
    }
}
