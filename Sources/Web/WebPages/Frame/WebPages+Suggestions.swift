import HTTPServer
import HTTPTypes
import MicroblogHTTP
import Localization
import Microblog
import Pictures

/// People and topics to follow.
struct Suggestions: Sendable {
    struct Topic: Sendable {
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
        (self.people, self.topics, hasPeople, hasTopics) = (people, topics, !people.isEmpty, !topics.isEmpty)
    }
}

/// The help that the home page offers to new users. Without it, their home page is empty and does not say how to change
/// that.
struct NewcomerView: Sendable {
    /// The form for an avatar.
    struct PictureForm: Sendable {
        var face: String
        var types: String
        let bytes = PictureFile.byteLimit
    }

    var token: String
    /// Nil if the user has an avatar, or does not want one.
    var pictureForm: PictureForm?
    /// Nil if the user follows enough people, or hid the suggestions.
    var suggestions: Suggestions?
    /// The page for people who come from another instance; nil if this site does not federate.
    var movingURL: String?
}

extension WebPages {
    /// Users who follow this many people find others by themselves.
    private static let enoughFollowed = 3
    private static let suggestedPeople = 5
    private static let suggestedTopics = 5

    func addNewcomers(to routes: inout Routes) {
        routes.on(.post, "/account/steps/:step/skip") { context in
            let (_, _, user) = try await submitted(context)
            guard let step = NewcomerStep(rawValue: context.parameter("step")) else {
                throw APIError(.notFound, "not-found", "there is no such step")
            }
            var preferences = microblog.accounts.preferences(of: user.name)
            preferences.skippedSteps.insert(step)
            try await microblog.accounts.set(preferences, as: user)
            return .redirect("/home")
        }
    }

    func newcomer(_ viewer: Viewer) -> NewcomerView? {
        guard let user = viewer.user else { return nil }
        let skipped = microblog.accounts.preferences(of: user.name).skippedSteps
        var view = NewcomerView(token: viewer.formToken)
        if user.account.profile.avatar == nil, !skipped.contains(.picture), !viewer.pictureTypes.isEmpty {
            view.pictureForm = .init(face: Avatar.url(of: user.account), types: viewer.pictureTypes)
        }
        if !skipped.contains(.follows), microblog.accounts.counts(of: user.name).following < Self.enoughFollowed {
            view.suggestions = suggestions(viewer, back: "/home#follow")
        }
        if viewer.isFederated { view.movingURL = SettingsPage.moving.rawValue }
        return view.pictureForm == nil && view.suggestions == nil ? nil : view
    }

    /// - Parameter back: the page to which the buttons lead back.
    func suggestions(_ viewer: Viewer, back: String) -> Suggestions? {
        let (reader, timelines) = (viewer.user?.name, microblog.timelines)
        let people =
            reader.map { timelines.suggestions(for: $0, limit: Self.suggestedPeople).map(\.account) }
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
                name: String(topic.name.prefix(64)), url: url, posts: viewer.say("\(topic.posts) posts"), follow: button
            )
        }
    }
}
