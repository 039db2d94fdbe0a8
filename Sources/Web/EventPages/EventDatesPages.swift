import HTMLTemplates
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics
import WebPages

/// The form by which organizers cancel several dates of a weekly event.
///
/// It also sends which dates were ticked when it was opened. Only the differences count, so two organizers do not undo each other's work.
struct EventDatesPages: PageArea {
    let parts: PageParts

    /// The value for the post's own date, which may have moved to the day of a later one.
    private static let own = "next"

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/events/:id/dates", needs: .user) { context, viewer, user in
            try await page(try await events.organized(try context.postID(), by: user), sent: nil, viewer)
        }
        routes.on(.post, "/events/:id/dates") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let event = try await events.organized(try context.postID(), by: user)
            do { try await save(form, in: event, as: user) } catch {
                guard let problem = Forms.problem(error, viewer.say) else { throw error }
                var response = try await page(event, sent: form, viewer, problem: problem.text)
                response.status = problem.status
                return response
            }
            let isListed = try await events.agenda(of: user).contains { $0.id == event.id }
            return .redirect(isListed ? "/events#post-\(event.id)" : PagePath.id(ofPost: event.id))
        }
    }

    private func save(_ form: Parameters, in event: ShownEvent, as user: SignedInUser) async throws {
        let ticked = Set(form.all("off"))
        var (own, days) = (Bool?.none, [UInt64: Bool]())
        for value in ticked.symmetricDifference(form.all("was")) {
            if value == Self.own {
                own = ticked.contains(value)
            } else {
                // The service refuses the first day of 1970 like any other day without a date.
                let time = WallTime(milliseconds: Timestamp.milliseconds(iso8601: "\(value)T00:00:00Z") ?? 0)
                days[time.dayNumber] = ticked.contains(value)
            }
        }
        try await events.setCancelled(own, andLater: days, event.id, because: form["reason"] ?? "", as: user)
    }

    private func page(_ event: ShownEvent, sent: Parameters?, _ viewer: Viewer, problem: String? = nil) async throws
        -> Response
    {
        guard event.plan.occasion.isWeekly else { throw BlogError.notNewestDate }
        let (say, action, later) = (viewer.say, PagePath.event(event.id) + "/dates", event.plan.laterDays)
        let dates = events.dates(of: [event]).filter { !$0.isCalculated || later.contains($0.plan.start.day) }.map {
            let (plan, value) = ($0.plan, $0.isCalculated ? String($0.plan.start.localText.prefix(10)) : Self.own)
            return DatesView.Date(
                value: value, label: plan.start.words(say), reason: plan.reason.isEmpty ? nil : plan.reason,
                isOff: sent?.all("off").contains(value) ?? plan.isCancelled,
                wasOff: sent?.all("was").contains(value) ?? plan.isCancelled)
        }
        let view = DatesView(
            frame: await frames.frame(say("Cancel dates"), at: action, viewer), action: action, eventTitle: event.title,
            problem: problem, dates: dates, typedReason: sent?["reason"] ?? "")
        return .page(view, template: "eventdates")
    }
}

private struct DatesView: FramedView {
    struct Date: Encodable, Sendable {
        var value: String
        var label: String
        var reason: String?
        var isOff: Bool
        var wasOff: Bool
    }

    var frame: Frame
    var action: String
    var eventTitle: String
    var problem: String?
    var dates: [Date]
    var typedReason: String
}
