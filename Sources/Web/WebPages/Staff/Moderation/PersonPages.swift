import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The page about one person, with all actions that moderators and admins can take, and earlier ones.
extension ModerationPages {
    func addAdminPerson(to routes: inout Routes) {
        pages.onPage(&routes, "/admin/people/:name", needs: .moderator) { context, viewer, user in
            try await personPage(AccountName(context.parameter("name")), viewer, user, .none)
        }
        addRoles(to: &routes)
        addPasswordLinks(to: &routes)
        addDecisions(to: &routes)
        routes.on(.post, "/admin/people/:name/sign-out") { context in
            try await lookAfter(context) { user, _ in
                let (name, say) = (AccountName(context.parameter("name")), WebPages.language(context))
                _ = try await microblog.moderation.signOut(name, by: user)
                return FlashMessage(say("\(name) is signed out everywhere."))
            }
        }
        addProfileClearing(to: &routes)
        addPostDeletion(to: &routes)
        pages.adminPages.addPictureDeletion(to: &routes)
    }

    // MARK: - Actions that need a confirmation, because they cannot be undone

    private func addProfileClearing(to routes: inout Routes) {
        pages.onPage(&routes, "/admin/people/:name/clear-profile", needs: .moderator) { context, viewer, _ in
            let (say, account) = (viewer.say, try person(context))
            var what = FormPage.Field(name: "what", label: say("What should be removed?"))
            what.picture = account.shownProfile.avatar.map { _ in Avatar.url(of: account, isLarge: true) }
            what.choices = [
                .init(value: "", label: say("Name, bio, fields and pictures")),
                .init(value: ProfilePart.texts.rawValue, label: say("Name, bio and fields")),
                .init(value: ProfilePart.pictures.rawValue, label: say("Pictures")),
            ]
            var page = await pages.form(
                say("Clear the profile of \(account.name)?"), viewer,
                action: "/admin/people/\(account.name)/clear-profile", button: say("Clear profile"), fields: [what])
            page.paragraphs = [say("They can write a new one. This can’t be undone.")]
            // Show the profile as its owner wrote it. While the owner is suspended, `shownProfile` is empty.
            let profile = account.profile
            page.points = ([profile.displayName, profile.note] + profile.fields.map { "\($0.name): \($0.value)" })
                .filter { !$0.isEmpty }
            page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
            return pages.show(page)
        }
        routes.on(.post, "/admin/people/:name/clear-profile") { context in
            try await lookAfter(context) { user, form in
                let (name, say) = (AccountName(context.parameter("name")), WebPages.language(context))
                let part = form["what"].flatMap(ProfilePart.init)
                try await microblog.moderation.clearProfile(
                    of: name, part.map { [$0] } ?? Set(ProfilePart.allCases), by: user)
                return FlashMessage(say("The profile of \(name) has been cleared."))
            }
        }
    }

    private func addPostDeletion(to routes: inout Routes) {
        pages.onPage(&routes, "/admin/people/:name/delete-posts", needs: .moderator) { context, viewer, _ in
            let (say, account) = (viewer.say, try person(context))
            var page = await pages.form(
                say("Delete all posts by \(account.name)?"), viewer,
                action: "/admin/people/\(account.name)/delete-posts",
                button: say("Delete all posts"))
            let count = microblog.accounts.counts(of: account.name).posts
            page.paragraphs = [
                say("\(count) posts and their pictures will be deleted from every server. This can’t be undone.")
            ]
            page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
            return pages.show(page)
        }
        routes.on(.post, "/admin/people/:name/delete-posts") { context in
            try await lookAfter(context) { user, _ in
                let (name, say) = (AccountName(context.parameter("name")), WebPages.language(context))
                let (count, isAll) = try await microblog.moderation.deletePosts(of: name, by: user)
                return FlashMessage(
                    isAll
                        ? say("All posts by \(name) have been deleted.")
                        : say(
                            "\(count) posts have been deleted, and there are more. Delete all posts again to continue.")
                )
            }
        }
    }

    func lookAfter(
        _ context: RequestContext, _ form: Parameters? = nil, needs role: Account.Role = .moderator,
        _ body: (SignedInUser, Parameters) async throws -> FlashMessage
    ) async throws -> Response {
        let name = AccountName(context.parameter("name"))
        return try await pages.reply(
            to: context, form, needs: role, showing: { try await personPage(name, $0, $1, $2) }, body)
    }

    func person(_ context: RequestContext) throws(APIError) -> Account {
        guard let account = microblog.accounts.account(named: AccountName(context.parameter("name"))) else {
            throw APIError(.notFound, "not-found", "there is nobody of that name")
        }
        return account
    }

    // MARK: - Suspending

    static let standings: [(path: String, standing: Account.Standing)] = [
        ("suspend", .suspended), ("restore", .active),
    ]

    // MARK: - The page

    private static let shownRecords = 20

    private func personPage(
        _ name: AccountName, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async throws -> Response {
        guard let account = microblog.accounts.account(named: name) else {
            throw APIError(.notFound, "not-found", "there is nobody of that name")
        }
        let (say, name) = (viewer.say, account.name)
        let (isSelf, isAdmin) = (name == user.name, user.role == .admin)
        let counts = microblog.accounts.counts(of: name)
        let since = say.date(microblog.clock.time(of: account.id))
        let isLocal = account.remote == nil
        let membership = isLocal ? [ActivityText.role(account.role, say), say("here since \(since)")] : []
        let reason = account.standing == .suspended ? try await microblog.auditLog.suspensionReason(of: name) : ""
        let records = try await microblog.auditLog.entries(about: name, for: user, limit: Self.shownRecords)
        var view = AdminPersonView(
            frame: await pages.frame(name.text, at: Self.moderationPath(of: name), viewer),
            tabs: pages.adminPages.adminTabs(.people, viewer),
            token: viewer.formToken,
            problem: outcome.problem, name: account.displayName ?? name.text, user: name.text,
            face: Avatar.url(of: account, isLarge: true),
            profileURL: PagePath.person(name),
            segment: Self.segment(name), isLocal: isLocal, isLimited: microblog.decisions.isLimited(name),
            about: (membership + [say("\(counts.posts) posts"), say("\(counts.followers) followers")]).joined(
                separator: " · "),
            isSuspended: account.standing == .suspended, reason: reason.isEmpty ? nil : reason, isSelf: isSelf,
            canModerate: !isSelf && (account.role < user.role || isAdmin), canAdminister: !isSelf && isAdmin,
            measures: measureForms(about: account, at: "/admin", say),
            roles: Account.Role.allCases.map {
                .init(value: $0.rawValue, label: ActivityText.role($0, say), isChosen: $0 == account.role)
            },
            hasRecords: !records.isEmpty, records: records.map { ActivityLine($0, microblog.clock, say) },
            pictures: StorageView.text(microblog.pictures.pictureUsage(of: name), say),
            logURL: isAdmin ? "\(AdminPage.log.rawValue)?person=\(PercentCoding.encode(name.text))" : nil)
        if view.canModerate, !isLocal || !account.isStranger {
            view.decisions = try await views(of: microblog.decisions.decisions(about: name, for: .user(user)), viewer)
            view.notes = try await microblog.decisions.notes(about: name, for: .user(user)).map {
                .init(
                    id: $0.id.description, text: $0.text, author: $0.author.text,
                    date: say.date(microblog.clock.time(of: $0.id)), canDelete: $0.canBeDeleted(by: user))
            }
        }
        return pages.page(view, template: "adminperson", status: outcome.status)
    }
}

struct AdminPersonView: FramedView {
    struct Note: Encodable, Sendable {
        var id: String
        var text: String
        var author: String
        var date: String
        var canDelete: Bool
    }

    var frame: Frame
    var tabs: [PageTab]
    var token: String
    var problem: String?
    var name: String
    var user: String
    var face: String
    var profileURL: String?
    /// The name as a part of a path.
    var segment: String
    var isLocal: Bool
    var isLimited: Bool
    var about: String
    var isSuspended: Bool
    var reason: String?
    var isSelf: Bool
    /// Moderators can act on people with a lower role, admins on everybody except themselves.
    var canModerate: Bool
    var canAdminister: Bool
    var measures: [MeasureForm]
    var decisions: [DecisionView] = []
    var notes: [Note] = []
    let noteLength = BlogLimits.moderatorNoteLength
    var roles: [Choice]
    var hasRecords: Bool
    /// Actions about this person, the newest first.
    var records: [ActivityLine]
    /// The number and size of the person's pictures.
    var pictures: String
    /// The page with the person's own actions, for admins.
    var logURL: String?
}
