import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// Buttons that people press on posts: like, boost, bookmark, pin, mute the conversation. Each sends the new state, so that pressing it twice changes
/// nothing more.
extension WebPages {
    func addMarks(to routes: inout Routes) {
        for (name, mark) in [("favourite", Mark.favourite), ("boost", .boost), ("bookmark", .bookmark)] {
            routes.on(.post, "/posts/:id/\(name)") { context in
                try await pressed(context) { user, form, say in
                    let isSet = form.flag("set")
                    try await microblog.posts.mark(try Self.postID(context), mark, isSet, as: user)
                    return FlashMessage(Self.result(of: mark, isSet, say))
                }
            }
        }
        routes.on(.post, "/posts/:id/pin") { context in
            try await pressed(context, at: Self.anchor(context)) { user, form, say in
                try await microblog.accounts.pin(try Self.postID(context), form.flag("set"), as: user)
                return FlashMessage(
                    form.flag("set")
                        ? say("The post is pinned to your profile.") : say("The post is no longer pinned."))
            }
        }
        routes.on(.post, "/posts/:id/mute") { context in
            try await pressed(context, at: Self.anchor(context)) { user, form, say in
                let id = try Self.postID(context)
                try await microblog.relationships.muteConversation(of: id, form.flag("set"), as: user)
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

    static func postID(_ context: RequestContext) throws(APIError) -> TupleID {
        guard let id = TupleID(context.parameter("id")) else {
            throw APIError(.notFound, "not-found", "there is no such post")
        }
        return id
    }

    /// The id of the post on its page, for buttons in its menu.
    static func anchor(_ context: RequestContext) -> String { "post-\(context.parameter("id"))" }

    /// Does what a button asks for, and leads back to its page, which says what happened. Without script, browsers focus the element to which the
    /// address leads.
    /// - Parameters:
    ///   - form: the form, if it was read already.
    ///   - place: the id of that element; nil for the button itself, whose id is its address.
    ///   - body: returns what happened.
    func pressed(
        _ context: RequestContext, _ form: Parameters? = nil, at place: String? = nil,
        _ body: (SignedInUser, Parameters, Language) async throws -> FlashMessage
    ) async throws -> Response {
        let (form, viewer, user) = try await submitted(context, form)
        var notice = try await body(user, form, viewer.say)
        let page = notice.address ?? Self.own(form["back"])
        notice.address = "\(page)#\(place ?? context.path)"
        return try await send(notice, with: .redirect(page), to: user, context)
    }
}
