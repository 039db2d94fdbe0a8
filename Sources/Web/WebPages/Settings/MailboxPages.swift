import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP

/// The settings page for a person's e-mail address.
struct MailboxPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let (path, addresses) = (SettingsPage.email.rawValue, mail.addresses)
        viewers.onPage(&routes, path, needs: .user) { try await mailboxPage($1, $2, .none) }
        onMailboxForm(&routes, path) { user, form, context in
            try await forms.checkingPassword(user, context) {
                try await addresses.add(
                    form["address"] ?? "", language: context.language, password: form["password"] ?? "",
                    for: user
                )
            }
            return Phrase("A link is on its way. Open it to confirm the address.")
        }
        // Opening the link changes nothing, because mail scanners open links, too.
        viewers.onPage(&routes, "\(path)/confirm", needs: .user) { context, viewer, user in
            let (code, say) = (try context.query(allowing: "code")["code"] ?? "", viewer.say)
            var page = await frames.form(
                say("Confirm your e-mail address"), viewer, action: "\(path)/confirm", button: say("Confirm"),
                hidden: [("code", code)])
            do {
                page.paragraphs = [try await addresses.mailbox(confirmedBy: code, for: user).address]
            } catch let problem as BlogError { return try await mailboxPage(viewer, user, .problem(say(problem))) }
            page.frame.path = WayBack.address(context)
            return .form(page)
        }
        onMailboxForm(&routes, "\(path)/confirm") { user, form, _ in
            try await addresses.confirm(form["code"] ?? "", for: user)
            return Phrase("Saved")
        }
        onMailboxForm(&routes, "\(path)/options") { user, form, context in
            let language = Languages.named(form["language"] ?? "") ?? context.language
            try await addresses.choose(
                language, getsStaffMail: form["staff"].map { $0 == "yes" },
                getsMissedMail: form["missed"].map { $0 == "yes" }, for: user)
            return Phrase("Saved")
        }
        onMailboxForm(&routes, "\(path)/remove") { user, form, context in
            try await forms.checkingPassword(user, context) {
                try await addresses.remove(password: form["password"] ?? "", for: user)
            }
            return Phrase("Saved")
        }
    }

    private func onMailboxForm(
        _ routes: inout Routes, _ path: String,
        _ body: @escaping @Sendable (SignedInUser, Parameters, RequestContext) async throws -> Phrase
    ) {
        routes.on(.post, path) { context in
            try await forms.answer(context, showing: mailboxPage) {
                context.language(try await body($0, $1, context))
            }
        }
    }

    private func mailboxPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        let (frame, head) = await settingsFrames.frame(.email, viewer, outcome)
        let mailbox = try await mail.addresses.confirmed(of: user.name)
        let unconfirmed = try await mail.addresses.unconfirmed(of: user.name)
        let view = MailboxView(
            frame: frame, settings: head, isOn: mail.isOn, address: mailbox?.address,
            unconfirmed: unconfirmed?.address, isRemovable: mailbox != nil || unconfirmed != nil,
            mailLanguages: Languages.all.map {
                Choice(value: $0.code, label: $0.name, isChosen: $0.code == mailbox?.language)
            },
            isStaff: user.role >= .moderator, getsStaffMail: mailbox?.getsStaffMail ?? true,
            getsMissedMail: mailbox?.getsMissedMail ?? false)
        return .page(view, template: "mailbox", status: outcome.status)
    }
}

struct MailboxView: FramedView {
    var frame: Frame
    var settings: SettingsHead
    var isOn: Bool
    var address: String?
    var unconfirmed: String?
    var isRemovable: Bool
    var mailLanguages: [Choice]
    var isStaff: Bool
    var getsStaffMail: Bool
    var getsMissedMail: Bool
}

extension FormPage.Field {
    /// The optional address in the sign-up form.
    static func newAddress(_ say: Language) -> FormPage.Field {
        .init(
            name: "email", label: say("E-mail address"), type: "email", autocomplete: "email",
            hint: say(
                "Optional. Confirm it with the link that we send you, and you get news and cancellations by mail. Other members never see it."
            ),
            isRequired: false)
    }
}
