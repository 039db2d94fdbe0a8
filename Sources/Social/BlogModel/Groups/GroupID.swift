import BlogText
import Sodium

/// Identifies a group by its topic. That is a random word which no hashtag can spell, or the name of a private topic that an admin made.
package struct GroupID: Hashable, Comparable, Sendable {
    /// The topic's key.
    package let topic: String
    /// Whether the group is a private topic, which posts name with `#`.
    package let isHashtag: Bool

    package static let everybody = GroupID(topic: topicOfEverybody)
    private static let topicOfEverybody = "!everybody"
    private static let digits = 16
    private static let hashtagPrefix = "topic-"

    package init(topic: String) {
        self.topic = Spelling.key(topic)
        isHashtag = !Self.isReserved(self.topic)
    }

    /// The group that has this topic, if that is private.
    package init(of topic: PostTopic) { self = topic.group ?? GroupID(topic: topic.text) }

    /// Nil if a hashtag can have this topic.
    init?(reserved topic: String) {
        guard Self.isReserved(topic) else { return nil }
        (self.topic, isHashtag) = (topic, false)
    }

    /// Reads `text`.
    package init?(_ text: String) {
        let isHashtag = text.hasPrefix(Self.hashtagPrefix)
        self.init(topic: isHashtag ? String(text.dropFirst(Self.hashtagPrefix.count)) : "!" + text)
        guard isHashtag == self.isHashtag else { return nil }
    }

    package static func random() -> GroupID {
        GroupID(topic: "!" + RandomBytes.make(digits).map { String($0 % 16, radix: 16) }.joined())
    }

    /// The form for addresses and commands.
    package var text: String { isHashtag ? Self.hashtagPrefix + topic : String(topic.dropFirst()) }

    /// Whether only a group can have this topic. The answer does not tell whether that group exists.
    private static func isReserved(_ topic: String) -> Bool {
        var copy = topic
        return copy.withUTF8 { bytes in
            guard bytes.first == UInt8(ascii: "!") else { return false }
            guard bytes.count == digits + 1 else { return topic == topicOfEverybody }
            return bytes.dropFirst().allSatisfy { $0 &- UInt8(ascii: "0") < 10 || $0 &- UInt8(ascii: "a") < 6 }
        }
    }

    package static func < (one: Self, other: Self) -> Bool { one.topic < other.topic }
}
