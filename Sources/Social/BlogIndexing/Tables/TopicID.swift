/// The number that stands for a topic in one `TopicTable` of one server. Tables assign numbers from 0 to `max`.
package struct TopicID: Hashable, Comparable, BitwiseCopyable, Sendable {
    package let rawValue: Int32

    @inlinable package init(rawValue: Int32) { self.rawValue = rawValue }

    /// Stands in for the topic of a post that is not in the public timeline. No table has it.
    @inlinable package static var notPublic: Self { Self(rawValue: -1) }
    static var zero: Self { Self(rawValue: 0) }
    static var max: Self { Self(rawValue: .max) }

    /// The next number to assign. It wraps around after `max`.
    var next: Self { self == .max ? .zero : Self(rawValue: rawValue + 1) }

    @inlinable package static func == (one: Self, other: Self) -> Bool { one.rawValue == other.rawValue }
    @inlinable package static func < (one: Self, other: Self) -> Bool { one.rawValue < other.rawValue }
    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(rawValue) }
}

extension TopicID: StoredKey {
    init(bits: UInt64) { rawValue = Int32(truncatingIfNeeded: bits) }
    var bits: UInt64 { UInt64(UInt32(bitPattern: rawValue)) }
}

/// A topic of the local timeline, with the table that its id belongs to.
package enum ListedTopic: Hashable, Comparable, Sendable {
    /// It has at least one public post.
    case `public`(TopicID)
    /// All its posts are only for members: see `MembersTable`.
    case membersOnly(TopicID)

    /// One number for both tables. Its order breaks ties between topics.
    private var rank: Int32 {
        switch self {
        case .public(let id): id.rawValue
        case .membersOnly(let id): ~id.rawValue
        }
    }

    package static func < (one: Self, other: Self) -> Bool { one.rank < other.rank }
    package func hash(into hasher: inout Hasher) { hasher.combine(rank) }
}
