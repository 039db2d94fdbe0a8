import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// Buttons that people press on posts: like, boost, bookmark, pin, mute the conversation. Each sends the new state, so
/// that pressing it twice changes nothing more.
struct MarkRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        for (name, mark) in [("favourite", Mark.favourite), ("boost", .boost), ("bookmark", .bookmark)] {
            routes.on(.post, "/posts/:id/\(name)") { context in
                try await postButtons.pressed(context) { user, form, say in
                    let isSet = form.flag("set")
                    try await posts.mark(try context.postID(), mark, isSet, as: user)
                    if mark == .boost, isSet, posts.mustAsk(toBoost: try context.postID(), user.name) {
                        return FlashMessage(say("Your boost is waiting for the author’s approval."))
                    }
                    return FlashMessage(Self.result(of: mark, isSet, say))
                }
            }
        }
        routes.on(.post, "/posts/:id/pin") { context in
            try await postButtons.pressed(context, at: context.postAnchor) { user, form, say in
                try await accounts.pin(try context.postID(), form.flag("set"), as: user)
                return FlashMessage(
                    form.flag("set")
                        ? say("The post is pinned to your profile.") : say("The post is no longer pinned."))
            }
        }
        routes.on(.post, "/posts/:id/group-pin") { context in
            try await postButtons.pressed(context, at: context.postAnchor) { user, form, say in
                try await posts.groupPins.set(form.flag("set"), try context.postID(), as: user)
                return FlashMessage(
                    form.flag("set") ? say("The post is pinned to the group.") : say("The post is no longer pinned."))
            }
        }
        routes.on(.post, "/posts/:id/mute") { context in
            try await postButtons.pressed(context, at: context.postAnchor) { user, form, say in
                let id = try context.postID()
                try await relationships.muteConversation(of: id, form.flag("set"), as: user)
                return FlashMessage(
                    form.flag("set")
                        ? say("You get no more notifications from this conversation.")
                        : say("You get notifications from this conversation again."))
            }
        }
    }

    private static func result(of mark: Mark, _ isSet: Bool, _ say: Language) -> String {
        switch mark {
        case .favourite: isSet ? say("You like this post.") : say("You no longer like this post.")
        case .boost: isSet ? say("You boosted this post.") : say("You no longer boost this post.")
        case .bookmark:
            isSet ? say("The post is in your bookmarks.") : say("The post is no longer in your bookmarks.")
        }
    }
}
