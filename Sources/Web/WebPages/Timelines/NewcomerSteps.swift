import TupleSpace
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import Pictures

/// The help that the home page offers to new users. Without it, their home page is empty and does not say how to change
/// that.
struct NewcomerView: Encodable, Sendable {
    /// The form for an avatar.
    struct PictureForm: Encodable, Sendable {
        var face: String
        var types: String
        let bytes = PictureFile.byteLimit
    }

    /// Nil if the user has an avatar, or does not want one.
    var pictureForm: PictureForm?
    /// Nil if the user follows enough people, or hid the suggestions.
    var suggestions: Suggestions?
    /// The page for people who come from another instance; nil if this site does not federate.
    var movingURL: String?
    /// A step that takes place on another page.
    var step: Step?

    struct Step: Encodable, Sendable {
        var id: String
        var heading: String
        var text: String
        var links: [PostView.Link]
    }
}

/// The steps that the home page offers to new users, and the buttons that take or skip them.
struct NewcomerSteps: PageArea {
    /// Users who follow this many people find others by themselves.
    private static let enoughFollowed = 3
    private static let smallSite = 50
    /// The age up to which an account is offered the later steps.
    private static let newcomerPeriod = TimeSpan.days(30)

    let parts: PageParts
    private var secondFactors: SecondFactorService { sessions.secondFactors }

    /// The members who are in the directory and approve no followers; empty if there are too many.
    private func everybody(for user: SignedInUser) -> [Account] {
        let listed = timelines.directory(.new, limit: Self.smallSite + 1, offset: 0, for: user.reader)
        guard listed.count <= Self.smallSite else { return [] }
        return listed.filter { account in
            let known = relationships.relationship(of: user.name, to: account.name)
            return account.remote == nil && account.name != user.name && !known.isFollowing && !known.isBlocking
                && !accounts.preferences(of: account.name).approvesFollowers
        }
    }

    func addRoutes(to routes: inout Routes) {
        // Pages of earlier releases have a button for this.
        routes.on(.post, "/account/steps/follows/all") { context in
            let (_, viewer, user) = try await forms.submitted(context)
            let (people, say) = (everybody(for: user), viewer.say)
            for account in people { try await relationships.relate(account.name, .follow, true, as: user) }
            var preferences = viewer.preferences
            preferences.skippedSteps.insert(.follows)
            try await accounts.set(preferences, as: user)
            return try await flash.send(
                FlashMessage(say("People whom you now follow, too: \(people.count)")), with: .redirect("/home#main"),
                to: user, context)
        }
        routes.on(.post, "/account/steps/:step/skip") { context in
            let (_, _, user) = try await forms.submitted(context)
            guard let step = NewcomerStep(rawValue: context.parameter("step")) else {
                throw APIError(.notFound, "not-found", "there is no such step")
            }
            var preferences = accounts.preferences(of: user.name)
            preferences.skippedSteps.insert(step)
            try await accounts.set(preferences, as: user)
            // The anchor lies within the folded list, so the browser unfolds the remaining steps.
            return .redirect("/home#steps")
        }
    }

    func newcomer(_ viewer: Viewer) async -> NewcomerView? {
        guard let user = viewer.user else { return nil }
        let skipped = accounts.preferences(of: user.name).skippedSteps
        var view = NewcomerView()
        if user.account.profile.avatar == nil, !skipped.contains(.picture), !viewer.pictureTypes.isEmpty {
            view.pictureForm = .init(face: Avatar.url(of: user.account), types: viewer.pictureTypes)
        }
        if !skipped.contains(.follows),
            accounts.counts(of: user.name, isForOutsider: false).following < Self.enoughFollowed
        {
            view.suggestions = peopleLists.suggestions(viewer, back: "/home#follow")
        }
        if viewer.isFederated { view.movingURL = SettingsPage.moving.rawValue }
        view.step = await nextStep(of: user, viewer)
        return view.pictureForm == nil && view.suggestions == nil && view.step == nil ? nil : view
    }

    private func nextStep(of user: SignedInUser, _ viewer: Viewer) async -> NewcomerView.Step? {
        let (say, skipped) = (viewer.say, viewer.preferences.skippedSteps)
        guard viewer.hasAccounts, clock.time(of: user.account.id) + Self.newcomerPeriod > clock.now
        else { return nil }
        if !skipped.contains(.recovery), let step = await recoveryStep(of: user, say) { return step }
        guard !skipped.contains(.notifications) else { return nil }
        return .init(
            id: NewcomerStep.notifications.rawValue, heading: say("Hear when somebody answers"),
            text: say("This device can notify you of mentions, messages and your groups’ posts."),
            links: [.init(name: say("Set up notifications"), url: SettingsPage.devices.rawValue + "#push")])
    }

    private func recoveryStep(of user: SignedInUser, _ say: Language) async -> NewcomerView.Step? {
        let isDone = mail.isOn ? await hasAddress(user) : secondFactors.areInUse(by: user.name)
        guard !isDone, !sessions.leavers.isLinked(user.name) else { return nil }
        var step = NewcomerView.Step(
            id: NewcomerStep.recovery.rawValue, heading: say("Keep your way back in"),
            text: say("With a passkey, a forgotten password does not lock you out."),
            links: [.init(name: say("Add a passkey"), url: SettingsPage.security.rawValue)])
        if mail.isOn {
            step.text = say("With an e-mail address or a passkey, a forgotten password does not lock you out.")
            step.links.insert(.init(name: say("Add an e-mail address"), url: SettingsPage.email.rawValue), at: 0)
        }
        return step
    }

    /// True if that cannot be read, because Home must work without a majority.
    private func hasAddress(_ user: SignedInUser) async -> Bool {
        do {
            if try await mail.addresses.confirmed(of: user.name) != nil { return true }
            return try await mail.addresses.unconfirmed(of: user.name) != nil
        } catch { return true }
    }
}
