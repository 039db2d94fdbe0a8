import Localization

/// A reason why a post gets no audience.
package enum AudienceRefusal: Error, Equatable, Sendable {
    case twoTopics(PostTopic, PostTopic)
    case mayNotPost(PostTopic)
    case topicWasOpened(PostTopic)
    case editMoves(PostTopic)
    case outsider(AccountName, topic: PostTopic)
    case remotePerson(AccountName)
    case quotedIsNotNamed(AccountName)
    case followersOrGroup
    case mayMeanGroup(AudienceSigns.Doubt)
    case messageToGroup
    case reachesNobody(AccountName)

    /// - Parameter handle: the name by which people know an account.
    package func problem(handle: (AccountName) -> AccountName) -> BlogError {
        switch self {
        // The author may be an outsider, so these texts neither name the group nor tell whether it exists.
        case .twoTopics(.group, _), .twoTopics(_, .group):
            BlogError(.invalid, "A post can be in only one group. Remove the name of the other one.")
        case .mayNotPost(.group):
            BlogError(
                .notAllowed,
                "You cannot post in this group: you are not in it, or only its owners post. Send a private message instead."
            )
        case .editMoves(.group):
            BlogError(
                .invalid, "An edit cannot move a post into a group. Remove the group’s name, or write a new post.")
        case .outsider(let name, .group):
            BlogError(.invalid, "This message refers to a private group. Leave out the group, or @\(handle(name)).")
        case .twoTopics(let one, let other):
            BlogError(.invalid, "A post can be in only one private topic. Remove #\(one.text) or #\(other.text).")
        case .mayNotPost(let topic):
            BlogError(
                .notAllowed,
                "This post belongs in the private topic #\(topic.text), where you may not post. Leave the topic out, or ask an admin."
            )
        case .topicWasOpened(let topic):
            BlogError(
                .invalid, "The topic #\(topic.text) is no longer private. Write a new post, and choose its readers.")
        case .editMoves(let topic):
            BlogError(
                .invalid,
                "An edit cannot move a post into the private topic #\(topic.text). Remove that hashtag, or write a new post."
            )
        case .outsider(let name, let topic):
            BlogError(
                .invalid,
                "This message is in the private topic #\(topic.text), so @\(handle(name)) would not get it. Leave out the person or the topic."
            )
        case .remotePerson(let name):
            BlogError(
                .invalid,
                "This post is for members only, so @\(handle(name)) would not get it. Leave them out, or write a post that is not for members only."
            )
        case .followersOrGroup:
            BlogError(
                .invalid,
                "This post is for followers, but names a group. To post there, begin with its !name. If you meant no group, remove the “!” before that name."
            )
        case .mayMeanGroup(let doubt):
            BlogError(
                .invalid,
                "“\(doubt.word)” is also the name of a group. To post there, begin with \(doubt.address). If you meant no group, remove the “\(doubt.sign)” before that word."
            )
        case .messageToGroup:
            BlogError(
                .invalid, "A private message cannot go to a group. Mention people, or send it as an ordinary post.")
        case .reachesNobody(let name):
            BlogError(.invalid, "This message would not reach @\(name). Correct that name, or remove its @.")
        case .quotedIsNotNamed(let name):
            BlogError(.invalid, "Mention @\(handle(name)) to quote them in a post for mentioned people only.")
        }
    }
}

extension BlogError {
    /// See `Draft.expected`.
    package static let otherReaders = BlogError(
        .conflict, "This post would have other readers than you were shown. Check them, and send it again.")
}
