import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog

extension WebPages {
    func addPolls(to routes: inout Routes) {
        routes.on(.post, "/posts/:id/vote") { context in
            try await pressed(context, at: Self.anchor(context)) { user, form, say in
                let id = try Self.postID(context)
                let choices = form.all("choice").compactMap { Int($0) }
                guard !choices.isEmpty else { return FlashMessage(say("Choose an option first.")) }
                _ = try await microblog.posts.vote(choices, in: id, as: user)
                return FlashMessage(say("Your vote has been counted."))
            }
        }
    }
}
