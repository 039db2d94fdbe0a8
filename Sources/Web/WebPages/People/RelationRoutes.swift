import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Buttons that change what a user has to do with a person or a topic: follow, mute, block.
struct RelationRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/users/:user/follow") { context in
            try await forms.pressed(context) { user, form, say in
                let (account, isSet) = (try accounts.addressedAccount(context, for: user.reader), form.flag("set"))
                let name = "@\(account.handle)"
                let wasFollowed = relationships.relationship(of: user.name, to: account.name).isFollowing
                try await relationships.relate(account.name, .follow, isSet, as: user)
                if isSet, relationships.relationship(of: user.name, to: account.name).hasAsked {
                    // The instance of a user who does not approve followers accepts a follow by itself.
                    if let host = account.name.host, account.remote?.approvesFollowers == false {
                        return FlashMessage(say("You will follow \(name) as soon as \(String(host)) answers."))
                    }
                    return FlashMessage(say("\(name) has to accept your request first."))
                }
                return FlashMessage(
                    isSet
                        ? say("You now follow \(name).")
                        : wasFollowed ? say("You no longer follow \(name).") : say("You do not follow \(name)."))
            }
        }
        routes.on(.post, "/users/:user/mute") { context in
            try await hidden(context) { user, account, form, say in
                if form.flag("set") { return try await mute(account, seconds: nil, as: user, say) }
                if let (hearsThem, seconds) = FormerRelation.mute(in: form, at: clock.now) {
                    try await relationships.mute(account.name, hearsThem: hearsThem, seconds: seconds, as: user)
                    return FlashMessage(say("Your earlier mute applies again."))
                }
                try await relationships.relate(account.name, .mute, false, as: user)
                let name = "@\(account.handle)"
                return FlashMessage(say("You no longer mute \(name)."))
            }
        }
        for days: UInt64 in [1, 7] {
            routes.on(.post, "/users/:user/mute/\(days)") { context in
                try await hidden(context) { user, account, _, say in
                    try await mute(account, seconds: days * 86_400, as: user, say)
                }
            }
        }
        onFollowOption(&routes, "notify") { $0.wantsNotifications = $1 }
        onFollowOption(&routes, "hide-boosts") { $0.hidesBoosts = $1 }
        routes.on(.post, "/users/:user/block") { context in
            try await hidden(context) { try await block(context, $0, $1, $2, $3) }
        }
        routes.on(.post, "/topics/:topic/follow") { context in
            try await forms.pressed(context) { user, form, say in
                let (topic, isSet) = (context.parameter("topic"), form.flag("set"))
                try await relationships.follow(topic: topic, isSet, as: user)
                let name = "#\(topic.prefix(64))"
                return FlashMessage(isSet ? say("You now follow \(name).") : say("You no longer follow \(name)."))
            }
        }
    }

    private func onFollowOption(
        _ routes: inout Routes, _ path: String, _ change: @escaping @Sendable (inout FollowOptions, Bool) -> Void
    ) {
        routes.on(.post, "/users/:user/\(path)") { context in
            try await forms.pressed(context) { user, form, say in
                let name = try accounts.addressedAccount(context, for: user.reader).name
                var options = relationships.followOptions(of: user.name, about: name)
                change(&options, form.flag("set"))
                try await relationships.setFollowOptions(options, about: name, as: user)
                return FlashMessage(say("Saved"))
            }
        }
    }

    private func mute(_ account: Account, seconds: UInt64?, as user: SignedInUser, _ say: Language) async throws
        -> FlashMessage
    {
        let former = FormerRelation.fields(ofMute: relationships.relationship(of: user.name, to: account.name))
        try await relationships.mute(account.name, hearsThem: false, seconds: seconds, as: user)
        let name = "@\(account.handle)"
        return FlashMessage(
            say("You muted \(name)."),
            undo: .init(action: "\(PagePath.id(ofPerson: account.name))/mute", fields: former))
    }

    private func block(
        _ context: RequestContext, _ user: SignedInUser, _ account: Account, _ form: Parameters, _ say: Language
    ) async throws -> FlashMessage {
        let name = "@\(account.handle)"
        let known = relationships.relationship(of: user.name, to: account.name)
        try await relationships.relate(account.name, .block, form.flag("set"), as: user)
        guard form.flag("set") else {
            if let former = FormerRelation.follow(in: form) {
                try await relationships.follow(account.name, known.followOptions.adding(former), as: user)
            }
            return FlashMessage(say("You no longer block \(name)."))
        }
        // A block also ends following.
        let undo = FlashMessage.Undo(
            action: context.path, fields: FormerRelation.fields(ofFollow: known))
        var notice = FlashMessage(say("You blocked \(name)."), undo: known.isBlocking ? nil : undo)
        // The page of a post by this person is not there any more.
        let pages = [account.name, account.handle].compactMap(PagePath.person)
        if pages.contains(where: { WayBack.own(form["back"]).hasPrefix("\($0)/") }) { notice.address = pages.first }
        return notice
    }

    /// Mutes or blocks somebody, from their profile or from the menu of a post.
    ///
    /// On most pages, that post then disappears. So its form also names the next post, where the reader goes on: `123-122`.
    private func hidden(
        _ context: RequestContext,
        _ body: (SignedInUser, Account, Parameters, Language) async throws -> FlashMessage
    ) async throws -> Response {
        let form = try await Parameters.read(context)
        let posts = (form["posts"] ?? "").split(separator: "-").compactMap { TupleID($0) }
        return try await forms.pressed(context, form, at: posts.last.map { "post-\($0)" }) { user, form, say in
            var notice = try await body(user, try accounts.addressedAccount(context, for: user.reader), form, say)
            // Undo leads back to the post.
            let former = posts.reversed().map(String.init)
            notice.undo?.fields += [
                .init(name: "set", value: "no"), .init(name: "back", value: WayBack.own(form["back"])),
                .init(name: "posts", value: former.joined(separator: "-")),
            ]
            return notice
        }
    }
}
