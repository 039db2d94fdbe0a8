import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import RichText
import Timeouts
import TupleSpace
import WebBasics

/// The members' unread posts and choices of notifications in their groups.
package struct GroupNews: BlogService {
    package let database: BlogDatabase

    /// The highest unread count.
    package static let unreadLimit = 100
    /// One write removes at most so many records that are no longer needed.
    private static let removalLimit = 100

    // MARK: - Choosing notifications

    package func alerts(in group: GroupID, of name: AccountName) -> GroupAlerts {
        index.read { $0.groupNews.choice(of: name, in: group).alerts }
    }

    package func setAlerts(_ alerts: GroupAlerts, in group: GroupID, as user: SignedInUser) async throws {
        // The user may have joined, or made the last choice, at another server.
        try await database.catchUp(.linearizable)
        let name = user.name
        guard index.read({ $0.groups.isMember(name, of: group) }) else { throw BlogError.noGroup }
        // A group that comes back must find its members' choices.
        let kept = try await database.readAll(KeptGroup.template(), from: BlogSpaces.settings)
            .compactMap { KeptGroup($0.tuple.fields)?.id }
        let (former, deleted) = index.read { state in
            (
                state.groupNews.choice(of: name, in: group),
                state.groupNews.groups(chosenBy: name).filter { state.groups[$0] == nil && !kept.contains($0) }
            )
        }
        var steps: [Transaction.Step] = ([group] + deleted.prefix(Self.removalLimit)).map {
            .takeIfAny(space: BlogSpaces.settings, .init(GroupChoice.template(of: name, in: $0)))
        }
        steps.append(.write(former.fields(changingTo: alerts, of: name, in: group), to: BlogSpaces.settings))
        try await database.commit(BlogTransaction(for: user, steps).essential)
    }

    // MARK: - Unread posts

    package func unread(in group: GroupID, of name: AccountName) -> Int {
        index.read { $0.groupFeeds.unread(in: group, of: name, upTo: Self.unreadLimit) }
    }

    /// The number of groups with unread posts. Every page asks for it.
    package func unreadGroups(of name: AccountName) -> Int { index.read { $0.groupFeeds.unreadGroups(of: name) } }

    package func isInGroup(_ post: TupleID) -> Bool { index.read { $0.groupFeeds.isInGroup(post) } }

    /// Whether a new post counts as unread in one of the user's groups.
    package func isNews(_ post: TupleID, to name: AccountName) -> Bool {
        index.read { $0.groupFeeds.isNews(post, to: name) }
    }

    // MARK: - Notifications

    /// The content of a notification about an announcement or a new membership.
    package struct Notice: Sendable {
        package let sentence: Phrase
        /// The beginning of the announcement, or the group's title.
        package let text: String
        /// The page that shows it.
        package let path: String
    }

    /// Nil for other kinds of notifications.
    package func notice(of notification: BlogNotification, for name: AccountName?) -> Notice? {
        guard notification.kind.has(.isGroupNotice), let name else { return nil }
        if let announcement = index.read({ $0.groupFeeds.announcement(notification.id, for: name) }) {
            let text = FormattedText(markdownSource: announcement.text).visibleText.clipped(to: 200)
            return Notice(sentence: Phrase("Announcement"), text: text, path: "/announcements")
        }
        return index.read { state in
            guard let group = state.groupFeeds.group(welcoming: name, by: notification.id) else { return nil }
            let sentence =
                if !group.isMember(name) {
                    Phrase("You are invited back to a group")
                } else if notification.from == name {
                    Phrase("You were added to a group")
                } else {
                    Phrase("@\(notification.from) added you to a group")
                }
            let path = group.mayRead(name) ? "/groups/" + PercentCoding.encode(group.id.text) : "/groups"
            return Notice(sentence: sentence, text: group.label.title, path: path)
        }
    }

    // MARK: - Private topics

    /// Lets the private topics of earlier releases notify.
    package func beginTopicNewsAfterUpgrade() async {
        while !Task.isCancelled {
            if index.isServing {
                guard index.read({ $0.groupNews.topicsSince == nil && !$0.topicRights.privateHashtags.isEmpty }) else {
                    return
                }
                await log.attempt(to: "begin the notifications of private topics") { try await beginTopicNews() }
            }
            await Task.pause(for: .seconds(1))
        }
    }

    /// Writes the `TopicNewsMark`, unless it exists.
    func beginTopicNews() async throws {
        let layout = TopicNewsMark.layout
        let steps: [Transaction.Step] = [
            .absent(space: layout.space, .init(layout.template())),
            .write(layout.fields(time: .time(clock.now)), to: layout.space),
        ]
        try await database.commitUnlessChanged(BlogTransaction(steps))
    }
}
