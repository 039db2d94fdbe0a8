import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The two buttons that accept or reject somebody who wants to follow the viewer.
struct FollowRequestView: Encodable, Sendable {
    /// The person's name, for screen readers.
    var name: String
    /// The path to which the buttons add `/accept` and `/refuse`.
    var path: String
    var back: String

    init(_ account: Account, back: String, _ viewer: Viewer) {
        name = account.plainName
        path = PagePath.id(ofPerson: account.name)
        self.back = back
    }
}

/// People who wait until the user accepts them as followers.
struct FollowRequestPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, PagePath.followRequests, needs: .user) { try await requests($0, $1, $2) }
        for (verb, isAccepted) in [("accept", true), ("refuse", false)] {
            routes.on(.post, "/users/:user/\(verb)") { context in
                let (form, viewer, user) = try await forms.submitted(context)
                let (name, say) = (try accounts.addressedAccount(context, for: user.reader).name, viewer.say)
                try await answer(requestBy: name, isAccepted: isAccepted, as: user)
                let notice = FlashMessage(
                    isAccepted ? say("\("@\(name)") follows you now.") : say("\("@\(name)") does not follow you."))
                return try await flash.send(notice, with: .redirect(WayBack.own(form["back"])), to: user, context)
            }
            routes.on(.post, "/notifications/people/:user/\(verb)") { context in
                let (form, _, user) = try await forms.submitted(context)
                let account = try accounts.addressedAccount(context, for: user.reader)
                try await notifications.answerRequests(of: [account.id], isHeard: isAccepted, as: user)
                return .redirect(WayBack.own(form["back"]))
            }
        }
    }

    private func answer(requestBy name: AccountName, isAccepted: Bool, as user: SignedInUser) async throws {
        do {
            try await relationships.answer(requestBy: name, isAccepted: isAccepted, as: user)
        } catch let problem as BlogError where problem.kind == .notFound {
            // The user may have pressed the button twice.
            let isFollower = relationships.relationship(of: user.name, to: name).isFollowedBy
            guard isFollower == isAccepted else { throw problem }
        }
    }

    private func requests(
        _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let before = try context.query(allowing: "before")["before"].flatMap(TupleID.init)
        let (say, path) = (viewer.say, PagePath.followRequests)
        let wanted = StatusPage(limit: PeopleLists.accountsPerPage, maxID: before)
        let found = relationships.requests(to: user.name, wanted)
        let back = WayBack.address(context)
        let view = FollowsView(
            frame: await frames.frame(say("Follow requests"), at: path, viewer),
            name: user.account.displayName ?? user.name.text,
            personURL: PagePath.person(user.name) ?? PagePath.id(ofPerson: user.name),
            tabs: peopleLists.peopleTabs(of: user.name, on: path, viewer),
            emptyText: say("Nobody is waiting for your answer."),
            people: found.accounts.map { account in
                var person = peopleLists.personInList(account, back: back, viewer)
                person.follow = nil
                person.request = FollowRequestView(account, back: back, viewer)
                return person
            }, nextURL: found.accounts.count < wanted.limit ? nil : found.oldest.map { "\(path)?before=\($0)" })
        return .page(view, template: "follows")
    }
}
