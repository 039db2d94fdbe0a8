import BlogModel
import BlogText
import TupleSpace

/// Programs such as `starling post` take the first hashtag for the topic, or else `general`, because they cannot read which topics are private. A
/// server cannot change their tuple. So it refuses the post if pages and apps would give the same text another audience.
extension PostScreen {
    static let privateTopics = TopicRight.limits(TopicRight.isPrivate)

    /// Nil if the post has the right topic, or one that its program chose. Only the author may be told: nobody else may learn that a topic exists.
    static func refusal(ofTopicOf post: Post, in machine: StateMachine) -> Failure? {
        let (hashtags, key) = (PostDetails().hashtags(in: post.message), post.topic.key)
        guard key == PostTopic.none.text || key == hashtags.first.map(Spelling.key) else { return nil }
        let names = PrivateTopicNames(
            keys: machine.topicKeys(grantedTo: post.user).filter { !PostTopic($0).isGroup && machine.isPrivate($0) })
        var signs = AudienceSigns(by: post.user, choosing: .public())
        signs.namedTopics = names.keys(in: post.message, PostDetails(), hashtags: hashtags).map {
            .init(PostTopic($0), isPrivate: true)
        }
        // `#board\_only` is no hashtag in plain text, but its author means one.
        for case .hashtag(let word) in PostDetails().otherReadings(of: post.message) {
            signs.namedTopics += names.keys(in: "#\(word)", PostDetails()).map { .init(PostTopic($0), isPrivate: true) }
        }
        do {
            guard let topic = try Destination(signs).audience.privateTopic?.text, topic != key else { return nil }
            let name = hashtags.first { Spelling.key($0) == topic } ?? topic
            return Failure(
                .notAllowed,
                "The post names the private topic #\(name), but its topic is \(post.topic.text), which more people read. Give it the topic \(name), or remove that hashtag."
            )
        } catch {
            return Failure(.notAllowed, error.problem { $0 }.description)
        }
    }

    static let groupRefusal = Failure(
        .notAllowed,
        "The post names a group, but more people would read its tuple. Post it on the pages, with an app or through /api/v1/statuses."
    )

    /// Whether a post has a topic that is reserved for groups, or a `!word` that is or may be meant as another group of its author.
    static func namesGroup(_ posts: [Post], of sender: AccountName, in machine: StateMachine) -> Bool {
        if posts.contains(where: { !GroupID(of: $0.topic).isHashtag }) { return true }
        let own = posts.filter { $0.user == sender }
        guard !own.isEmpty else { return false }
        let known = machine.groups(knownTo: sender)
        let hasPrivateGroup = known.contains {
            machine.isPrivate($0.id.topic)
                && machine.has(TopicRight.grants(TopicRight.reader, in: $0.id.topic, to: sender), in: BlogSpaces.topics)
        }
        return own.contains { post in
            let needsNames = hasPrivateGroup && !machine.isPrivate(post.topic.key)
            return (GroupWord.all(in: post.message) + GroupWord.all(in: post.topic.text)).contains { word in
                guard !word.isMention else { return false }
                let key = word.key
                let named = known.filter { $0.keys.contains(key) && (word.chooses || $0.id != .everybody) }.map(\.id)
                return named.isEmpty ? word.needsGroup && needsNames : !named.contains(GroupID(of: post.topic))
            }
        }
    }
}

extension StateMachine {
    fileprivate func isPrivate(_ key: String) -> Bool {
        has(TopicRight.limits(TopicRight.isPrivate, of: key), in: BlogSpaces.topics)
    }

    fileprivate func groups(knownTo user: AccountName) -> [GroupLabel] {
        let ids = topicKeys(grantedTo: user).map(GroupID.init(topic:)).filter { !$0.isHashtag || isPrivate($0.topic) }
        return (ids + [.everybody]).map { GroupLabel(id: $0, names: profile(of: $0)?.names ?? []) }
    }

    private func profile(of id: GroupID) -> GroupProfile? {
        var page = Page(limit: 1)
        while true {
            switch answer(
                .readAll(space: BlogSpaces.topics, template: GroupProfile.template(of: id), page: page), as: .server)
            {
            case .tuples(let found, _): return found.first.flatMap { GroupProfile($0.tuple.fields) }
            case .noneSoFar(let last): page.after = last
            default: return nil
            }
        }
    }

    /// The topics in which a user is a reader or a poster, or was a member.
    fileprivate func topicKeys(grantedTo user: AccountName) -> [String] {
        var (keys, page) = (Set<String>(), Page(limit: 1_000))
        let template = TopicRight.grants(to: user)
        while true {
            switch answer(.readAll(space: BlogSpaces.topics, template: template, page: page), as: .server) {
            case .tuples(let found, let more):
                let rows = found.compactMap { TopicRight.Row($0.tuple.fields.compactMap(\.text)) }
                keys.formUnion(rows.map { Spelling.key($0.topic) })
                guard more, let last = found.last else { return keys.sorted() }
                page.after = last.id
            case .noneSoFar(let last): page.after = last
            default: return keys.sorted()
            }
        }
    }
}

extension WrittenPost {
    /// The post, if it may be meant for a group.
    func postForGroup(readingText: Bool) -> Post? {
        guard case .post(let post) = self else { return nil }
        return GroupWord.mayBe(in: post.topic.text) || readingText && GroupWord.mayBe(in: post.message) ? post : nil
    }

    /// The post, if its text may name a topic.
    var postWithHashtags: Post? {
        guard case .post(let post) = self, PrivateTopicNames.hasSign(post.message) else { return nil }
        return post
    }
}
