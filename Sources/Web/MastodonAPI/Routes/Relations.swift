import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace
import WebBasics

/// Follows, mutes, blocks and notes.
extension MastodonAPI {
    func addRelations(to routes: inout Routes) {
        on(&routes, .get, "/api/v1/accounts/relationships", needs: "read:follows") { call, user in
            let accounts = call.accounts("id", upTo: 80).filter {
                $0.standing != .suspended || call.parameters.flag("with_suspended")
            }
            return call.respond(.array(accounts.map { call.entities.relationship(of: user.name, to: $0) }))
        }
        on(&routes, .get, "/api/v1/accounts/familiar_followers", needs: "read:follows") { call, user in
            call.respond(
                .array(
                    call.accounts("id", upTo: 40).map { account in
                        let followers = microblog.timelines.familiarFollowers(of: account.name, for: user.name)
                        return [
                            "id": .string(account.id.description),
                            "accounts": .array(followers.map(call.entities.account)),
                        ]
                    }))
        }
        let relations: [(String, String, Relation, Bool)] = [
            ("unfollow", "write:follows", .follow, false), ("unmute", "write:mutes", .mute, false),
            ("block", "write:blocks", .block, true), ("unblock", "write:blocks", .block, false),
        ]
        for (path, scope, relation, isSet) in relations {
            change(&routes, path, scope) { _, account, user in
                try await microblog.relationships.relate(account.name, relation, isSet, as: user)
            }
        }
        on(&routes, .post, "/api/v1/accounts/:id/follow", needs: "write:follows") { call, user in
            let account = try call.account()
            try await microblog.relationships.relate(account.name, .follow, true, as: user)
            let old = microblog.relationships.followOptions(of: user.name, about: account.name)
            try await microblog.relationships.setFollowOptions(
                Self.changed(old, call.parameters), about: account.name, as: user)
            return call.respond(call.entities.relationship(of: user.name, to: account, isNew: true))
        }
        change(&routes, "mute", "write:mutes") { call, account, user in
            guard let duration = UInt64(exactly: try call.parameters.number("duration") ?? 0) else {
                throw APIError.invalid("'duration' is a number of seconds, and 0 for ever")
            }
            let hearsThem = call.parameters["notifications"].map { !Parameters.isTrue($0) } ?? false
            let seconds = duration > 0 ? duration : nil
            try await microblog.relationships.mute(account.name, hearsThem: hearsThem, seconds: seconds, as: user)
        }
        change(&routes, "remove_from_followers", "write:follows") { _, account, user in
            try await microblog.relationships.removeFollower(account.name, as: user)
        }
        change(&routes, "note", "write:accounts") { call, account, user in
            try await microblog.relationships.note(
                call.parameters.untrimmedText("comment") ?? "", on: account.name, as: user)
        }
        addRelationLists(to: &routes)
    }

    /// Adds a route that changes the user's relation to an account, and returns the new relation.
    func change(
        _ routes: inout Routes, _ path: String, _ scope: String,
        _ body: @escaping @Sendable (Call, Account, SignedInUser) async throws -> Void
    ) {
        on(&routes, .post, "/api/v1/accounts/:id/\(path)", needs: scope) { call, user in
            let account = try call.account()
            try await body(call, account, user)
            return call.respond(call.entities.relationship(of: user.name, to: account))
        }
    }

    /// Values that the request does not contain stay unchanged.
    private static func changed(_ followOptions: FollowOptions, _ parameters: Parameters) -> FollowOptions {
        var followOptions = followOptions
        if parameters["notify"] != nil { followOptions.wantsNotifications = parameters.flag("notify") }
        if parameters["reblogs"] != nil { followOptions.hidesBoosts = !parameters.flag("reblogs") }
        if parameters.has("languages") { followOptions.languages = parameters.languages("languages") }
        return followOptions
    }

    private func addRelationLists(to routes: inout Routes) {
        on(&routes, .get, "/api/v1/mutes", needs: "read:mutes") { call, user in
            let found = microblog.timelines.accounts(
                mutedBy: user.name, try call.parameters.page(default: 40, maximum: 80))
            let accounts = found.accounts.map { account in
                let end = microblog.relationships.followOptions(of: user.name, about: account.name).mutedUntil
                return call.entities.account(account).adding([
                    "mute_expires_at": .text(end.map { Timestamp.precise($0) })
                ])
            }
            return call.respond(accounts, oldest: found.oldest, newest: found.newest, hasOlder: found.hasOlder)
        }
        on(&routes, .get, "/api/v1/blocks", needs: "read:blocks") { call, user in
            accounts(
                call,
                microblog.timelines.accounts(blockedBy: user.name, try call.parameters.page(default: 40, maximum: 80)))
        }
    }
}

extension MastodonAPI.Call {
    /// The accounts that the request names, without those that do not exist.
    func accounts(_ name: String, upTo limit: Int) -> [Account] {
        parameters.all(name).prefix(limit).compactMap { TupleID($0).flatMap(microblog.accounts.account) }
    }
}
