import BlogText

/// Where a post was posted. Tuples, forms and APIs have one string for this, which only `init` and `text` convert.
package enum PostTopic: Hashable, Sendable {
    /// The author chose none.
    case none
    /// A name in its author's spelling. An admin may have made it private. Programs can write any text here.
    case hashtag(String)
    /// A group that no hashtag can name. It may not exist.
    case group(GroupID)

    private static let textOfNone = "general"

    package init(_ text: String) {
        self = GroupID(reserved: text).map { .group($0) } ?? (text == Self.textOfNone ? .none : .hashtag(text))
    }

    package var text: String {
        switch self {
        case .none: Self.textOfNone
        case .hashtag(let name): name
        case .group(let id): id.topic
        }
    }

    /// All spellings of a topic have the same key.
    package var key: String { if case .hashtag(let name) = self { Spelling.key(name) } else { text } }

    /// The word that readers see, and that searches and spam rules match.
    package var hashtag: String? { if case .hashtag(let name) = self, !name.isEmpty { name } else { nil } }

    package var group: GroupID? { if case .group(let id) = self { id } else { nil } }
    package var isGroup: Bool { if case .group = self { true } else { false } }
}

extension PostTopic: ExpressibleByStringLiteral {
    package init(stringLiteral text: String) { self.init(text) }
}

extension DefaultStringInterpolation {
    /// Warnings are errors, so no text shows the name of a case, or a group's random topic, by accident.
    @available(*, deprecated, message: "interpolate 'hashtag' or 'text'")
    package mutating func appendInterpolation(_ topic: PostTopic) { appendLiteral(topic.text) }
}
