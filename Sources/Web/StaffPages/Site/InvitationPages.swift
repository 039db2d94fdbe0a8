import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebPages

/// Invitation links, and the rule for signing up without one.
struct InvitationPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/admin/invitations", needs: .moderator) {
            try await invitationsPage($1, $2, .none, $0)
        }
        // By default, an invitation is for one person and lasts a week.
        routes.on(.post, "/admin/invitations") { context in
            try await invite(context) { user, form in
                guard let role = Account.Role(rawValue: form["role"] ?? "user") else { throw Self.unknown("role") }
                guard let places = Int(form["places"] ?? "1") else { throw Self.unknown("places") }
                guard let days = Int(form["days"] ?? "\(Invitation.defaultDays)") else { throw Self.unknown("days") }
                let groups = form.all("groups").compactMap { GroupID($0) }
                guard groups.count == form.all("groups").count else { throw Self.unknown("groups") }
                let say = context.language
                let invitation = Invitation(as: role, places: places, note: form["note"] ?? "", groups: groups)
                if role == .admin, user.role == .admin {
                    _ = try await identity.proof(of: user, for: say("Create an invitation"), form, context)
                }
                let code = try await accounts.invite(invitation, days: days, by: user).code ?? ""
                return FlashMessage(
                    say("Here is your link. Copy it now, because it is not stored."),
                    secret: context.origin.baseURL + PagePath.invitation(code))
            }
        }
        routes.on(.post, "/admin/invitations/:id/take-back") { context in
            try await invite(context) { user, _ in
                guard let id = TupleID(context.parameter("id")) else { throw Self.unknown("id") }
                try await accounts.takeBack(invitation: id, by: user)
                let say = context.language
                return FlashMessage(say("Revoked. Nobody can sign up with that link any more."))
            }
        }
        routes.on(.post, "/admin/sign-up") { context in
            try await invite(context) { user, form in
                guard let rule = form["rule"].flatMap(SignUpRule.init) else { throw Self.unknown("rule") }
                try await accounts.setSignUp(rule, by: user)
                let say = context.language
                return FlashMessage(say("Sign-ups: \(rule.label(say))"))
            }
        }
    }

    private static func unknown(_ field: String) -> APIError {
        APIError(.unprocessableContent, "invalid", "'\(field)' has a value that is not known.")
    }

    private func invite(
        _ context: RequestContext, _ body: (SignedInUser, Parameters) async throws -> FlashMessage
    ) async throws -> Response {
        let form = try await Parameters.read(context)
        return try await forms.reply(
            to: context, form, needs: .moderator,
            showing: { try await invitationsPage($0, $1, $2, context, typed: form) }, body)
    }

    private func invitationsPage(
        _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome, _ context: RequestContext,
        typed: Parameters? = nil
    ) async throws -> Response {
        let (say, isAdmin) = (viewer.say, user.role == .admin)
        let (invitations, rule) = (
            try await accounts.invitations(for: user), try await accounts.signUpRule()
        )
        let chosen = typed?.all("groups") ?? []
        let groups: [Choice] = accounts.invitedGroups.choices(for: user.account).map {
            .init(value: $0.id.text, label: $0.title, isChosen: chosen.contains($0.id.text))
        }
        let (role, days) = (typed?["role"] ?? "user", typed?["days"].flatMap { Int($0) } ?? Invitation.defaultDays)
        let view = InvitationsView(
            frame: await frames.frame(say("Invitations"), at: "/admin/invitations", viewer),
            tabs: adminTabs.tabs(.invitations, viewer),
            problem: outcome.problem, isAdmin: isAdmin,
            rules: SignUpRule.allCases.map {
                .init(value: $0.rawValue, label: $0.label(say), isChosen: $0 == rule)
            },
            roles: Account.Role.allCases.map {
                .init(value: $0.rawValue, label: $0.label(say), isChosen: $0.rawValue == role)
            },
            spans: [1, Invitation.defaultDays, 30, Invitation.dayLimit].map {
                .init(value: "\($0)", label: Self.span($0, say), isChosen: $0 == days)
            },
            note: typed?["note"] ?? "", places: typed?["places"] ?? "1", hasGroups: !groups.isEmpty,
            groupChoices: groups,
            hasInvitations: !invitations.isEmpty,
            invitations: invitations.map {
                let isGood = accounts.isGood($0)
                var row = InvitationsView.Row(
                    $0, isGood: isGood, isOwn: $0.host == user.name, context.origin.baseURL, say)
                for (title, isJoined) in accounts.invitedGroups.shown(of: $0, to: user) {
                    row.state += " · " + (isJoined ? say("joins \(title)") : say("can no longer join \(title)"))
                }
                return row
            })
        return .page(view, template: "invitations", status: outcome.status)
    }

    private static func span(_ days: Int, _ say: Language) -> String {
        switch days {
        case 1: say("1 day")
        case 7: say("1 week")
        case 30: say("30 days")
        default: say("1 year")
        }
    }
}

struct InvitationsView: FramedView {
    struct Row: Encodable, Sendable {
        var id: String
        /// Nil if the invitation no longer works, or if its code is not known.
        var link: String?
        var heading: String
        var state: String
        /// Labels for screen readers, which may read the buttons alone.
        var copy: String
        var revoke: String

        init(_ invitation: Invitation, isGood: Bool, isOwn: Bool, _ origin: String, _ say: Language) {
            id = invitation.id.description
            link = isGood ? invitation.code.map { origin + PagePath.invitation($0) } : nil
            let role = invitation.role == .user ? "" : " (\(invitation.role.label(say)))"
            heading = (invitation.note.isEmpty ? say("No note") : invitation.note) + role
            let date = say.date(invitation.end)
            var parts = [say("\(invitation.used) of \(invitation.places) signed up")]
            if invitation.isUsedUp {
                parts = [invitation.places == 1 ? say("Used") : say("Used by all \(invitation.places)")]
            } else if isGood {
                parts.append(say("valid until \(date)"))
            } else {
                parts.append(say("ended: \(invitation.host) can no longer invite people"))
            }
            if !isOwn { parts.append(say("made by \(invitation.host)")) }
            state = parts.joined(separator: " · ")
            copy = say("Copy the link: \(heading)")
            revoke = say("Revoke: \(heading)")
        }
    }

    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var isAdmin: Bool
    /// The choices for who can sign up without an invitation.
    var rules: [Choice]
    var roles: [Choice]
    var spans: [Choice]
    var note: String
    var places: String
    var hasGroups: Bool
    var groupChoices: [Choice]
    var hasInvitations: Bool
    var invitations: [Row]
    let placeLimit = Invitation.placeLimit
    let noteLimit = Invitation.noteLength
}
