import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog

/// The form by which people vote in a poll.
struct PollRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/posts/:id/vote") { context in
            try await forms.pressed(context, at: context.postAnchor) { user, form, say in
                let id = try context.postID()
                let choices = form.all("choice").compactMap { Int($0) }
                guard !choices.isEmpty else { return FlashMessage(say("Choose an option first.")) }
                let isPoll = try await posts.vote(choices, in: id, as: user).original.post.details.event == nil
                return FlashMessage(isPoll ? say("Your vote has been counted.") : say("Your answer is saved."))
            }
        }
    }
}
