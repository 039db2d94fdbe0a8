import HTMLTemplates
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The page with the quotes of a post, and the button by which an author withdraws a post from a quote.
extension WebPages {
    func addQuotes(to routes: inout Routes) {
        routes.on(.get, "/posts/:id/quotes") { context in
            let viewer = try await viewer(context)
            let status = try await microblog.timelines.status(try Self.postID(context), for: viewer.user?.reader)
            let (id, say) = (status.original.id, viewer.say)
            var view = try await list(.quotes(of: id), say("Quotes"), at: "/posts/\(id)/quotes", nil, context, viewer)
            view.frame.isUnlisted = true
            view.subheading = status.original.post.excerpt(say)
            view.emptyText = say("Nobody has quoted this post.")
            return page(view, template: "timeline")
        }
        routes.on(.post, "/posts/:id/withdraw") { context in
            try await pressed(context, at: Self.anchor(context)) { user, form, say in
                let isWithdrawn = form.flag("set")
                try await microblog.posts.withdraw(from: try Self.postID(context), isWithdrawn, as: user)
                return FlashMessage(
                    isWithdrawn ? say("Your post is no longer quoted there.") : say("Your post is quoted there again."))
            }
        }
    }

    /// The post that the form of a new one names as quoted.
    func quoted(_ id: TupleID?, by user: SignedInUser) async throws -> Status? {
        guard let id else { return nil }
        return try await microblog.posts.quotable(id, by: user)
    }

    /// The same post as the form shows it.
    func quotedView(_ status: Status, _ viewer: Viewer) -> QuotedView {
        let (id, account, _) = status.original
        let source = PostSource(status, microblog.clock, viewer: viewer, in: nil)
        return QuotedView(
            id: id.description,
            html: PostView.html(of: Quote(.accepted, id, by: account.name), source, viewer.say))
    }
}

/// The quoted post in the form for a new one.
struct QuotedView: Encodable, Sendable {
    var id: String
    var html: HTML
}

extension QuotePolicy {
    static func choices(chosen: QuotePolicy, _ say: Language) -> [Choice] {
        allCases.map { .init(value: $0.rawValue, label: $0.label(say), isChosen: $0 == chosen) }
    }

    private func label(_ say: Language) -> String {
        switch self {
        case .everybody: say("Everybody")
        case .followers: say("Followers only")
        case .nobody: say("Only me")
        }
    }
}
