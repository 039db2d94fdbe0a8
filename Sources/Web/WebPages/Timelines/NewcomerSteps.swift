import HTTPServer
import HTTPMessages
import MicroblogHTTP
import Localization
import Microblog
import Pictures
import TupleSpace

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

/// The help that the home page offers to new users. Without it, their home page is empty and does not say how to change
/// that.
struct NewcomerView: Encodable, Sendable {
    /// The form for an avatar.
    struct PictureForm: Encodable, Sendable {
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
    /// Whether the site is so small that the user can follow everybody at once.
    var canFollowAll = false
    /// A step that takes place on another page.
    var step: Step?

    struct Step: Encodable, Sendable {
        var id: String
        var heading: String
        var text: String
        var links: [PostView.Link]
    }
}

extension WebPages {
    /// Users who follow this many people find others by themselves.
    private static let enoughFollowed = 3
    private static let suggestedPeople = 5
    private static let suggestedTopics = 5

    private static let smallSite = 50
    /// The age up to which an account is offered the later steps.
    private static let newcomerPeriod = TimeSpan.days(30)

    /// The members who are in the directory and approve no followers; empty if there are too many.
    private func everybody(for user: SignedInUser) -> [Account] {
        let listed = microblog.timelines.directory(.new, limit: Self.smallSite + 1, offset: 0, for: user.reader)
        guard listed.count <= Self.smallSite else { return [] }
        return listed.filter { account in
            let known = microblog.relationships.relationship(of: user.name, to: account.name)
            return account.remote == nil && account.name != user.name && !known.isFollowing && !known.isBlocking
                && !microblog.accounts.preferences(of: account.name).approvesFollowers
        }
    }

    func addNewcomers(to routes: inout Routes) {
        routes.on(.post, "/account/steps/follows/all") { context in
            let (_, viewer, user) = try await submitted(context)
            let (people, say) = (everybody(for: user), viewer.say)
            for account in people { try await microblog.relationships.relate(account.name, .follow, true, as: user) }
            var preferences = viewer.preferences
            preferences.skippedSteps.insert(.follows)
            try await microblog.accounts.set(preferences, as: user)
            return try await send(
                FlashMessage(say("People whom you now follow, too: \(people.count)")), with: .redirect("/home#main"),
                to: user, context)
        }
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

    func newcomer(_ viewer: Viewer) async -> NewcomerView? {
        guard let user = viewer.user else { return nil }
        let skipped = microblog.accounts.preferences(of: user.name).skippedSteps
        var view = NewcomerView(token: viewer.formToken)
        if user.account.profile.avatar == nil, !skipped.contains(.picture), !viewer.pictureTypes.isEmpty {
            view.pictureForm = .init(face: Avatar.url(of: user.account), types: viewer.pictureTypes)
        }
        if !skipped.contains(.follows), microblog.accounts.counts(of: user.name).following < Self.enoughFollowed {
            view.suggestions = suggestions(viewer, back: "/home#follow")
            view.canFollowAll = everybody(for: user).count > 1
        }
        if viewer.isFederated { view.movingURL = SettingsPage.moving.rawValue }
        view.step = await nextStep(of: user, viewer)
        return view.pictureForm == nil && view.suggestions == nil && view.step == nil ? nil : view
    }

    private func nextStep(of user: SignedInUser, _ viewer: Viewer) async -> NewcomerView.Step? {
        let (say, skipped) = (viewer.say, viewer.preferences.skippedSteps)
        guard viewer.hasAccounts, microblog.clock.time(of: user.account.id) + Self.newcomerPeriod > microblog.clock.now
        else { return nil }
        let lacksAddress = microblog.mail.isOn ? await !hasAddress(user) : false
        if lacksAddress, !skipped.contains(.recovery) {
            return .init(
                id: NewcomerStep.recovery.rawValue, heading: say("Keep your way back in"),
                text: say("With an e-mail address or a passkey, a forgotten password does not lock you out."),
                links: [
                    .init(name: say("Add an e-mail address"), url: SettingsPage.email.rawValue),
                    .init(name: say("Add a passkey"), url: SettingsPage.security.rawValue),
                ])
        }
        // Notifications matter once somebody follows people.
        guard !skipped.contains(.notifications), microblog.accounts.counts(of: user.name).following > 0 else {
            return nil
        }
        return .init(
            id: NewcomerStep.notifications.rawValue, heading: say("Hear when somebody answers"),
            text: say("This device can notify you of mentions and messages."),
            links: [.init(name: say("Set up notifications"), url: SettingsPage.devices.rawValue + "#push")])
    }

    /// True if that cannot be read, because Home must work without a majority.
    private func hasAddress(_ user: SignedInUser) async -> Bool {
        do { return try await microblog.mail.addresses.confirmed(of: user.name) != nil } catch { return true }
    }

    /// - Parameter back: the page to which the buttons lead back.
    func suggestions(_ viewer: Viewer, back: String) -> Suggestions? {
        let (reader, timelines) = (viewer.user?.reader, microblog.timelines)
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
