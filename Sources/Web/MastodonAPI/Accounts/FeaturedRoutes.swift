import MicroblogHTTP
import HTTPServer
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Posts, people and topics that users show on their profiles, and muted conversations.
struct FeaturedRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        for (path, isSet) in [("pin", true), ("unpin", false)] {
            routes.on(.post, "/api/v1/statuses/:id/\(path)", needs: "write:accounts") { call, user in
                try await accounts.pin(try call.id(), isSet, as: user)
                return call.respond(
                    call.entities.status(try await timelines.status(try call.id(), for: user.reader)))
            }
        }
        for (path, isSet) in [("mute", true), ("unmute", false)] {
            routes.on(.post, "/api/v1/statuses/:id/\(path)", needs: "write:mutes") { call, user in
                try await relationships.muteConversation(of: try call.id(), isSet, as: user)
                return call.respond(
                    call.entities.status(try await timelines.status(try call.id(), for: user.reader)))
            }
        }
        // `pin` and `unpin` are the names before Mastodon 4.4.
        for (path, isSet) in [("pin", true), ("endorse", true), ("unpin", false), ("unendorse", false)] {
            routes.onRelation(path, needs: "write:accounts") { _, account, user in
                try await accounts.endorse(account.name, isSet, as: user)
            }
        }
        routes.on(.get, "/api/v1/endorsements", needs: "read:accounts") { call, user in
            endorsements(call, of: user.account, try call.parameters.page(default: 40, maximum: 80))
        }
        routes.on(.get, "/api/v1/accounts/:id/endorsements") { call in
            endorsements(call, of: try call.account(), try call.parameters.page(default: 40, maximum: 80))
        }
        addFeaturedTags(to: &routes)
    }

    private func endorsements(_ call: Call, of account: Account, _ page: StatusPage) -> Response {
        call.respond(accounts: accounts.accounts(endorsedBy: account.name, page, for: call.member))
    }

    private func addFeaturedTags(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/featured_tags", needs: "read:accounts") { call, user in
            featuredTags(call, of: user.account, for: user.reader)
        }
        routes.on(.get, "/api/v1/accounts/:id/featured_tags") { call in
            featuredTags(call, of: try call.account(), for: call.reader)
        }
        routes.on(.post, "/api/v1/featured_tags", needs: "write:accounts") { call, user in
            let topic = try await accounts.feature(topic: try call.parameters.required("name"), as: user)
            return call.respond(call.entities.featured(topic, of: user.account))
        }
        routes.on(.delete, "/api/v1/featured_tags/:id", needs: "write:accounts") { call, user in
            try await accounts.unfeature(try call.id(), as: user)
            return call.respond([:])
        }
        for (path, isSet) in [("feature", true), ("unfeature", false)] {
            routes.on(.post, "/api/v1/tags/:name/\(path)", needs: "write:accounts") { call, user in
                let name = call.context.parameter("name")
                if isSet {
                    _ = try await accounts.feature(topic: name, as: user)
                } else if let id = accounts.featured(name, by: user.name) {
                    try await accounts.unfeature(id, as: user)
                }
                let (topic, isFollowed) = timelines.topic(name, for: user.reader, now: clock.now)
                return call.respond(call.entities.tag(topic, isFollowed: isFollowed))
            }
        }
        routes.on(.get, "/api/v1/featured_tags/suggestions", needs: "read:accounts") { call, user in
            let topics = accounts.topicsToFeature(of: user.name, limit: 10, now: clock.now)
            return call.respond(.array(topics.map { call.entities.tag($0) }))
        }
    }

    private func featuredTags(_ call: Call, of account: Account, for reader: Reader?) -> Response {
        let topics = accounts.featuredTopics(of: account.name, for: reader)
        return call.respond(.array(topics.map { call.entities.featured($0, of: account) }))
    }
}
