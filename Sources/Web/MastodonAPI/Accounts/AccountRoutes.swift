import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// People's accounts, their posts and follows, and reports about them.
struct AccountRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/accounts") { call in
            call.respond(.array(call.accounts("id", upTo: 40).map(call.entities.account)))
        }
        routes.on(.get, "/api/v1/accounts/:id") { call in call.respond(call.entities.account(try call.account())) }
        routes.onCached("/api/v1/accounts/:id/statuses") { call in
            let account = try call.account()
            let (parameters, page) = (call.parameters, try call.parameters.page())
            // Moderators get an empty list, too, as in Mastodon. They see the posts on the page.
            if account.standing == .suspended { return call.respond([]) }
            if parameters.flag("pinned") {
                if account.remote != nil, call.reader != nil, let user = call.user {
                    await federation.refresh(account.name, for: user)
                }
                let pinned = try await accounts.pinned(by: account.name, for: call.reader)
                return call.respond(.array(pinned.filter { page.contains($0.id) }.map(call.entities.status)))
            }
            // Only the first page asks the other instance.
            if account.remote != nil, call.reader != nil, let user = call.user, page == StatusPage(limit: page.limit) {
                await federation.refresh(account.name, for: user)
            }
            return try await pager.list(
                call,
                .by(
                    account.name, withoutReplies: parameters.flag("exclude_replies"),
                    withoutBoosts: parameters.flag("exclude_reblogs"), onlyImages: parameters.flag("only_media"),
                    withoutSensitive: parameters.flag("exclude_sensitive"),
                    withoutDirect: parameters.flag("exclude_direct"),
                    topic: parameters["tagged"].flatMap { $0.isEmpty ? nil : $0 }))
        }
        routes.on(.get, "/api/v1/accounts/:id/following") { call in
            call.respond(
                accounts: timelines.accounts(
                    followedBy: try call.account().name, try call.parameters.page(default: 40, maximum: 80),
                    for: call.member
                ))
        }
        routes.on(.get, "/api/v1/accounts/:id/followers") { call in
            call.respond(
                accounts: timelines.accounts(
                    following: try call.account().name, try call.parameters.page(default: 40, maximum: 80),
                    for: call.member)
            )
        }
        routes.on(.post, "/api/v1/reports", needs: "write:reports") { call, user in
            guard let account = try call.parameters.id("account_id").flatMap(accounts.account) else {
                throw APIError.noRecord
            }
            let posts = try call.parameters.ids("status_ids")
            let rules = try CitedRule.numbers(call.parameters.all("rule_ids"))
            let named = call.parameters["category"] ?? ""
            let category = !rules.isEmpty ? "violation" : named.isEmpty ? "other" : named
            let comment = call.parameters.untrimmedText("comment") ?? ""
            // If the reporter names instances, the report goes to no other.
            let chosen = call.parameters.all("forward_to_domains").map { $0.lowercased() }
            let names = [
                moderation.instanceToNotify(about: account.name), account.handle.host.map(String.init),
            ]
            let isChosen = chosen.isEmpty || names.contains { $0.map(chosen.contains) ?? false }
            let isForwarded = call.parameters.flag("forward") && names[0] != nil && isChosen
            let id = try await moderation.report(
                account.name, posts, category: category, comment: comment, rules: rules, isForwarded: isForwarded,
                as: user)
            return call.respond([
                "id": .string(id.description), "action_taken": false, "action_taken_at": nil,
                "category": .string(category),
                "comment": .string(comment), "forwarded": .bool(isForwarded),
                "created_at": .string(call.entities.time(id)),
                "status_ids": .array(posts.map { .string($0.description) }),
                "rule_ids": .array(rules.map { .string(String($0)) }),
                "target_account": call.entities.account(account),
            ])
        }
    }
}
