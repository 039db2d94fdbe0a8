import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

extension MastodonAPI {
    func addTimelines(to routes: inout Routes) {
        // Apps ask for this list more often than for anything else. It is short, and each token has a rate limit, so the shared threads can make it.
        on(&routes, .get, "/api/v1/timelines/home", needs: "read:statuses", by: .shared) { call, user in
            try await caching(for: user, call) { try await list($0, .homeInApps, of: user) }
        }
        onCached(&routes, "/api/v1/timelines/public") { call in

            try await list(call, .some(try call.conditions))
        }
        onCached(&routes, "/api/v1/timelines/tag/:tag") { call in
            try await list(call, .some(try call.conditions, topic: call.context.parameter("tag")))
        }
        on(&routes, .get, "/api/v1/timelines/link") { call in
            let posts = PostSelection.some(microblog.previews.posts(linkingTo: call.parameters["url"] ?? ""))
            // A page of which only hidden posts know must look like one that nobody knows.
            guard try microblog.timelines.hasPosts(in: posts, for: call.reader) else { throw APIError.noRecord }
            return try await list(call, posts)
        }
        on(&routes, .get, "/api/v1/favourites", needs: "read:favourites") { call, user in
            try await list(call, .favourites, of: user)
        }
        on(&routes, .get, "/api/v1/bookmarks", needs: "read:bookmarks") { call, user in
            try await list(call, .bookmarks, of: user)
        }
        addTags(to: &routes)
    }

    /// - Parameter owner: the owner of a personal list, which some applications may read although they may not read posts for the user. Nil for other lists.
    func list(_ call: Call, _ selection: PostSelection, of owner: SignedInUser? = nil) async throws -> Response {
        // Mastodon does not have this parameter. The list then contains everything that was posted at any server before the request.
        if call.parameters["consistency"] == "linearizable" { try await microblog.view.catchUp(.linearizable) }
        let (wanted, reader) = (try call.parameters.page(), owner?.reader ?? call.reader)
        let page = try await microblog.timelines.statuses(selection, wanted, for: reader)
        let hasOlder =
            if wanted.minID != nil, let oldest = page.oldest {
                try microblog.timelines.hasPosts(in: selection, before: oldest, for: reader)
            } else {
                page.hasMore
            }
        return call.respond(
            page.statuses.map(call.entities.status), oldest: page.oldest, newest: page.newest, hasOlder: hasOlder)
    }

    // MARK: - Topics

    private func addTags(to routes: inout Routes) {
        on(&routes, .get, "/api/v1/followed_tags", needs: "read:follows") { call, user in
            call.respond(
                .array(
                    microblog.timelines.topics(followedBy: user.name, now: microblog.clock.now).map {
                        call.entities.tag($0, isFollowed: true)
                    }))
        }
        on(&routes, .get, "/api/v1/tags/:name") { call in
            let (topic, isFollowed) = microblog.timelines.topic(
                call.context.parameter("name"), for: call.reader, now: microblog.clock.now)
            return call.respond(call.entities.tag(topic, isFollowed: isFollowed))
        }
        for (path, isSet) in [("follow", true), ("unfollow", false)] {
            on(&routes, .post, "/api/v1/tags/:name/\(path)", needs: "write:follows") { call, user in
                let name = call.context.parameter("name")
                try await microblog.relationships.follow(topic: name, isSet, as: user)
                return call.respond(
                    call.entities.tag(
                        microblog.timelines.topic(name, for: user.reader, now: microblog.clock.now).summary,
                        isFollowed: isSet))
            }
        }
    }
}

extension MastodonAPI.Call {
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
