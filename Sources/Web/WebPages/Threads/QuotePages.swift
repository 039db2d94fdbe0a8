import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// The page with the quotes of a post, and the button by which an author withdraws a post from a quote.
struct QuotePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/posts/:id/quotes") { context in
            let viewer = try await viewers.viewer(context)
            let status = try await timelines.status(try context.postID(), for: viewer.user?.reader)
            let (id, say) = (status.original.id, viewer.say)
            var view = try await timelineViews.view(
                .quotes(of: id), say("Quotes"), at: "/posts/\(id)/quotes", nil, context, viewer)
            view.frame.isUnlisted = true
            view.subheading = status.original.post.excerpt(say)
            view.emptyText = say("Nobody has quoted this post.")
            return .page(view, template: "timeline")
        }
        routes.on(.post, "/posts/:id/withdraw") { context in
            try await postButtons.pressed(context, at: context.postAnchor) { user, form, say in
                let isWithdrawn = form.flag("set")
                try await posts.withdraw(from: try context.postID(), isWithdrawn, as: user)
                return FlashMessage(
                    isWithdrawn ? say("Your post is no longer quoted there.") : say("Your post is quoted there again."))
            }
        }
    }
}
