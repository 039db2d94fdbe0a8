import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP

/// Guides people who bring their followers from another instance, or take them along to one.
struct MovingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let path = SettingsPage.moving.rawValue
        viewers.onPage(&routes, path, needs: .user) { await movingPage($1, $2, .none) }
        func on(
            _ name: String, _ change: @escaping @Sendable (SignedInUser, Parameters, Language) async throws -> String
        ) {
            routes.on(.post, "\(path)/\(name)") { context in
                try await forms.answer(context, showing: movingPage) { user, form in
                    try await change(user, form, context.language)
                }
            }
        }
        on("aliases") { user, form, say in
            try await federation.addAlias(form["alias"] ?? "", as: user)
            return say("Saved. Now go to your old account.")
        }
        on("aliases/remove") { user, form, say in
            let name = AccountName(form["alias"] ?? "")
            try await federation.removeAlias(name, as: user)
            return say("\("@\(name)") can no longer move here.")
        }
        on("cancel") { user, _, say in
            try await federation.cancelMove(as: user)
            return say("Your profile no longer leads to another account.")
        }
        routes.on(.post, "\(path)/away") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let address = (form["to"] ?? "").trimmed
            guard !address.isEmpty else { return .redirect(path) }
            let confirmation = await confirmation(ofMoveTo: address, viewer, user)
            guard form.flag("confirmed") else { return .form(confirmation) }
            do {
                _ = try await identity.proof(of: user, for: viewer.say("Move my followers"), form, context)
                try await federation.move(to: address, as: user)
            } catch {
                return try .refused(confirmation, error)
            }
            let notice = FlashMessage(viewer.say("Your followers are on their way."))
            return try await flash.send(notice, with: .redirect(path), to: user, context)
        }
    }

    private func movingPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let (say, state) = (viewer.say, federation.moving(of: user.name))
        let (frame, head) = await settingsFrames.frame(.moving, viewer, outcome)
        let view = MovingView(
            frame: frame, settings: head, name: viewer.isFederated ? remoteUsers.fullName(of: user.name) : nil,
            aliases: state.aliases.map { alias in
                let name = "@\(alias.name)"
                return .init(name: alias.name.text, arrived: say("\(alias.arrived) followers of \(name) have arrived."))
            }, hasAliases: !state.aliases.isEmpty,
            successor: state.successor.map { .init(name: "@\($0)", url: PagePath.person($0)) })
        return .page(view, template: "moving", status: outcome.status)
    }

    /// Says what stays and what goes before somebody moves away.
    /// - Parameter address: the new account, as the user entered it.
    private func confirmation(ofMoveTo address: String, _ viewer: Viewer, _ user: SignedInUser) async -> FormPage {
        let (say, path) = (viewer.say, SettingsPage.moving.rawValue)
        var page = await frames.form(
            say("Move to \(String(address.prefix(200)))?"), viewer, action: "\(path)/away",
            button: say("Move my followers"),
            hidden: [("to", address), ("confirmed", "yes")])
        page.frame.path = path
        page.points = [
            say("Your followers will follow the new account instead, if their instances support this."),
            say("Your profile here will lead to the new account."),
            say("Your posts and messages stay here. You can still sign in, and download them."),
            say(
                "The people whom you follow do not come along. Download your data with pictures, and import its file following_accounts.csv there."
            ),
            say("You can cancel this later, but followers who have left do not come back."),
        ]
        page.links = [.init(text: say("Cancel"), url: path)]
        return page
    }
}

struct MovingView: FramedView {
    /// A remote account that may move here.
    struct Alias: Encodable, Sendable {
        var name: String
        /// Says how many followers have come from there.
        var arrived: String
    }

    var frame: Frame
    var settings: SettingsHead
    /// The user's full name, by which other instances find them; nil if this site does not federate.
    var name: String?
    var aliases: [Alias]
    let hasAliases: Bool
    /// The account to which the user has moved.
    var successor: PostView.Link?
}
