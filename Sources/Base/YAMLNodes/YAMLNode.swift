/// A value in a YAML document. Aliases are already replaced by their values.
public struct YAMLNode: Equatable, Sendable {
    public enum Content: Equatable, Sendable {
        case scalar(YAMLScalar)
        case sequence([YAMLNode])
        /// The entries in the order of the document. Their keys are all different.
        case mapping([Entry])
    }

    public struct Entry: Equatable, Sendable {
        public let key: String
        /// The line of the key.
        public let line: Int
        public let value: YAMLNode
    }

    public let content: Content
    /// The line in which the value or its alias begins, counted from 1.
    public let line: Int

    /// Reads a text with at most one document. The merge key `<<` is an ordinary key, and all tags except `!!str` are
    /// ignored.
    /// - Returns: nil if the text has only white space and comments.
    /// - Throws: also if the document exceeds one of the `YAMLLimits`.
    public static func parse(_ text: String) throws(YAMLError) -> YAMLNode? {
        var composer = Composer(try EventReader(text))
        return try composer.document()
    }

    public var scalar: YAMLScalar? { if case .scalar(let scalar) = content { scalar } else { nil } }
    public var sequence: [YAMLNode]? { if case .sequence(let items) = content { items } else { nil } }
    public var mapping: [Entry]? { if case .mapping(let entries) = content { entries } else { nil } }

    /// The value of a key, or nil if this is no mapping or lacks the key.
    public subscript(key: String) -> YAMLNode? { mapping?.first { $0.key == key }?.value }
}
