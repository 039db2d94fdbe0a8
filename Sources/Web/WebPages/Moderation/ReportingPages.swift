import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The forms that report a post or a person to the moderators.
struct ReportingPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        addReportPerson(to: &routes)
        addReportPost(to: &routes)
    }

    private func addReportPerson(to routes: inout Routes) {
        viewers.onPage(&routes, "/users/:user/report", needs: .user) { context, viewer, _ in
            Response.form(
                await reportForm(about: try accounts.addressedAccount(context, for: viewer.user?.reader), viewer))
        }
        routes.on(.post, "/users/:user/report") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let account = try accounts.addressedAccount(context, for: user.reader)
            do {
                guard account.name != user.name else { throw BlogError(.invalid, "This is your own account.") }
                _ = try await moderation.report(
                    account.name, [], category: form["category"] ?? "", comment: form["comment"] ?? "",
                    rules: CitedRule.numbers(form.all("rule_ids")),
                    isForwarded: form["forward"] == "yes", as: user)
            } catch { return try .refused(await reportForm(about: account, viewer), error) }
            let say = viewer.say
            return try await flash.send(
                FlashMessage(say("Thank you. The moderators will see it.")),
                with: .redirect(PagePath.person(account.name) ?? "/"), to: user, context)
        }
    }

    private func addReportPost(to routes: inout Routes) {
        viewers.onPage(&routes, "/posts/:id/report", needs: .user) { context, viewer, user in
            Response.form(
                await reportForm(try await reported(context, user), viewer, back: WayBack.formerPage(context)))
        }
        routes.on(.post, "/posts/:id/report") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let reported = try await reported(context, user)
            do {
                _ = try await moderation.report(
                    reported.author.name, [reported.status?.id ?? reported.id],
                    category: form["category"] ?? "",
                    comment: form["comment"] ?? "", rules: CitedRule.numbers(form.all("rule_ids")),
                    isForwarded: form["forward"] == "yes", as: user)
            } catch { return try .refused(await reportForm(reported, viewer, back: WayBack.target(form)), error) }
            let say = viewer.say
            let thanks = FlashMessage(say("Thank you. The moderators will see it."))
            let place = WayBack.target(form, at: reported.id) ?? reported.status.map(PagePath.status) ?? "/"
            return try await flash.send(thanks, with: .redirect(place), to: user, context)
        }
    }

    private func reportForm(about account: Account, _ viewer: Viewer) async -> FormPage {
        let (say, path) = (viewer.say, PagePath.id(ofPerson: account.name))
        var page = await reportForm((id: TupleID(0), author: account, status: nil), viewer, back: nil)
        page.heading = say("Report \("@\(account.handle)")")
        page.frame.title = page.heading
        page.frame.path = "\(path)/report"
        page.action = "\(path)/report"
        page.links = [.init(text: say("Cancel"), url: PagePath.person(account.name) ?? path)]
        return page
    }

    /// The post that somebody reports.
    /// - Returns: no status if the user can no longer read the post, because its author has blocked them since.
    private func reported(
        _ context: RequestContext, _ user: SignedInUser
    ) async throws -> (id: TupleID, author: Account, status: Status?) {
        let id = try context.postID()
        if let status = try await timelines.statuses([id], for: user.reader).first {
            return (id, status.account, status)
        }
        return (id, try moderation.author(ofReported: id, by: user), nil)
    }

    /// - Parameter back: the page from which the reader came.
    private func reportForm(
        _ reported: (id: TupleID, author: Account, status: Status?), _ viewer: Viewer, back: String?
    ) async -> FormPage {
        let say = viewer.say
        var category = FormPage.Field(name: "category", label: say("Why are you reporting this?"))
        category.needsChoice = true
        category.choices = [
            .init(value: "", label: say("Choose a reason")),
            .init(value: "spam", label: say("Spam")), .init(value: "violation", label: say("It breaks the rules")),
            .init(value: "legal", label: say("It is illegal")), .init(value: "other", label: say("Something else")),
        ]
        let name = reported.author.handle.text.clipped(to: 64)
        let seesReport = moderation.handlesReports(about: reported.author.name, reported.author)
        var page = await frames.form(
            say("Report this post"), viewer, action: "/posts/\(reported.id)/report", button: say("Report"),
            fields: [
                category,
                .init(
                    name: "comment", label: say("What should the moderators know?"),
                    hint: seesReport
                        ? say("Moderators see who reported this, and \(name) is one of them.")
                        : say("Moderators see who reported this; \(name) does not."), isRequired: false, isProse: true,
                    rows: 6),
            ], hidden: [("back", back ?? "")])
        var rule = FormPage.Field(name: "rule_ids", label: say("Which rule does it break?"))
        rule.choices = site.ruleChoices(say)
        if rule.hasChoices { page.fields.insert(rule, at: 1) }
        if let choice = choiceToForward(reportAbout: reported.author, say) { page.fields.append(choice) }
        page.paragraphs = [reported.status?.original.post.excerpt(say)].compactMap { $0 }
        page.links = [.init(text: say("Cancel"), url: back ?? reported.status.map(PagePath.status) ?? "/")]
        return page
    }

    /// Lets a user who reports a remote user forward the report to that instance's moderators. Returns nil for local
    /// users.
    private func choiceToForward(reportAbout account: Account, _ say: Language) -> FormPage.Field? {
        guard let server = moderation.instanceToNotify(about: account.name) else { return nil }
        var field = FormPage.Field(
            name: "forward", label: say("Also tell the moderators of \(server.prefix(64))?"),
            hint: say("They get your words and the post, but not your name."))
        field.choices = [.init(value: "no", label: say("No")), .init(value: "yes", label: say("Yes"))]
        return field
    }
}

extension SiteService {
    /// The site's rules, after an option for none. It is empty if the site has no rules.
    /// - Parameter cited: the first of these that the site still has is chosen.
    package func ruleChoices(_ say: Language, cited: [CitedRule] = []) -> [Choice] {
        let site = current
        let chosen = site.numbers(of: cited).first
        let rules = zip(1..., site.plainRules).map {
            Choice(value: String($0), label: "\($0). \($1)", isChosen: $0 == chosen)
        }
        return rules.isEmpty ? [] : [Choice(value: "", label: say("No particular rule"))] + rules
    }
}
