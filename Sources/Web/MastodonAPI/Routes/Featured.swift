import MicroblogHTTP
import HTTPServer
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Posts, people and topics that users show on their profiles, and muted conversations.
extension MastodonAPI {
    func addFeatured(to routes: inout Routes) {
        for (path, isSet) in [("pin", true), ("unpin", false)] {
            on(&routes, .post, "/api/v1/statuses/:id/\(path)", needs: "write:accounts") { call, user in
                try await microblog.accounts.pin(try call.id(), isSet, as: user)
                return call.respond(
                    call.entities.status(try await microblog.timelines.status(try call.id(), for: user.reader)))
            }
        }
        for (path, isSet) in [("mute", true), ("unmute", false)] {
            on(&routes, .post, "/api/v1/statuses/:id/\(path)", needs: "write:mutes") { call, user in
                try await microblog.relationships.muteConversation(of: try call.id(), isSet, as: user)
                return call.respond(
                    call.entities.status(try await microblog.timelines.status(try call.id(), for: user.reader)))
            }
        }
        // `pin` and `unpin` are the names before Mastodon 4.4.
        for (path, isSet) in [("pin", true), ("endorse", true), ("unpin", false), ("unendorse", false)] {
            change(&routes, path, "write:accounts") { _, account, user in
                try await microblog.accounts.endorse(account.name, isSet, as: user)
            }
        }
        on(&routes, .get, "/api/v1/endorsements", needs: "read:accounts") { call, user in
            endorsements(call, of: user.account, try call.parameters.page(default: 40, maximum: 80))
        }
        on(&routes, .get, "/api/v1/accounts/:id/endorsements") { call in
            endorsements(call, of: try call.account(), try call.parameters.page(default: 40, maximum: 80))
        }
        addFeaturedTags(to: &routes)
    }

    private func endorsements(_ call: Call, of account: Account, _ page: StatusPage) -> Response {
        accounts(call, microblog.accounts.accounts(endorsedBy: account.name, page, for: call.reader))
    }

    private func addFeaturedTags(to routes: inout Routes) {
        on(&routes, .get, "/api/v1/featured_tags", needs: "read:accounts") { call, user in
            featuredTags(call, of: user.account, for: user.reader)
        }
        on(&routes, .get, "/api/v1/accounts/:id/featured_tags") { call in
            featuredTags(call, of: try call.account(), for: call.reader)
        }
        on(&routes, .post, "/api/v1/featured_tags", needs: "write:accounts") { call, user in
            let topic = try await microblog.accounts.feature(topic: try call.parameters.required("name"), as: user)
            return call.respond(call.entities.featured(topic, of: user.account))
        }
        on(&routes, .delete, "/api/v1/featured_tags/:id", needs: "write:accounts") { call, user in
            try await microblog.accounts.unfeature(try call.id(), as: user)
            return call.respond([:])
        }
        for (path, isSet) in [("feature", true), ("unfeature", false)] {
            on(&routes, .post, "/api/v1/tags/:name/\(path)", needs: "write:accounts") { call, user in
                let name = call.context.parameter("name")
                if isSet {
                    _ = try await microblog.accounts.feature(topic: name, as: user)
                } else if let id = microblog.accounts.featured(name, by: user.name) {
                    try await microblog.accounts.unfeature(id, as: user)
                }
                let (topic, isFollowed) = microblog.timelines.topic(name, for: user.reader, now: microblog.clock.now)
                return call.respond(call.entities.tag(topic, isFollowed: isFollowed))
            }
        }
        on(&routes, .get, "/api/v1/featured_tags/suggestions", needs: "read:accounts") { call, user in
            let topics = microblog.accounts.topicsToFeature(of: user.name, limit: 10, now: microblog.clock.now)
            return call.respond(.array(topics.map { call.entities.tag($0) }))
        }
    }

    private func featuredTags(_ call: Call, of account: Account, for reader: Reader?) -> Response {
        let topics = microblog.accounts.featuredTopics(of: account.name, for: reader)
        return call.respond(.array(topics.map { call.entities.featured($0, of: account) }))
    }
}
