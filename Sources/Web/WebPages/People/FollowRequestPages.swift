import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// The two buttons that accept or reject somebody who wants to follow the viewer.
struct FollowRequestView: Encodable, Sendable {
    /// The person's name, for screen readers.
    var name: String
    /// The path to which the buttons add `/accept` and `/refuse`.
    var path: String
    var token: String
    var back: String

    init(_ account: Account, back: String, _ viewer: Viewer) {
        name = account.plainName
        path = PagePath.id(ofPerson: account.name)
        token = viewer.formToken
        self.back = back
    }
}

/// People who wait until the user accepts them as followers.
extension WebPages {
    static let requestsPath = "/account/requests"

    func addRequests(to routes: inout Routes) {
        onPage(&routes, Self.requestsPath, needs: .user) { try await requests($0, $1, $2) }
        for (verb, isAccepted) in [("accept", true), ("refuse", false)] {
            routes.on(.post, "/users/:user/\(verb)") { context in
                let (form, viewer, user) = try await submitted(context)
                let (name, say) = (try somebody(context).name, viewer.say)
                try await answer(requestBy: name, isAccepted: isAccepted, as: user)
                let notice = FlashMessage(
                    isAccepted ? say("\("@\(name)") follows you now.") : say("\("@\(name)") does not follow you."))
                return try await send(notice, with: .redirect(Self.own(form["back"])), to: user, context)
            }
            routes.on(.post, "/notifications/people/:user/\(verb)") { context in
                let (form, _, user) = try await submitted(context)
                let account = try somebody(context)
                try await microblog.notifications.answerRequests(of: [account.id], isHeard: isAccepted, as: user)
                return .redirect(Self.own(form["back"]))
            }
        }
    }

    /// The number of people with held notifications on the page. Others follow when these are accepted or rejected.
    private static let shownStrangers = 20

    /// The people whose notifications are held until the user accepts them. For example, an admin limits their
    /// instance.
    func peopleWithHeldNotifications(for user: SignedInUser, _ viewer: Viewer) async throws -> [FollowsView.Person] {
        let back = "/notifications"
        return try await microblog.notifications.notificationRequests(of: user).prefix(Self.shownStrangers).map {
            held in
            var person = personInList(held.account, back: back, viewer)
            person.follow = nil
            person.note = held.lastStatus?.excerpt(in: .notifications, viewer.say)
            var request = FollowRequestView(held.account, back: back, viewer)
            request.path = "/notifications/people/\(PercentCoding.encode(held.account.name.text))"
            person.request = request
            return person
        }
    }

    private func answer(requestBy name: AccountName, isAccepted: Bool, as user: SignedInUser) async throws {
        do {
            try await microblog.relationships.answer(requestBy: name, isAccepted: isAccepted, as: user)
        } catch let problem as BlogError where problem.kind == .notFound {
            // The user may have pressed the button twice.
            let isFollower = microblog.relationships.relationship(of: user.name, to: name).isFollowedBy
            guard isFollower == isAccepted else { throw problem }
        }
    }

    private func requests(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let before = try context.query(allowing: "before")["before"].flatMap(TupleID.init)
        let (say, path) = (viewer.say, Self.requestsPath)
        let wanted = StatusPage(limit: Self.accountsPerPage, maxID: before)
        let found = microblog.relationships.requests(to: user.name, wanted)
        let back = Self.address(context)
        let view = FollowsView(
            frame: await frame(say("Follow requests"), at: path, viewer),
            name: user.account.displayName ?? user.name.text,
            personURL: PagePath.person(user.name) ?? PagePath.id(ofPerson: user.name),
            tabs: peopleTabs(of: user.name, on: path, viewer), emptyText: say("Nobody is waiting for your answer."),
            people: found.accounts.map { account in
                var person = personInList(account, back: back, viewer)
                person.follow = nil
                person.request = FollowRequestView(account, back: back, viewer)
                return person
            }, nextURL: found.accounts.count < wanted.limit ? nil : found.oldest.map { "\(path)?before=\($0)" })
        return page(view, template: "follows")
    }
}
