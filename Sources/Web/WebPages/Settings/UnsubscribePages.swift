import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// The page that stops mails about missed mentions. Opening it changes nothing, because mail scanners open links, too.
extension SettingsPages {
    func addStoppingMail(to routes: inout Routes) {
        routes.on(.get, MissedMails.stopPath) { pages.show(try await stoppingPage($0)) }
        // Mail programs send this request themselves.
        routes.on(.post, MissedMails.stopPath) { context in
            var page = try await stoppingPage(context)
            let (query, say) = (try context.query(allowing: "user", "code"), WebPages.language(context))
            do {
                try await microblog.mail.missed.stop(for: AccountName(query["user"] ?? ""), code: query["code"] ?? "")
            } catch { return try pages.again(page, error) }
            page.button = nil
            page.paragraphs = [say("You get no more mails about mentions and messages.")]
            return pages.show(page)
        }
    }

    private func stoppingPage(_ context: RequestContext) async throws -> FormPage {
        let viewer = try await pages.viewer(context)
        let say = viewer.say
        return await pages.form(
            say("Mails about mentions and messages"), viewer, action: WebPages.address(context),
            button: say("Stop these mails"))
    }
}
