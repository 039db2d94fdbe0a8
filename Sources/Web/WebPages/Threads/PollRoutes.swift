import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The form by which people vote in a poll, and the names of its voters.
struct PollRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/posts/:id/vote") { context in
            try await postButtons.pressed(context, at: context.postAnchor) { user, form, say in
                let id = try context.postID()
                let choices = form.all("choice").compactMap { Int($0) }
                guard !choices.isEmpty else { return FlashMessage(say("Choose an option first.")) }
                let isPoll = try await vote(choices, in: id, as: user, context).original.post.details.event == nil
                return FlashMessage(isPoll ? say("Your vote has been counted.") : say("Your answer is saved."))
            }
        }
        viewers.onPage(&routes, "/posts/:id/votes", needs: .user) { try await votes($0, $1, $2) }
    }

    /// The page's script repeats a vote whose response was lost. The first one counts, so the second one is no error.
    private func vote(_ choices: [Int], in id: TupleID, as user: SignedInUser, _ context: RequestContext) async throws
        -> Status
    {
        do {
            return try await posts.vote(choices, in: id, as: user)
        } catch let problem as BlogError where problem.kind == .invalid && context.isSentByScript {
            let status = try await timelines.status(id, for: user.reader)
            let post = status.original.post
            guard post.details.event == nil, post.results?.ownChoices == Set(choices).sorted() else { throw problem }
            return status
        }
    }

    private func votes(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> Response {
        let status = try await timelines.status(try context.postID(), for: user.reader)
        guard let poll = status.original.post.details.poll, poll.showsNames else {
            throw BlogError(.notFound, "This post has no poll that shows names.")
        }
        let (path, say) = (PagePath.votes(in: status.original.id), viewer.say)
        let chosen = zip(poll.options, posts.voters(in: status, for: user) ?? []).filter { !$1.isEmpty }
        let options = chosen.map { option, accounts in
            VotesView.Option(
                text: option, count: say.number(accounts.count),
                people: accounts.map {
                    .init(
                        name: $0.plainName, handle: listedHandle(of: $0, viewer),
                        url: PagePath.person($0.name) ?? PagePath.id(ofPerson: $0.name))
                })
        }
        let view = VotesView(
            frame: await frames.frame(say("Poll"), at: path, viewer),
            html: PostView(status, clock, back: path, viewer: viewer, in: nil, as: .thread).html, options: options)
        return .page(view, template: "votes")
    }
}

private struct VotesView: FramedView {
    struct Voter: Encodable, Sendable {
        var name: String
        var handle: String?
        var url: String
    }

    struct Option: Encodable, Sendable {
        var text: String
        var count: String
        var people: [Voter]
    }

    var frame: Frame
    var html: HTML
    var options: [Option]
}
