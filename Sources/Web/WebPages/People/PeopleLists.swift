import Localization
import Microblog
import MicroblogHTTP

/// Makes the entries of lists of people and topics, each with the viewer's button.
struct PeopleLists: PagePart {
    static let accountsPerPage = 40
    private static let suggestedPeople = 5
    private static let suggestedTopics = 5

    let parts: PageParts

    /// The tabs of all lists of people that belong to a user. Only the user sees those after the first two.
    func peopleTabs(of name: AccountName, on path: String, _ viewer: Viewer) -> [PageTab] {
        let (say, person) = (viewer.say, PagePath.person(name) ?? PagePath.id(ofPerson: name))
        var tabs = Follows.allCases.map {
            PageTab(url: person + $0.rawValue, label: $0.label(say), isCurrent: person + $0.rawValue == path)
        }
        guard viewer.user?.name == name else { return tabs }
        if viewer.approvesFollowers || relationships.requestCount(to: name) > 0 {
            let requests = PagePath.followRequests
            tabs.append(.init(url: requests, label: say("Follow requests"), isCurrent: requests == path))
        }
        return tabs + HiddenList.tabs(nil, viewer)
    }

    /// A person with the button that follows them, or that ends a mute or block.
    func personInList(_ account: Account, back: String, _ viewer: Viewer) -> FollowsView.Person {
        let (say, name) = (viewer.say, account.plainName)
        var button: RelationButton?
        if let user = viewer.user, user.name != account.name {
            let known = relationships.relationship(of: user.name, to: account.name)
            // A viewer who looks for somebody whom they block or mute probably wants to end that.
            let path = PagePath.id(ofPerson: account.name)
            var shown = RelationButton.follow(account.name, known, back: back, viewer)
            if known.isMuting {
                shown = RelationButton("\(path)/mute", (say("Mute"), say("Unmute")), isSet: true, back: back, viewer)
            }
            if known.isBlocking {
                shown = RelationButton("\(path)/block", (say("Block"), say("Unblock")), isSet: true, back: back, viewer)
            }
            shown.whose = name
            button = shown
        }
        let note = account.shownProfile.note.prefix { $0 != "\n" }.prefix(120)
        return .init(
            name: name, handle: listedHandle(of: account, viewer),
            url: PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name),
            face: Avatar.url(of: account), note: note.isEmpty ? nil : String(note), follow: button)
    }

    func follow(topic: String, back: String, _ viewer: Viewer) -> RelationButton? {
        guard let user = viewer.user, PagePath.topic(topic) != nil else { return nil }
        let isFollowed = timelines.topic(topic, for: user.reader, now: clock.now).isFollowed
        return RelationButton(
            "\(PagePath.id(ofTopic: topic))/follow", (viewer.say("Follow this topic"), viewer.say("Unfollow")),
            isSet: isFollowed, back: back,
            viewer)
    }

    /// - Parameter back: the page to which the buttons lead back.
    func suggestions(_ viewer: Viewer, back: String) -> Suggestions? {
        let reader = viewer.user?.reader
        let people =
            reader.map { timelines.suggestions(for: $0.name, limit: Self.suggestedPeople).map(\.account) }
            ?? timelines.directory(.active, limit: Self.suggestedPeople, offset: 0, for: nil)
        let topics = timelines.popularTopics(isNew: true, limit: Self.suggestedTopics, for: reader)
        return Suggestions(
            people: people.map { personInList($0, back: back, viewer) },
            topics: topics.compactMap { topicInList($0, back: back, viewer) })
    }

    /// Nil for a topic whose name cannot be part of an address.
    func topicInList(_ topic: TopicSummary, back: String, _ viewer: Viewer) -> Suggestions.Topic? {
        PagePath.topic(topic.name).map { url in
            var button = follow(topic: topic.name, back: back, viewer)
            button?.shorten(viewer.say, whose: "#\(topic.name.prefix(64))")
            return .init(
                name: topic.name.clipped(to: 64), url: url, posts: viewer.say("\(topic.posts) posts"), follow: button
            )
        }
    }
}

extension PagePart {
    var peopleLists: PeopleLists { PeopleLists(parts: parts) }

    /// The handle beside a name in a list of people. A club knows its members by their names, unless somebody has the same one.
    package func listedHandle(of account: Account, _ viewer: Viewer) -> String? {
        let isClear = viewer.isInClub && account.remote == nil && !account.isStranger && !accounts.hasNamesake(account)
        return isClear ? nil : account.handle.text
    }
}

/// People and topics to follow.
struct Suggestions: Encodable, Sendable {
    struct Topic: Encodable, Sendable {
        var name: String
        var url: String
        /// The number of posts.
        var posts: String
        /// Nil if the viewer is not signed in.
        var follow: RelationButton?
    }

    let people: [FollowsView.Person]
    let topics: [Topic]
    let hasPeople: Bool
    let hasTopics: Bool

    /// Nil if there is nobody and nothing to follow.
    init?(people: [FollowsView.Person], topics: [Topic]) {
        guard !people.isEmpty || !topics.isEmpty else { return nil }
        self.people = people
        self.topics = topics
        hasPeople = !people.isEmpty
        hasTopics = !topics.isEmpty
    }
}
