import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The one page on which signed-in people prove their identity, before an action for which a borrowed browser must not be enough.
///
/// The action's form is held meanwhile. With a password, the page sends it at once. The other ways are ordinary sign-ins, which lead back here.
package struct IdentityPages: PageArea {
    static let path = "/confirm"

    package let parts: PageParts

    package func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, Self.path, needs: .user) { context, viewer, user in
            _ = try context.query()
            guard let held = try await heldForms(user, context).current() else {
                return .redirect(SettingsPage.profile.rawValue)
            }
            guard try await sessions.identity.recentProof(of: user) != nil else {
                return .uncached(.form(try await question(held, viewer, user, context)))
            }
            var page = await form(viewer.say("Thank you"), held, viewer)
            page.paragraphs = [viewer.say("You can go on now. Everything that you entered is still there.")]
            return .uncached(.form(page))
        }
    }

    /// The proof that a form's action needs.
    /// - Parameters:
    ///   - label: the action, as its button names it.
    ///   - field: that of the password in the forms of earlier releases.
    /// - Throws: a redirect to this page, unless the user has signed in recently, or the form carries a password.
    package func proof(
        of user: SignedInUser, for label: String, _ form: Parameters, passwordIn field: String = "password",
        _ context: RequestContext
    ) async throws -> IdentityProof {
        if let password = form[field] { return try await confirm(user, password, context) }
        if let proof = try await sessions.identity.recentProof(of: user) { return proof }
        let values = form.values.filter { $0.name != "token" }
        try await heldForms(user, context).hold(HeldForm(action: context.path, label: label, values: values))
        throw ResponseInstead(.redirect(Self.path))
    }

    /// The form for which this page's form stands; nil for all other forms.
    func heldForm(namedIn sent: Parameters, _ viewer: Viewer, _ user: SignedInUser, _ context: RequestContext)
        async throws -> Parameters?
    {
        guard let id = sent["held"] else { return nil }
        let store = await heldForms(user, context)
        guard let held = try await store.current(), held.id.description == id, held.action == context.path else {
            throw BlogError.expiredTicket
        }
        do {
            if let password = sent["password"] { _ = try await confirm(user, password, context) }
        } catch { throw ResponseInstead(.uncached(try .refused(await question(held, viewer, user, context), error))) }
        try await store.drop(held)
        return Parameters(held.values + [("token", viewer.formToken)])
    }

    /// If the password is wrong, the message does not doubt the name, as the one for signing in does.
    private func confirm(_ user: SignedInUser, _ password: String, _ context: RequestContext) async throws
        -> IdentityProof
    {
        do {
            return try await passwords.check(.user(user), context) {
                try await sessions.identity.confirm(user, password: password)
            }
        } catch let problem as BlogError where problem == BlogError.wrongPassword {
            throw BlogError(.notAllowed, "Your current password is wrong.")
        }
    }

    private func heldForms(_ user: SignedInUser, _ context: RequestContext) async -> HeldForms {
        HeldForms(of: user, secret: await webSessions.secret(context) ?? "", sessions)
    }

    private func form(_ heading: String, _ held: HeldForm, _ viewer: Viewer) async -> FormPage {
        var page = await frames.form(
            heading, viewer, action: held.action, button: held.label,
            hidden: [("held", held.id.description), ("back", Self.path)])
        page.frame.path = Self.path
        page.links = [.init(text: viewer.say("Cancel"), url: WayBack.page(ofForm: held.action))]
        return page
    }

    private func question(_ held: HeldForm, _ viewer: Viewer, _ user: SignedInUser, _ context: RequestContext)
        async throws -> FormPage
    {
        let say = viewer.say
        var ways = try await sessions.identity.ways(of: user.name)
        let provider = try await sessions.provider.settings()
        if provider?.isOnlyWay == true { ways = ways.onlyProvider }
        var page = await form(say("Confirm that it’s you"), held, viewer)
        page.paragraphs = [say("For “\(held.label)”, you must have signed in within the last ten minutes.")]
        if ways.hasPassword { page.fields = [.password(say)] } else { page.button = nil }
        if ways.hasPasskey { page.passkey = signInForms.passkeyForm(context, say) }
        if let provider, ways.hasProvider { page.provider = signInForms.link(to: provider, back: Self.path, say) }
        if let address = ways.address, mail.addresses.replacePasswords {
            let name = FormPage.Hidden(name: "name", value: user.name.text)
            if ways.hasPassword {
                page.second = .init(
                    action: MailedLinkPages.path, button: say("Send me a link"),
                    hidden: [name, .init(name: "back", value: Self.path)])
            } else {
                (page.action, page.button) = (MailedLinkPages.path, say("Send me a link"))
                page.hidden.append(name)
                page.paragraphs.append(say("The link goes to \(address)."))
            }
        }
        guard page.button == nil, page.passkey == nil, page.provider == nil, page.second == nil else { return page }
        if let provider {
            page.provider = signInForms.link(to: provider, back: "/", say)
            page.paragraphs.append(say("Link your account to \(provider.label) first, and then try again."))
        } else {
            page.problem = say(
                "None of your ways of signing in works now. Ask for a link: \(signInForms.helpers(say, isForMember: true))"
            )
        }
        return page
    }
}

extension PagePart {
    package var identity: IdentityPages { IdentityPages(parts: parts) }
}

extension Parameters {
    /// Whether the form comes from a page that asked “Really?”. In earlier releases, that page asked for the password.
    package var isConfirmed: Bool { flag("confirmed") || self["password"] != nil }
}
