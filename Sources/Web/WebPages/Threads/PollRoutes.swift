import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog

/// The form by which people vote in a poll.
final class PollRoutes: Sendable {
    private let posts: PostService
    private let forms: Forms

    init(posts: PostService, forms: Forms) {
        self.posts = posts
        self.forms = forms
    }

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/posts/:id/vote") { [self] context in
            try await forms.pressed(context, at: context.postAnchor) { user, form, say in
                let id = try context.postID()
                let choices = form.all("choice").compactMap { Int($0) }
                guard !choices.isEmpty else { return FlashMessage(say("Choose an option first.")) }
                _ = try await posts.vote(choices, in: id, as: user)
                return FlashMessage(say("Your vote has been counted."))
            }
        }
    }
}
