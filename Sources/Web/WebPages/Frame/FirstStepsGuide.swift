import WebBasics
import MicroblogHTTP
import TupleSpace
import HTTPServer
import ClusterStatus
import Localization
import Microblog

/// The guide through the first steps. The overview lists the open steps, and the page of a step leads to the next one.
package struct FirstStepsGuide: PagePart {
    /// The pages that lead to the next step, each with the last step that it covers.
    private static let guidedPages: [String: FirstStep] = [
        AdminPage.site.rawValue: .previews, AdminPage.appearance.rawValue: .look, AdminPage.access.rawValue: .access,
        AdminPage.announcements.rawValue: .announcement, SettingsPage.security.rawValue: .security,
        AdminPage.mail.rawValue: .mail, AdminPage.invitations.rawValue: .people,
    ]

    package let parts: PageParts

    /// The guide for the frame of a page. The page works without it.
    package func view(at path: String, _ viewer: Viewer) async -> GuideView? {
        guard let last = Self.guidedPages[path], let user = viewer.user, user.role == .admin else { return nil }
        // The way on would invite people to leave this step out.
        if last == .mail, !mail.isOn { return nil }
        var guide =
            await log.attempt(to: "read the first steps") {
                try await view(after: last, user, viewer.say)
            } ?? nil
        guide?.savesForm = [AdminPage.site, .appearance, .access].contains { $0.rawValue == path }
        return guide
    }

    /// - Parameter last: the last step of the page that shows the guide.
    /// - Returns: nil if no later step is open.
    package func view(after last: FirstStep? = nil, _ user: SignedInUser, _ say: Language) async throws -> GuideView? {
        let (status, all) = (await cluster.snapshot(), FirstStep.allCases)
        let skipped = try await site.skippedSteps()
        let group = groups.groups(of: user).filter { $0.isOwner && $0.id != .everybody }.max {
            $0.memberCount < $1.memberCount
        }
        var open: [FirstStep] = []
        for step in all where !skipped.contains(step) {
            if try await isOpen(step, for: user, group, status) { open.append(step) }
        }
        let later = last == nil ? all[...] : all.drop { $0 != last }.dropFirst()
        let steps = later.filter(open.contains).map {
            GuideView.Step($0, servers: status.members.count, group: group?.id, say)
        }
        let done = all.count - open.count
        let further = steps.filter { !$0.isEssential }
        return steps.first.map {
            GuideView(
                progress: say("\(done) of \(all.count) done"), next: $0, steps: steps.filter(\.isEssential),
                furtherSteps: further, hasFurtherSteps: !further.isEmpty)
        }
    }

    private func needsLink(_ group: BlogGroup?, _ user: SignedInUser) async -> Bool {
        guard let group else { return true }
        guard group.memberCount < 2 else { return false }
        // The overview must work without a majority.
        return (try? await accounts.groupLinks.links(of: group.id, for: user).isEmpty) ?? true
    }

    /// - Parameter group: the largest group that the user owns.
    private func isOpen(_ step: FirstStep, for user: SignedInUser, _ group: BlogGroup?, _ status: ClusterStatus)
        async throws -> Bool
    {
        let (site, look) = (self.site.current, self.site.look)
        return switch step {
        case .name: site.name == Site.defaultName && site.description.isEmpty
        case .rules: site.rules.isEmpty
        case .about: site.about.isEmpty
        case .previews: !previews.isOn && !previews.isDecided
        case .group: group == nil
        case .link: await needsLink(group, user)
        case .event: group.flatMap { events.usualZone(inTopic: $0.id.topic, for: user.reader) } == nil
        case .look: look.theme == nil && look.pictures.isEmpty
        case .announcement: announcements.counts(for: user.name).all == 0
        case .access: access.current == .open
        case .security:
            !sessions.secondFactors.staff.contains { $0.account.name == user.name && $0.hasFactor }
        case .mail: !mail.isOn
        case .people: self.site.counts(now: clock.now).accounts < 2
        case .servers: status.members.count < 3 || status.members.contains { !$0.isReachable }
        case .backup: try await backups.currentHealth().last == nil
        }
    }
}

extension PagePart {
    package var guide: FirstStepsGuide { FirstStepsGuide(parts: parts) }
}

package struct GuideView: Encodable, Sendable {
    struct Step: Encodable, Sendable {
        var id: String
        var title: String
        var text: String
        var url: String
        /// The skip button's label for screen readers, which may read the buttons alone.
        var skip: String
        var isEssential: Bool

        init(_ step: FirstStep, servers: Int, group: GroupID?, _ say: Language) {
            id = step.rawValue
            isEssential = [.name, .mail, .group, .link, .event, .people].contains(step)
            switch step {
            case .name:
                title = say("Name this place")
                url = "/admin/site"
                text = say("A name and a sentence tell visitors where they are.")
            case .rules:
                title = say("Write a few rules")
                url = "/admin/site#rules"
                text = say("People see them before they sign up.")
            case .about:
                title = say("Tell people more")
                url = "/admin/site#about"
                text = say("Describe your community, and check the privacy text.")
            case .group:
                title = say("Create a group")
                url = "/groups/new"
                text = say("A team or a choir gets its own posts and events.")
            case .link:
                title = say("Send the group’s link")
                url = group.map { PagePath.group($0) + "/link" } ?? "/groups/new"
                text = say("The link works for members, and lets newcomers create an account.")
            case .event:
                title = say("Plan the first event")
                url = group.map { "/events/new?group=\(PercentCoding.encode($0.topic))" } ?? "/groups/new"
                text = say("Members answer with one press, and get a reminder.")
            case .look:
                title = say("Choose a colour and a logo")
                url = AdminPage.appearance.rawValue
                text = say("One colour is enough. Readable light and dark themes follow from it.")
            case .announcement:
                title = say("Welcome your members")
                url = AdminPage.announcements.rawValue
                text = say("Members see an announcement above their timeline and in apps, until they dismiss it.")
            case .access:
                title = say("Decide what visitors see")
                url = AdminPage.access.rawValue
                text = say("Posts can be for all members, or for anyone on the Internet.")
            case .security:
                title = say("Protect your account")
                url = SettingsPage.security.rawValue
                text = say("With a second factor, a stolen password is not enough to take over the site.")
            case .mail:
                title = say("Connect a mailbox")
                url = AdminPage.mail.rawValue
                text = say(
                    "By mail, members hear of cancelled events without visiting the site. Connect a mailbox before you invite them, or they are not asked for their e-mail address."
                )
            case .people:
                title = say("Invite people")
                url = "/admin/invitations"
                text = say("One link is enough for everybody you know.")
            case .servers where servers < 3:
                title = say("Add servers")
                url = "/cluster"
                text = say("With three servers, one can fail and everything keeps working.")
            case .servers:
                title = say("See why a server does not answer")
                url = "/cluster"
                text = say("The page says what to do.")
            case .backup:
                title = say("Make a backup")
                url = "/admin/backups"
                text = say("It brings back what was deleted by mistake.")
            case .previews:
                title = say("Decide about previews of links")
                url = "/admin/site#previews"
                text = say("Posts can show the title and a picture of a linked page.")
            }
            skip = say("Skip: \(title)")
        }
    }

    var progress: String
    var next: Step
    var steps: [Step]
    /// The overview folds these steps.
    var furtherSteps: [Step]
    var hasFurtherSteps: Bool
    /// Whether the page is one form, which the way to the next step saves.
    var savesForm = false
}
