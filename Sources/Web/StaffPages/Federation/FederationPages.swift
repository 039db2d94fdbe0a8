import ClusterStatus
import Federation
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// The page where admins turn federation on and off, block instances, and see which instances are unreachable.
struct FederationPages: PageArea {
    let parts: PageParts
    private var ruleImport: RuleImportPages { RuleImportPages(parts: parts) }

    func addRoutes(to routes: inout Routes) {
        let path = AdminPage.federation.rawValue
        viewers.onPage(&routes, path, needs: .admin) { context, viewer, _ in
            try await federationPage(try context.query(allowing: "q", "after", "rule"), viewer, .none)
        }
        func on(
            _ name: String, _ change: @escaping @Sendable (SignedInUser, Parameters, Language) async throws -> String
        ) {
            routes.on(.post, "\(path)/\(name)") { context in
                try await forms.answer(context, needs: .admin, showing: federationPage) { user, form in
                    try await change(user, form, context.language)
                }
            }
        }
        on("on") { user, form, say in
            let members = await cluster.snapshot().members.map(\.name)
            // Only the first form has this choice.
            try await federationAdmin.turnOn(
                by: user, among: members, isOnlyForAllowed: form["allowed"].map { $0 == "yes" },
                accountDomain: form["domain"].flatMap { $0.trimmed.isEmpty ? nil : $0.trimmed })
            return say("Federation is on. Other instances can find local users within a minute.")
        }
        on("off") { user, _, say in
            try await federationAdmin.turnOff(by: user)
            return say("Federation is off. The instances of your followers are being notified.")
        }
        on("settings") { user, form, say in
            try await federationAdmin.changeSetting(by: .user(user)) { setting in
                setting.isOnlyForAllowed = form["allowed"] == "yes"
                setting.needsSignatures = form["signatures"] == "yes"
                setting.publishesRules = form["published"] == "yes"
            }
            return say("Saved")
        }
        on("try") { user, form, say in
            try await federationAdmin.tryNow(form["host"] ?? "", by: .user(user))
            return say("The instance is being tried again. It stays on this list until it responds.")
        }
        routes.on(.post, "\(path)/block") { context in
            try await forms.answer(context, needs: .admin, showing: federationPage) { user, form in
                let viewer = try await viewers.viewer(context, sending: form)
                let (host, say) = (form["host"] ?? "", viewer.say)
                // Only the form that has shown an instance's rule may weaken it.
                if let shown = form["shown"], shown != host {
                    try await federationAdmin.refuseWeakening(host, by: RuleImportPages.change(form))
                }
                if let question = try await ruleImport.question(before: form, viewer, user) {
                    throw ResponseInstead(Response.form(question))
                }
                let rule = try await federationAdmin.change(host, RuleImportPages.change(form), by: .user(user)).rule
                return rule.kind == .block
                    ? say("Blocked. Everything from there is hidden, and will be deleted in 30 days.")
                    : say("The rule for \(rule.host) is saved.")
            }
        }
        on("unblock") { user, form, say in
            let host = form["host"] ?? ""
            try await federationAdmin.removeRule(for: host, by: user)
            return say("There is no rule for \(String(host.prefix(255))) any more.")
        }
        on("import/apply") { user, form, say in
            try await federationAdmin.applyImport(form["id"] ?? "", by: .user(user))
            return say("The rules are in force.")
        }
    }

    private func federationPage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async throws -> Response
    {
        try await federationPage([:], viewer, outcome)
    }

    /// - Parameter query: `q` is a text that the admin looks for among the rules, `after` the last instance on the page
    ///   before, and `rule` the one to change.
    private func federationPage(
        _ query: [String: String], _ viewer: Viewer, _ outcome: FormOutcome
    ) async throws -> Response {
        let (say, service, sought) = (viewer.say, federationAdmin, String((query["q"] ?? "").prefix(255)))
        let overview = try await service.overview(among: await cluster.snapshot().members.map(\.name))
        let list = service.rules(like: sought, after: query["after"] ?? "", limit: Self.rulesPerPage)
        var edited: HostRule?
        if let host = query["rule"] { edited = try await service.rule(for: host)?.rule }
        var view = FederationView(
            frame: await frames.frame(say("Federation"), at: AdminPage.federation.rawValue, viewer),
            tabs: adminTabs.tabs(.federation, viewer), problem: outcome.problem,
            overview, list, like: sought, edited: edited, now: clock.now, say)
        let holders = service.quotaHolders.map { "\($0.name) (\(say.number(($0.bytes + 999) / 1_000)) kB)" }
        view.holders = holders.isEmpty ? nil : holders.joined(separator: ", ")
        return .page(view, template: "federation", status: outcome.status)
    }

    private static let rulesPerPage = 50
}
