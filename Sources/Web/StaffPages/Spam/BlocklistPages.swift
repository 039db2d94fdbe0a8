import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The page where admins subscribe to shared blocklists, and accept their changes.
struct BlocklistPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        let (path, service) = (SpamPage.blocklists.rawValue, blocklists)
        viewers.onPage(&routes, path, needs: .admin) { try await blocklistsPage($1, $2, .none) }
        func on(
            _ action: String,
            _ body: @escaping @Sendable (String, Parameters, Administrator, Language) async throws -> String
        ) {
            routes.on(.post, path + action) { context in
                try await forms.answer(context, needs: .admin, showing: blocklistsPage) { user, form in
                    try await body(form["address"] ?? "", form, .user(user), context.language)
                }
            }
        }
        for action in ["", "/refresh"] {
            on(action) { address, _, admin, say in
                try await service.request(address, by: admin)
                let list = try await service.downloaded(address, within: .seconds(12))
                guard list.checked > .epoch else {
                    return say("The list is being downloaded. Reload this page in a moment.")
                }
                if let failure = list.failure { throw BlogError(.invalid, failure) }
                return list.pending == nil
                    ? say("The rules are in force.") : say("Nothing has changed yet. Check the changes below.")
            }
        }
        on("/accept") { address, form, admin, say in
            try await service.accept(address, version: form["version"] ?? "", by: admin)
            return say("The rules are in force.")
        }
        on("/remove") { address, _, admin, say in
            try await service.unsubscribe(address, by: admin)
            return say("The list is removed. Your own rules and those of other lists stay.")
        }
    }

    private func blocklistsPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response
    {
        if case .done = outcome { return .redirect(SpamPage.blocklists.rawValue) }
        let say = viewer.say
        var view = BlocklistsView(
            frame: await spamFrames.frame(of: .blocklists, viewer),
            head: spamFrames.head(of: .blocklists, viewer, outcome))
        for list in try await blocklists.subscriptions() {
            let details = [
                say("Entries in force: \(list.applied?.count ?? 0)"),
                list.skipped > 0 ? say("Unusable entries: \(list.skipped)") : nil,
                list.checked > .epoch
                    ? say("Last download: \(say.time(list.checked, now: clock.now))")
                    : say("The list is being downloaded. Reload this page in a moment."),
            ]
            let changes = try await blocklists.preview(list)?.summary ?? []
            view.lists.append(
                .init(
                    host: list.host, address: list.address, details: details.compactMap { $0 }.joined(separator: " · "),
                    failure: list.failure.map { say($0) }, pending: list.pending?.id,
                    changes: changes.map { .init(text: say($0), examples: $1.isEmpty ? nil : $1) }))
        }
        return .page(view, template: "blocklists", status: outcome.status)
    }
}

struct BlocklistsView: FramedView {
    struct Change: Encodable, Sendable {
        var text: String
        var examples: String?
    }

    struct Subscription: Encodable, Sendable {
        var host, address, details: String
        var failure: String?
        /// The id of the version that waits for an admin.
        var pending: String?
        var changes: [Change]
    }

    var frame: Frame
    var head: SpamHead
    var lists: [Subscription] = []
}
