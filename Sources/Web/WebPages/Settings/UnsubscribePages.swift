import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// The page that stops mails with news, and the daily mail. Opening it changes nothing, because mail scanners open links, too.
struct UnsubscribePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, MailLinks.stopPath) { Response.form(try await stoppingPage($0)) }
        // Mail programs send this request themselves.
        routes.on(.post, MailLinks.stopPath) { context in
            var page = try await stoppingPage(context)
            let (query, say) = (try context.query(allowing: "user", "code"), context.language)
            do {
                try await mail.links.stop(for: AccountName(query["user"] ?? ""), code: query["code"] ?? "")
            } catch { return try .refused(page, error) }
            page.button = nil
            page.paragraphs = [say("You get no more mails about news, events and missed notifications.")]
            return .form(page)
        }
    }

    private func stoppingPage(_ context: RequestContext) async throws -> FormPage {
        let viewer = try await viewers.viewer(context)
        let say = viewer.say
        return await frames.form(
            say("Mails about news, events and missed notifications"), viewer, action: WayBack.address(context),
            button: say("Stop these mails"))
    }
}
