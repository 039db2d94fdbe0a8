import TupleSpace

/// The tags of the tuples in `BlogSpaces.topics`. Two limit a topic, and two give a user a right there.
enum TopicRight {
    static let restricted = "restricted"
    static let isPrivate = "private"
    static let poster = "poster"
    static let reader = "reader"

    static let shapes =
        [restricted, isPrivate].map {
            RecordShape(
                [.tag($0), .column("topic")], in: BlogSpaces.topics, limits: .servers(.small, .onePer("topic")),
                onAccountDeletion: .unaffected,
                afterRestore: .addedFromLatestState)
        }
        + [poster, reader].map {
            RecordShape(
                [.tag($0), .column("topic"), .column("user")], in: BlogSpaces.topics,
                limits: .servers(.small, .onePer("topic and account")),
                onAccountDeletion: .remove(whereNamedIn: ["user"]), afterRestore: .ifInLatestState)
        }

    /// One of these tuples.
    struct Row: Equatable, Sendable {
        let tag: String
        let topic: String
        /// Nil in a tuple that limits the topic.
        let user: String?

        init?(_ fields: [String]) {
            guard (2...3).contains(fields.count) else { return nil }
            tag = fields[0]
            topic = fields[1]
            user = fields.count == 3 ? fields[2] : nil
        }
    }

    /// Finds the tuples that limit topics. Nil matches anything.
    static func limits(_ tag: String? = nil, of topic: String? = nil) -> Template { .strings(tag, topic) }

    /// Finds the tuples that give users a right.
    static func grants(_ tag: String, in topic: String, to user: AccountName? = nil) -> Template {
        .strings(tag, topic, user?.text)
    }

    static func topic(of stored: StoredTuple) -> String? { stored.tuple.fields[1].text }
    static func user(of stored: StoredTuple) -> AccountName? { stored.tuple.fields[2].name }
}
