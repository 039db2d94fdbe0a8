import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics
import WebPages

/// The page about one person, with all actions that moderators and admins can take, and earlier ones.
struct PersonPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/admin/people/:name", needs: .moderator) { context, viewer, user in
            try await personPage(AccountName(context.parameter("name")), viewer, user, .none)
        }
        addDecisions(to: &routes)
        routes.on(.post, "/admin/people/:name/sign-out") { context in
            try await perform(context) { user, _ in
                let (name, say) = (AccountName(context.parameter("name")), context.language)
                _ = try await moderation.signOut(name, by: user)
                guard try await sessions.identity.ways(of: name).hasPassword else {
                    return FlashMessage(
                        say(
                            "\(name) is signed out everywhere, and has no password. To get in again, they need a link from an admin."
                        ))
                }
                return FlashMessage(say("\(name) is signed out everywhere."))
            }
        }
        addLeaving(to: &routes)
        addProfileClearing(to: &routes)
        addPostDeletion(to: &routes)
        addPictureDeletion(to: &routes)
    }

    private func addLeaving(to routes: inout Routes) {
        viewers.onPage(&routes, "/admin/people/:name/left", needs: .admin) { context, viewer, _ in
            let (say, account) = (viewer.say, try accounts.moderatedAccount(context))
            var page = await frames.form(
                say("Has \(account.name) left?"), viewer, action: "/admin/people/\(account.name)/left",
                button: say("Has left"))
            page.points = [
                say("They are signed out everywhere, and get no more mail."),
                say("They leave all groups. A group that only they own passes to its longest-standing member."),
                say("Their groups get new links, so that they cannot return by an old one."),
                say("Their weekly events end after the next date."),
                say("Their profile, posts and files stay. They can still download or delete them."),
            ]
            if account.standing == .suspended {
                page.points.append(say("They stay suspended, and their posts stay hidden until the suspension ends."))
            }
            page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
            return .form(page)
        }
        routes.on(.post, "/admin/people/:name/left") { context in
            try await perform(context, needs: .admin) { user, _ in
                let (name, say) = (AccountName(context.parameter("name")), context.language)
                try await accounts.formerMembers.markAsLeft(name, by: .user(user))
                try await groups.departures.settle()
                return FlashMessage(say("\(name) has left, and is signed out everywhere."))
            }
        }
        routes.on(.post, "/admin/people/:name/bring-back") { context in
            try await perform(context, needs: .admin) { user, _ in
                let (name, say) = (AccountName(context.parameter("name")), context.language)
                try await accounts.formerMembers.bringBack(name, by: .user(user))
                try await groups.departures.settle()
                let isSuspended = accounts.account(named: name)?.standing == .suspended
                return FlashMessage(
                    isSuspended ? say("\(name) is back, but still suspended.") : say("\(name) is a member again."))
            }
        }
    }

    // MARK: - Actions that need a confirmation, because they cannot be undone

    private func addProfileClearing(to routes: inout Routes) {
        viewers.onPage(&routes, "/admin/people/:name/clear-profile", needs: .moderator) { context, viewer, _ in
            let (say, account) = (viewer.say, try accounts.moderatedAccount(context))
            var what = FormPage.Field(name: "what", label: say("What should be removed?"))
            what.picture = account.shownProfile.avatar.map { _ in Avatar.url(of: account, isLarge: true) }
            what.choices = [
                .init(value: "", label: say("Name, bio, fields and pictures")),
                .init(value: ProfilePart.texts.rawValue, label: say("Name, bio and fields")),
                .init(value: ProfilePart.pictures.rawValue, label: say("Pictures")),
            ]
            var page = await frames.form(
                say("Clear the profile of \(account.name)?"), viewer,
                action: "/admin/people/\(account.name)/clear-profile", button: say("Clear profile"), fields: [what])
            page.paragraphs = [say("They can write a new one. This can’t be undone.")]
            // Show the profile as its owner wrote it. While the owner is suspended, `shownProfile` is empty.
            let profile = account.profile
            page.points = ([profile.displayName, profile.note] + profile.fields.map { "\($0.name): \($0.value)" })
                .filter { !$0.isEmpty }
            page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
            return .form(page)
        }
        routes.on(.post, "/admin/people/:name/clear-profile") { context in
            try await perform(context) { user, form in
                let (name, say) = (AccountName(context.parameter("name")), context.language)
                let part = form["what"].flatMap(ProfilePart.init)
                try await moderation.clearProfile(
                    of: name, part.map { [$0] } ?? Set(ProfilePart.allCases), by: user)
                return FlashMessage(say("The profile of \(name) has been cleared."))
            }
        }
    }

    private func addPostDeletion(to routes: inout Routes) {
        viewers.onPage(&routes, "/admin/people/:name/delete-posts", needs: .moderator) { context, viewer, user in
            let (say, account) = (viewer.say, try accounts.moderatedAccount(context))
            var page = await frames.form(
                say("Delete all posts by \(account.name)?"), viewer,
                action: "/admin/people/\(account.name)/delete-posts",
                button: say("Delete all posts"))
            let count = try await moderation.deletablePosts(of: account.name, by: user).count
            page.paragraphs = [
                say("\(count) posts and their pictures will be deleted from every server. This can’t be undone."),
                Self.privatePostsStay(say),
            ]
            page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
            return .form(page)
        }
        routes.on(.post, "/admin/people/:name/delete-posts") { context in
            try await perform(context) { user, _ in
                let (name, say) = (AccountName(context.parameter("name")), context.language)
                let (count, isAll) = try await moderation.deletePosts(of: name, by: user)
                return FlashMessage(
                    isAll
                        ? say("All posts by \(name) have been deleted.") + " " + Self.privatePostsStay(say)
                        : say(
                            "\(count) posts have been deleted, and there are more. Delete all posts again to continue.")
                )
            }
        }
    }

    private static func privatePostsStay(_ say: Language) -> String {
        say("Private posts and messages that you cannot read stay, unless they were reported.")
    }

    /// Performs an action on the person whom the address names, and shows the result on their page.
    func perform(
        _ context: RequestContext, _ form: Parameters? = nil, needs role: Account.Role = .moderator,
        _ body: (SignedInUser, Parameters) async throws -> FlashMessage
    ) async throws -> Response {
        let name = AccountName(context.parameter("name"))
        return try await forms.reply(
            to: context, form, needs: role, showing: { try await personPage(name, $0, $1, $2) }, body)
    }

    // MARK: - The page

    private static let shownRecords = 20

    private func personPage(
        _ name: AccountName, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome
    ) async throws -> Response {
        guard let account = accounts.account(named: name) else {
            throw APIError(.notFound, "not-found", "there is nobody of that name")
        }
        let (say, name) = (viewer.say, account.name)
        let (isSelf, isAdmin) = (name == user.name, user.role == .admin)
        let counts = accounts.counts(of: name, isForOutsider: false)
        let since = say.date(clock.time(of: account.id))
        let isLocal = account.remote == nil
        let membership = isLocal ? [account.role.label(say), say("here since \(since)")] : []
        let reason = account.standing == .suspended ? try await auditLog.suspensionReason(of: name) : ""
        let records = try await auditLog.entries(about: name, for: user, limit: Self.shownRecords)
        var view = AdminPersonView(
            frame: await frames.frame(name.text, at: PagePath.moderation(of: name), viewer),
            tabs: adminTabs.tabs(.people, viewer),
            problem: outcome.problem, name: account.displayName ?? name.text, user: name.text,
            face: Avatar.url(of: account, isLarge: true),
            profileURL: PagePath.person(name),
            segment: PagePath.segment(name), isLocal: isLocal, isLimited: decisions.isLimited(name),
            about: (membership + [say("\(counts.posts) posts"), say("\(counts.followers) followers")]).joined(
                separator: " · "),
            isSuspended: account.standing == .suspended, reason: reason.isEmpty ? nil : reason,
            hasLeft: account.hasLeft, isSelf: isSelf,
            canModerate: !isSelf && (account.role < user.role || isAdmin), canAdminister: !isSelf && isAdmin,
            measures: measures.forms(about: account, at: "/admin", viewer),
            roles: Account.Role.allCases.map {
                .init(value: $0.rawValue, label: $0.label(say), isChosen: $0 == account.role)
            },
            hasRecords: !records.isEmpty, records: records.map { ActivityLine($0, clock, say) },
            pictures: StorageView.text(pictures.pictureUsage(of: name), say),
            logURL: isAdmin ? "\(AdminPage.log.rawValue)?person=\(PercentCoding.encode(name.text))" : nil)
        if view.canModerate, !isLocal || !account.isStranger {
            view.decisions = try await decisionViews.views(
                of: decisions.decisions(about: name, for: .user(user)), viewer)
            view.notes = try await decisions.notes(about: name, for: .user(user)).map {
                .init(
                    id: $0.id.description, text: $0.text, author: $0.author.text,
                    date: say.date(clock.time(of: $0.id)), canDelete: $0.canBeDeleted(by: user))
            }
        }
        return .page(view, template: "adminperson", status: outcome.status)
    }

    private func addPictureDeletion(to routes: inout Routes) {
        viewers.onPage(&routes, "/admin/people/:name/delete-pictures", needs: .moderator) { context, viewer, _ in
            let (say, account) = (viewer.say, try accounts.moderatedAccount(context))
            var page = await frames.form(
                say("Delete all pictures by \(account.name)?"), viewer,
                action: "/admin/people/\(account.name)/delete-pictures", button: say("Delete all pictures"))
            page.paragraphs = [
                StorageView.text(pictures.pictureUsage(of: account.name), say),
                say(
                    "This also deletes the posts with these pictures. The pictures in the profile stay. This can’t be undone."
                ),
                Self.privatePostsStay(say),
            ]
            page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
            return .form(page)
        }
        routes.on(.post, "/admin/people/:name/delete-pictures") { context in
            try await perform(context) { user, _ in
                let (name, say) = (AccountName(context.parameter("name")), context.language)
                let (count, isAll) = try await moderation.deletePictures(of: name, by: user)
                return FlashMessage(
                    isAll
                        ? say("All pictures by \(name) have been deleted.") + " " + Self.privatePostsStay(say)
                        : say(
                            "\(count) posts have been deleted, and there are more. Delete all pictures again to continue."
                        ))
            }
        }
    }

    private func addDecisions(to routes: inout Routes) {
        for (path, kind) in Measures.kinds {
            routes.on(.post, "/admin/users/:name/\(path)") { context in
                try await perform(context) { try await measures.decide(kind, context, $0, $1) }
            }
        }
        for (path, kind) in Measures.lifts {
            routes.on(.post, "/admin/users/:name/\(path)") { context in
                try await perform(context) { user, _ in try await measures.lift(kind, context, user) }
            }
        }
        routes.on(.post, "/admin/users/:name/warnings/:id/withdraw") { context in
            try await perform(context) { user, _ in
                try await decisions.withdraw(
                    warning: context.recordID(), of: accounts.moderatedAccount(context).name, by: .user(user))
                let say = context.language
                return FlashMessage(say("The warning is withdrawn."))
            }
        }
        routes.on(.post, "/admin/users/:name/notes") { context in
            try await perform(context) { user, form in
                try await decisions.addNote(
                    form["note"] ?? "", about: accounts.moderatedAccount(context).name, by: .user(user))
                let say = context.language
                return FlashMessage(say("The note is saved."))
            }
        }
        routes.on(.post, "/admin/users/:name/notes/:id/delete") { context in
            try await perform(context) { user, _ in
                try await decisions.deleteNote(
                    context.recordID(), about: accounts.moderatedAccount(context).name, by: user)
                let say = context.language
                return FlashMessage(say("The note is deleted."))
            }
        }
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
    var hasLeft: Bool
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

extension AccountService {
    /// The person whom the address of a moderator's page names.
    func moderatedAccount(_ context: RequestContext) throws(APIError) -> Account {
        guard let account = account(named: AccountName(context.parameter("name"))) else {
            throw APIError(.notFound, "not-found", "there is nobody of that name")
        }
        return account
    }
}
