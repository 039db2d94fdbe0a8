import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Trends, the directory, and suggestions of people to follow.
struct TrendRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/trends/statuses") { call in
            let (limit, offset) = (try call.parameters.page().limit, call.offset)
            let statuses = try await timelines.popular(limit: limit + 1, offset: offset, for: call.reader)
            return call.respond(statuses.map(call.entities.status), limit: limit)
        }
        // `trends` is the path before Mastodon 3.5.
        for path in ["trends", "trends/tags"] {
            routes.on(.get, "/api/v1/\(path)") { call in
                let limit = call.parameters.limit(default: 10, maximum: 20)
                let topics = timelines.popularTopics(
                    limit: limit + 1, offset: call.offset, for: call.reader)
                return call.respond(topics.map { call.entities.tag($0) }, limit: limit)
            }
        }
        routes.on(.get, "/api/v1/trends/links") { call in
            let limit = call.parameters.limit(default: 10, maximum: 20)
            let pages = previews.trending(limit: limit + 1, offset: call.offset, for: call.reader)
            return call.respond(pages.map(call.entities.trending), limit: limit)
        }
        routes.on(.get, "/api/v1/directory") { call in
            let name = call.parameters["order"] ?? ""
            guard let order = DirectoryOrder(rawValue: name.isEmpty ? "active" : name) else {
                throw APIError.invalid("'order' is active or new, and not '\(name.prefix(32))'")
            }
            let limit = try call.parameters.page(default: 40, maximum: 80).limit
            let found = timelines.directory(order, limit: limit, offset: call.offset, for: call.member)
            return call.respond(.array(found.map(call.entities.account)))
        }
        addSuggestions(to: &routes)
    }

    private func addSuggestions(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/suggestions", needs: "read:accounts") { call, user in
            call.respond(.array(try suggestions(call, user).map { call.entities.account($0.account) }))
        }
        routes.on(.get, "/api/v2/suggestions", needs: "read:accounts") { call, user in
            call.respond(
                .array(
                    try suggestions(call, user).map { account, reason in
                        let (source, former) =
                            reason == .friends
                            ? ("friends_of_friends", "past_interactions") : ("most_interactions", "global")
                        return [
                            "source": .string(former), "sources": [.string(source)],
                            "account": call.entities.account(account),
                        ]
                    }))
        }
        routes.on(.delete, "/api/v1/suggestions/:id", needs: "read:accounts") { call, user in
            // An unknown account was no suggestion, so there is nothing to remove.
            guard let account = try? call.account() else { return call.respond([:]) }
            var followOptions = relationships.followOptions(of: user.name, about: account.name)
            followOptions.isNotSuggested = true
            try await relationships.setFollowOptions(followOptions, about: account.name, as: user)
            return call.respond([:])
        }
    }

    private func suggestions(
        _ call: Call, _ user: SignedInUser
    ) throws -> [(account: Account, reason: SuggestionReason)] {
        try timelines.suggestions(for: user.name, limit: call.parameters.page(default: 40, maximum: 80).limit)
    }
}
