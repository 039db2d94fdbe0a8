import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// The page where people answer an event from its mail, without a session. Opening it changes nothing, because mail scanners open links.
struct MailedAnswerPages: PageArea {
    let parts: PageParts

    private struct Link {
        let event: TupleID
        let name: AccountName
        let code: String

        init(_ context: RequestContext) throws {
            let query = try context.query(allowing: "user", "code")
            (event, name, code) = (try context.postID(), AccountName(query["user"] ?? ""), query["code"] ?? "")
        }
    }

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/events/:id/answer") { try await page($0, refusal: nil) }
        routes.on(.post, "/events/:id/answer") { context in
            let (link, form) = (try Link(context), try await Parameters.read(context))
            guard let answer = Int(form["answer"] ?? "").flatMap(EventAnswer.init(rawValue:)) else {
                throw APIError.malformed("'answer' is 0, 1 or 2")
            }
            do { try await mail.links.answer(answer, to: link.event, for: link.name, code: link.code) } catch {
                return try await page(context, refusal: error)
            }
            return try await page(context, refusal: nil)
        }
    }

    private func page(_ context: RequestContext, refusal: (any Error)?) async throws -> Response {
        let (link, viewer) = (try Link(context), try await viewers.viewer(context))
        let (say, address) = (viewer.say, "\(context.path)?\(context.request.uri.query ?? "")")
        var view = MailedAnswerView(
            frame: await frames.frame(say("Event"), at: address, viewer), action: address)
        var (refusal, status) = (refusal, HTTPStatus.ok)
        do {
            view.show(
                try await mail.links.event(link.event, for: link.name, code: link.code), to: link.name, at: clock.now,
                say)
        } catch { refusal = error }
        if let refusal {
            guard let problem = Forms.problem(refusal, say) else { throw refusal }
            (view.problem, status) = (problem.text, problem.status)
        }
        var response = Response.page(view, template: "mailedanswer", status: status)
        response.headers[.cacheControl] = "no-store"
        // This keeps the code out of `Referer`. With `no-referrer`, browsers would send the form without its origin.
        response.headers[.referrerPolicy] = "strict-origin"
        return response
    }
}

/// It shows neither the description nor other people's answers, because mails get forwarded.
private struct MailedAnswerView: FramedView {
    var frame: Frame
    var action: String
    var problem: String?
    var card: HTML = ""
    var note: String?
    var state: String?
    var answers: [Choice] = []

    mutating func show(_ post: PostContent, to name: AccountName, at now: WallTime, _ say: Language) {
        guard let plan = post.details.event, let results = post.results else { return }
        let place = EventText(plan, say).place(TextHTML())
        card = EventDate(plan, seenFrom: now, say).html(
            title: "<h2><bdi>\(post.details.eventTitle(in: post.shownText))</bdi></h2>",
            note: place.isEmpty ? "" : "<bdi>\(place)</bdi>", showsReason: post.details.warning.isEmpty)
        let (own, handle) = (results.ownChoices.first.flatMap(EventAnswer.init(rawValue:)), "@\(name)")
        let title = own.map { say($0.title) }
        state = title.map { say("\(handle) has answered: \($0)") } ?? say("\(handle) has not answered yet.")
        if !results.isOver(at: now) {
            answers = EventAnswer.allCases.map {
                Choice(value: String($0.rawValue), label: say($0.title), isChosen: $0 == own)
            }
        } else if !plan.isCancelled {
            note = say("This event has begun, so answers can no longer change.")
        }
    }
}
