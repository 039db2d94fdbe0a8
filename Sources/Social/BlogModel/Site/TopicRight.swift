import RecordCoding
import TupleSpace

/// The tags of the tuples in `BlogSpaces.topics`. Two limit a topic, and two give a user a right there.
package enum TopicRight {
    package static let restricted = "restricted"
    package static let isPrivate = "private"
    package static let poster = "poster"
    package static let reader = "reader"

    static let shapes =
        [restricted, isPrivate].map { shape($0, namesUser: false, afterRestore: .addedFromLatestState) }
        + [poster, reader].map { shape($0, namesUser: true, afterRestore: .ifInLatestState) }

    static func shape(_ tag: String, namesUser: Bool, afterRestore: RestoreRule) -> RecordShape {
        RecordShape(
            [.tag(tag), .column("topic")] + (namesUser ? [.column("user")] : []), in: BlogSpaces.topics,
            limits: .servers(.small, .onePer(namesUser ? "topic and account" : "topic")),
            onAccountDeletion: namesUser ? .remove(whereNamedIn: ["user"]) : .unaffected, afterRestore: afterRestore)
    }

    // The tag is a column here, so that one format serves two kinds.
    private enum LimitColumn: Int, CaseIterable { case tag, topic }
    private enum GrantColumn: Int, CaseIterable { case tag, topic, user }
    private static let limit = RecordFormat<LimitColumn>(nil)
    private static let grant = RecordFormat<GrantColumn>(nil)
    /// The same in both formats.
    package static let topicPosition = limit.position(of: .topic)

    /// One of these tuples.
    package struct Row: Equatable, Sendable {
        package let tag: String
        package let topic: String
        /// Nil in a tuple that limits the topic.
        package let user: String?

        package init?(_ fields: [String]) {
            guard (2...3).contains(fields.count) else { return nil }
            tag = fields[grant.position(of: .tag)]
            topic = fields[topicPosition]
            user = fields.count == 3 ? fields[grant.position(of: .user)] : nil
        }
    }

    /// - Parameter user: nil for a tuple that limits the topic.
    package static func fields(_ tag: String, topic: String, user: AccountName?) -> [Value] {
        guard let user else {
            return limit.fields {
                switch $0 {
                case .tag: .string(tag)
                case .topic: .string(topic)
                }
            }
        }
        return grant.fields {
            switch $0 {
            case .tag: .string(tag)
            case .topic: .string(topic)
            case .user: .name(user)
            }
        }
    }

    /// Finds the tuples that limit topics. Nil matches anything.
    package static func limits(_ tag: String? = nil, of topic: String? = nil) -> Template {
        limit.template([.tag: tag.map { .string($0) }, .topic: topic.map { .string($0) }])
    }

    /// Finds the tuples that give users a right.
    package static func grants(_ tag: String? = nil, in topic: String? = nil, to user: AccountName? = nil) -> Template {
        grant.template([
            .tag: tag.map { .string($0) }, .topic: topic.map { .string($0) }, .user: user.map { .name($0) },
        ])
    }

    package static func topic(of stored: StoredTuple) -> String? { stored.tuple.fields[topicPosition].text }
    package static func user(of stored: StoredTuple) -> AccountName? {
        stored.tuple.fields[grant.position(of: .user)].name
    }
}
