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
            let say = context.language
            let proof = try await identity.proof(of: user, for: say("Change my address"), form, context)
            try await addresses.add(form["address"] ?? "", language: say, proof, for: user)
            return Phrase("A link is on its way. Open it to confirm the address.")
        }
        onMailboxForm(&routes, "\(path)/options") { user, form, context in
            let language = Languages.named(form["language"] ?? "") ?? context.language
            try await addresses.choose(
                language, getsStaffMail: form["staff"].map { $0 == "yes" },
                getsMissedMail: form["missed"].map { $0 == "yes" }, for: user)
            return Phrase("Saved")
        }
        onMailboxForm(&routes, "\(path)/remove") { user, form, context in
            let say = context.language
            try await addresses.remove(
                identity.proof(of: user, for: say("Remove my address"), form, context), for: user)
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

    func mailboxPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response {
        let (frame, head) = await settingsFrames.frame(.email, viewer, outcome)
        let mailbox = try await mail.addresses.confirmed(of: user.name)
        let waiting = await AddressConfirmationPages(parts: parts).waiting(for: user, viewer.say)
        let view = MailboxView(
            frame: frame, settings: head, isOn: mail.isOn, address: mailbox?.address,
            waitingAddress: waiting, isRemovable: mailbox != nil || waiting != nil,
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
    var waitingAddress: WaitingAddressView?
    var isRemovable: Bool
    var mailLanguages: [Choice]
    var isStaff: Bool
    var getsStaffMail: Bool
    var getsMissedMail: Bool
}
