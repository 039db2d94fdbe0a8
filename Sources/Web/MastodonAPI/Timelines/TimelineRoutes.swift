import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Timelines, favourites, bookmarks and followed hashtags.
struct TimelineRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        // Apps ask for this list more often than for anything else. It is short, and each token has a rate limit, so the shared threads can make it.
        routes.on(.get, "/api/v1/timelines/home", needs: "read:statuses", by: .shared) { call, user in
            try await pager.list(call, .homeInApps, of: user)
        }
        routes.onCached("/api/v1/timelines/public") { call in
            try await pager.list(call, .some(try call.conditions))
        }
        routes.onCached("/api/v1/timelines/tag/:tag") { call in
            try await pager.list(call, .some(try call.conditions, topic: call.context.parameter("tag")))
        }
        routes.on(.get, "/api/v1/timelines/link") { call in
            let posts = PostSelection.some(previews.posts(linkingTo: call.parameters["url"] ?? ""))
            // A page of which only hidden posts know must look like one that nobody knows.
            guard try timelines.hasPosts(in: posts, for: call.reader) else { throw APIError.noRecord }
            return try await pager.list(call, posts)
        }
        routes.on(.get, "/api/v1/favourites", needs: "read:favourites") { call, user in
            try await pager.list(call, .favourites, of: user)
        }
        routes.on(.get, "/api/v1/bookmarks", needs: "read:bookmarks") { call, user in
            try await pager.list(call, .bookmarks, of: user)
        }
        addTags(to: &routes)
    }

    // MARK: - Topics

    private func addTags(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/followed_tags", needs: "read:follows") { call, user in
            call.respond(
                .array(
                    timelines.topics(followedBy: user.name, now: clock.now).map {
                        call.entities.tag($0, isFollowed: true)
                    }))
        }
        routes.on(.get, "/api/v1/tags/:name") { call in
            let (topic, isFollowed) = timelines.topic(
                call.context.parameter("name"), for: call.reader, now: clock.now)
            return call.respond(call.entities.tag(topic, isFollowed: isFollowed))
        }
        for (path, isSet) in [("follow", true), ("unfollow", false)] {
            routes.on(.post, "/api/v1/tags/:name/\(path)", needs: "write:follows") { call, user in
                let name = call.context.parameter("name")
                try await relationships.follow(topic: name, isSet, as: user)
                return call.respond(
                    call.entities.tag(
                        timelines.topic(name, for: user.reader, now: clock.now).summary,
                        isFollowed: isSet))
            }
        }
    }
}

extension Call {
    /// The maximum number of hashtags in each of the three parameters. Mastodon has the same limit.
    private static let topics = 4

    /// The conditions for posts in a public list.
    fileprivate var conditions: PostConditions {
        get throws {
            var conditions = PostConditions(
                from: parameters.flag("remote") ? .remote : parameters.flag("local") ? .local : .any)
            conditions.hasImages = parameters.flag("only_media")
            conditions.anyTopics = parameters.all("any").filter { !$0.isEmpty }
            conditions.allTopics = parameters.all("all").filter { !$0.isEmpty }
            conditions.noTopics = parameters.all("none").filter { !$0.isEmpty }
            let maximum = [conditions.anyTopics, conditions.allTopics, conditions.noTopics].map(\.count).max() ?? 0
            guard maximum <= Self.topics else {
                throw APIError.invalid("'any', 'all' and 'none' have at most \(Self.topics) hashtags each")
            }
            return conditions
        }
    }
}
