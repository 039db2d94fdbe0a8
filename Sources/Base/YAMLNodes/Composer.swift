/// Builds nodes from events, and stops reading as soon as a limit is exceeded.
struct Composer {
    /// A finished node, and its share of the limits.
    private struct Measured {
        let node: YAMLNode
        /// The levels of sequences and mappings. A scalar has none.
        let height: Int
        let nodes: Int
        let textBytes: Int
    }

    private let reader: EventReader
    /// A node is entered only when it is finished, so it cannot contain an alias of itself.
    private var anchors: [String: Measured] = [:]
    private var nodes = 0
    private var textBytes = 0

    init(_ reader: EventReader) { self.reader = reader }

    mutating func document() throws(YAMLError) -> YAMLNode? {
        var root: YAMLNode?
        while true {
            let event = try reader.next()
            if event.kind == .streamEnd { return root }
            guard event.kind == .documentStart else { continue }
            guard root == nil else { throw YAMLError(.secondDocument, line: event.line) }
            root = try node(from: reader.next(), depth: 0).node
        }
    }

    /// - Parameter depth: the number of sequences and mappings around the node.
    private mutating func node(from first: Event, depth: Int) throws(YAMLError) -> Measured {
        let before = (nodes: nodes, textBytes: textBytes)
        let content: YAMLNode.Content
        var height = 0
        // An alias means the anchor that began last, even if an earlier node has the same anchor.
        if let anchor = first.anchor { anchors[anchor] = nil }
        switch first.kind {
        case .alias(let name):
            guard let target = anchors[name] else { throw YAMLError(.unknownAlias(name), line: first.line) }
            try count(nodes: target.nodes, textBytes: target.textBytes, depth: depth + target.height, at: first)
            (content, height) = (target.node.content, target.height)
        case .scalar(let scalar):
            try count(nodes: 1, textBytes: scalar.text.utf8.count, depth: depth, at: first)
            content = .scalar(scalar)
        default:
            try count(nodes: 1, textBytes: 0, depth: depth + 1, at: first)
            (content, height) = try first.kind == .mappingStart ? mapping(depth: depth + 1) : sequence(depth: depth + 1)
        }
        let measured = Measured(
            node: YAMLNode(content: content, line: first.line), height: height, nodes: nodes - before.nodes,
            textBytes: textBytes - before.textBytes)
        if let anchor = first.anchor, anchors[anchor] == nil { anchors[anchor] = measured }
        return measured
    }

    private mutating func sequence(depth: Int) throws(YAMLError) -> (YAMLNode.Content, height: Int) {
        var items: [YAMLNode] = []
        var height = 0
        while let item = try nextChild(depth: depth) {
            items.append(item.node)
            height = max(height, item.height)
        }
        return (.sequence(items), height + 1)
    }

    private mutating func mapping(depth: Int) throws(YAMLError) -> (YAMLNode.Content, height: Int) {
        var entries: [YAMLNode.Entry] = []
        var lines: [String: Int] = [:]
        var height = 0
        while let key = try nextChild(depth: depth)?.node {
            guard let name = key.scalar?.text else { throw YAMLError(.keyIsNotScalar, line: key.line) }
            let value = try node(from: reader.next(), depth: depth)
            if let first = lines.updateValue(key.line, forKey: name) {
                throw YAMLError(.repeatedKey(name, firstLine: first), line: key.line)
            }
            entries.append(YAMLNode.Entry(key: name, line: key.line, value: value.node))
            height = max(height, value.height)
        }
        return (.mapping(entries), height + 1)
    }

    /// Returns nil at the end of the sequence or mapping.
    private mutating func nextChild(depth: Int) throws(YAMLError) -> Measured? {
        let event = try reader.next()
        return event.kind == .collectionEnd ? nil : try node(from: event, depth: depth)
    }

    private mutating func count(nodes added: Int, textBytes bytes: Int, depth: Int, at event: Event) throws(YAMLError) {
        nodes += added
        textBytes += bytes + event.tagBytes
        guard depth <= YAMLLimits.depth else { throw YAMLError(.tooDeep, line: event.line) }
        guard nodes <= YAMLLimits.nodes else { throw YAMLError(.tooManyNodes, line: event.line) }
        guard textBytes <= YAMLLimits.textBytes else { throw YAMLError(.tooMuchText, line: event.line) }
    }
}
