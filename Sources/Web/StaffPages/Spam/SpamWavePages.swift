import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// The pages where moderators find spam, review held accounts, and act on many of them at once.
struct SpamWavePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        addSpamWaves(to: &routes)
        addInstanceBlocks(to: &routes)
    }

    private func addSpamWaves(to routes: inout Routes) {
        for page in [SpamPage.find, .held] {
            viewers.onPage(&routes, page.rawValue, needs: .moderator) { context, viewer, user in
                var search = SpamSearch(Parameters(context.query))
                if page == .held { search.query.state = .held }
                return try await wavePage(search, viewer, user, .none)
            }
        }
        for action in SpamService.Action.allCases {
            onWave(&routes, action.rawValue) { form, viewer, user in
                // Undo sends several names of accounts in each field. Those have no spaces.
                let listed = form.all("names").flatMap { $0.split(separator: " ").map(String.init) }
                let (say, names) = (viewer.say, (form.all("name") + listed).map { AccountName($0) })
                if action == .suspend, form["confirmed"] == nil,
                    let questions = questions(beforeSuspending: names, viewer)
                {
                    throw await confirmation(say("Suspend"), of: "suspend", form, viewer, questions)
                }
                let active = names.filter { accounts.account(named: $0)?.standing == .active }
                let outcome = try await spam.perform(
                    action, on: names, reason: form["reason"] ?? "", by: .user(user))
                let text =
                    switch action {
                    case .suspend: say("Accounts suspended: \(outcome.done). Their posts are hidden.")
                    case .restore: say("Suspensions lifted: \(outcome.done).")
                    case .release: say("Accounts released: \(outcome.done).")
                    }
                var message = try Self.message(text, outcome, say)
                if action == .suspend {
                    message.undo = Self.undo(
                        suspending: active.filter { name in !outcome.failures.contains { $0.0 == name.text } })
                }
                return message
            }
        }
        onWave(&routes, "delete") { form, viewer, user in
            let (say, ids) = (viewer.say, form.all("post").compactMap { TupleID($0) })
            if form["confirmed"] == nil, !ids.isEmpty {
                throw await confirmation(
                    say("Delete posts"), of: "delete", form, viewer,
                    [say("Posts to delete: \(ids.count). You cannot undo this.")])
            }
            let outcome = try await spam.delete(ids, by: user)
            return try Self.message(say("Posts deleted: \(outcome.done)."), outcome, say)
        }
    }

    /// Moderators cannot open the page about federation, so they block instances here.
    private func addInstanceBlocks(to routes: inout Routes) {
        onWave(&routes, "block") { form, viewer, user in
            let (say, host) = (viewer.say, form["host"] ?? "")
            if form["confirmed"] == nil {
                let people = try await federationAdmin.follows(endedByBlocking: host)
                throw await confirmation(
                    say("Block \(host)"), of: "block", form, viewer,
                    [
                        say(
                            "A block hides everything from an instance at once. After 30 days, its posts and follows are deleted for good."
                        ),
                        say("Members who lose follows: \(people.count)"),
                    ])
            }
            try await federationAdmin.change(host, RuleChange(.block), by: .user(user))
            return FlashMessage(say("Blocked. Everything from there is hidden, and will be deleted in 30 days."))
        }
        onWave(&routes, "unblock") { form, viewer, user in
            let (say, host) = (viewer.say, form["host"] ?? "")
            try await federationAdmin.lift(.block, for: host, by: .user(user))
            return FlashMessage(say("\(String(host.prefix(255))) is no longer blocked."))
        }
    }

    /// Nil for one remote account that has no follows here.
    private func questions(beforeSuspending names: [AccountName], _ viewer: Viewer) -> [String]? {
        let say = viewer.say
        // Lifting a suspension does not bring a remote follower back.
        let (linked, members) = (spam.membersLinked(to: names), names.count { !$0.isRemote })
        guard names.count > 1 || members > 0 || linked > 0 else { return nil }
        let limits = members > 0 && viewer.isFederated ? [Measures.limitOfSuspension(say)] : []
        return [say("Accounts to suspend: \(names.count). Members of this site among them: \(members).")]
            + (linked > 0 ? [say("Members who lose follows: \(linked)")] : []) + limits
    }

    private static func undo(suspending names: [AccountName]) -> FlashMessage.Undo? {
        let lines = stride(from: 0, to: names.count, by: 10).map {
            names[$0...].prefix(10).map(\.text).joined(separator: " ")
        }
        guard !lines.isEmpty else { return nil }
        return .init(action: "\(SpamPage.find.rawValue)/restore", fields: lines.map { .init(name: "names", value: $0) })
    }

    /// Adds the route of a form that leads back to the moderator's search.
    private func onWave(
        _ routes: inout Routes, _ action: String,
        _ body: @escaping @Sendable (Parameters, Viewer, SignedInUser) async throws -> FlashMessage
    ) {
        routes.on(.post, "\(SpamPage.find.rawValue)/\(action)") { context in
            let form = try await Parameters.read(context)
            let search = SpamSearch(form)
            return try await forms.reply(
                to: context, form, needs: .moderator, showing: { try await wavePage(search, $0, $1, $2) }
            ) { user, form in
                var viewer = try await viewers.viewer(context)
                let message = try await body(form, viewer, user)
                guard !message.fitsIntoCookie else { return message }
                // A redirect would lose the Undo of a large selection.
                viewer.notice = message
                throw ResponseInstead(try await wavePage(search, viewer, user, .none))
            }
        }
    }

    private func confirmation(
        _ heading: String, of action: String, _ sent: Parameters, _ viewer: Viewer, _ paragraphs: [String]
    ) async -> ResponseInstead {
        let (say, search) = (viewer.say, SpamSearch(sent))
        let chosen = sent.values.filter { ["post", "host", "name", "reason"].contains($0.name) }.map {
            ($0.name, $0.value)
        }
        var page = await frames.form(
            heading, viewer, action: "\(SpamPage.find.rawValue)/\(action)", button: heading,
            hidden: search.fields + chosen + [("confirmed", "yes")])
        page.paragraphs = paragraphs
        page.frame.path = search.address
        page.links = [.init(text: say("Cancel"), url: search.address)]
        return ResponseInstead(Response.form(page))
    }

    private static func message(_ text: String, _ outcome: SpamService.Outcome, _ say: Language) throws -> FlashMessage
    {
        guard let (item, problem) = outcome.failures.first else { return FlashMessage(text) }
        guard outcome.done > 0 else { throw problem }
        return FlashMessage(
            text + " " + say("Unchanged: \(outcome.failures.count)") + " (\(item.prefix(100)): \(say(problem)))")
    }

    private func wavePage(_ search: SpamSearch, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome)
        async throws -> Response
    {
        if case .done = outcome { return .redirect(search.address) }
        var (wave, outcome) = (SpamWave(), outcome)
        do { wave = try await spam.find(search.query, by: .user(user)) } catch let problem as BlogError {
            outcome = .problem(viewer.say(problem))
        }
        var view = SpamWaveView(
            frame: await spamFrames.frame(of: search.page, viewer),
            head: spamFrames.head(of: search.page, viewer, outcome), search, wave,
            clock, viewer)
        view.isFederated = viewer.isFederated
        return .page(view, template: "spam", status: outcome.status)
    }
}
