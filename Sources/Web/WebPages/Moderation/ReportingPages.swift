import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The form that reports a person to the moderators, without a post.
extension WebPages {
    func addReportPerson(to routes: inout Routes) {
        onPage(&routes, "/users/:user/report", needs: .user) { context, viewer, _ in
            show(await reportForm(about: try somebody(context), viewer))
        }
        routes.on(.post, "/users/:user/report") { context in
            let (form, viewer, user) = try await submitted(context)
            let account = try somebody(context)
            do {
                guard account.name != user.name else { throw BlogError(.invalid, "This is your own account.") }
                _ = try await microblog.moderation.report(
                    account.name, [], category: form["category"] ?? "", comment: form["comment"] ?? "",
                    rules: CitedRule.numbers(form.all("rule_ids")),
                    isForwarded: form["forward"] == "yes", as: user)
            } catch { return try again(await reportForm(about: account, viewer), error) }
            let say = viewer.say
            return try await send(
                FlashMessage(say("Thank you. The moderators will see it.")),
                with: .redirect(PagePath.person(account.name) ?? "/"), to: user, context)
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
}
