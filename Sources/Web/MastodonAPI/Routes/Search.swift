import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Trends, the directory, and suggestions of people to follow.
final class TrendRoutes: APIArea {
    private let timelines: TimelineService
    private let relationships: RelationshipService
    private let previews: PreviewService

    init(timelines: TimelineService, relationships: RelationshipService, previews: PreviewService) {
        self.timelines = timelines
        self.relationships = relationships
        self.previews = previews
    }

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/trends/statuses") { [self] call in
            let (limit, offset) = (try call.parameters.page().limit, call.offset)
            let statuses = try await timelines.popular(limit: limit + 1, offset: offset, for: call.reader)
            return call.respond(statuses.map(call.entities.status), limit: limit)
        }
        // `trends` is the path before Mastodon 3.5.
        for path in ["trends", "trends/tags"] {
            routes.on(.get, "/api/v1/\(path)") { [self] call in
                let limit = call.parameters.limit(default: 10, maximum: 20)
                let topics = timelines.popularTopics(
                    limit: limit + 1, offset: call.offset, for: call.reader)
                return call.respond(topics.map { call.entities.tag($0) }, limit: limit)
            }
        }
        routes.on(.get, "/api/v1/trends/links") { [self] call in
            let limit = call.parameters.limit(default: 10, maximum: 20)
            let pages = previews.trending(limit: limit + 1, offset: call.offset, for: call.reader)
            return call.respond(pages.map(call.entities.trending), limit: limit)
        }
        routes.on(.get, "/api/v1/directory") { [self] call in
            let name = call.parameters["order"] ?? ""
            guard let order = DirectoryOrder(rawValue: name.isEmpty ? "active" : name) else {
                throw APIError.invalid("'order' is active or new, and not '\(name.prefix(32))'")
            }
            let limit = try call.parameters.page(default: 40, maximum: 80).limit
            let found = timelines.directory(order, limit: limit, offset: call.offset, for: call.reader)
            return call.respond(.array(found.map(call.entities.account)))
        }
        addSuggestions(to: &routes)
    }

    private func addSuggestions(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/suggestions", needs: "read:accounts") { [self] call, user in
            call.respond(.array(try suggestions(call, user).map { call.entities.account($0.account) }))
        }
        routes.on(.get, "/api/v2/suggestions", needs: "read:accounts") { [self] call, user in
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
        routes.on(.delete, "/api/v1/suggestions/:id", needs: "read:accounts") { [self] call, user in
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

/// Searches for people, posts and hashtags.
final class SearchRoutes: APIArea {
    private let accounts: AccountService
    private let timelines: TimelineService
    private let clock: BlogClock
    private let resolver: AddressResolver

    init(accounts: AccountService, timelines: TimelineService, clock: BlogClock, resolver: AddressResolver) {
        self.accounts = accounts
        self.timelines = timelines
        self.clock = clock
        self.resolver = resolver
    }

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v2/search") { [self] call in
            try await search(call) { call.entities.tag($0) }
        }
        // The search before Mastodon 3, for signed-in users. It returns hashtags as plain words.
        routes.on(.get, "/api/v1/search", needs: "read:search") { [self] call, _ in
            try await search(call) { .string($0.name) }
        }
        routes.on(.get, "/api/v1/accounts/search", needs: "read:accounts") { [self] call, _ in
            let (text, limit) = (call.parameters["q"] ?? "", try call.parameters.page(default: 40, maximum: 80).limit)
            let found = call.wantsStrangers ? try await resolver.find(text, call, "read:accounts") : nil
            return call.respond(.array(accounts(found, like: text, limit, call).map(call.entities.account)))
        }
        routes.on(.get, "/api/v1/accounts/lookup") { [self] call in
            let text = try call.parameters.required("acct")
            let name = call.context.origin.localName(text) ?? AccountName(text).plain
            var account = accounts.account(handle: name)
            if account == nil { account = try await resolver.find(text, call, "read:accounts")?.accounts.first }
            guard let account else { throw APIError.noRecord }
            return call.respond(call.entities.account(account))
        }
    }

    private func search(_ call: Call, _ hashtag: (TopicSummary) -> JSON) async throws -> Response {
        let type = call.parameters["type"] ?? ""
        guard ["", "accounts", "statuses", "hashtags"].contains(type) else {
            throw APIError.invalid("'type' is accounts, statuses or hashtags, and not '\(type.prefix(32))'")
        }
        let text = String(try call.parameters.required("q").prefix(500)).trimmed
        var results = SearchResults()
        if let address = PagePath.target(ofCopied: text, origin: call.context.origin) {
            results = try await resolver.resolve(address, call)
        } else if call.wantsStrangers, type != "hashtags", let found = try await resolver.find(text, call, "read:search") {
            results = found
            if found.isEmpty {
                results.accounts = accounts(found, like: text, try call.parameters.page(default: 20).limit, call)
            }
        } else {
            results = try await search(text, type, call)
        }
        func list(_ name: String, _ items: [JSON]) -> JSON { .array(type == "" || type == name ? items : []) }
        return call.respond([
            "accounts": list("accounts", results.accounts.map(call.entities.account)),
            "statuses": list("statuses", results.statuses.map(call.entities.status)),
            "hashtags": list("hashtags", results.topics.map(hashtag)),
        ])
    }

    private func search(_ text: String, _ type: String, _ call: Call) async throws -> SearchResults {
        let (limit, offset, parameters) = (try call.parameters.page(default: 20).limit, call.offset, call.parameters)
        var results = SearchResults()
        if ["", "accounts"].contains(type) { results.accounts = accounts(like: text, limit, call) }
        if ["", "hashtags"].contains(type) {
            results.topics = timelines.topics(
                like: text, limit: limit, offset: offset, for: call.reader, now: clock.now)
        }
        if ["", "statuses"].contains(type) {
            let query = PostQuery(text, clock, localName: call.context.origin.localName)
            var author: AccountName?
            if let id = try parameters.id("account_id") {
                // An unknown account has written nothing.
                guard let account = accounts.account(id) else { return results }
                author = account.name
            }
            let page = try parameters.page()
            let bounds = (below: page.maxID, above: (page.minID ?? page.sinceID))
            results.statuses = try await timelines.search(
                query, by: author, within: bounds, limit: limit, offset: offset, for: call.reader
            ).statuses
            if results.isEmpty, offset == 0, bounds == (nil, nil), let mistake = query.mistakes.first?.mistake {
                throw BlogError(.invalid, mistake)
            }
        }
        return results
    }

    /// The accounts for a search that may have asked another instance.
    /// - Parameter found: what that instance has; nil if it was not asked.
    private func accounts(_ found: SearchResults?, like text: String, _ limit: Int, _ call: Call) -> [Account] {
        if let accounts = found?.accounts, !accounts.isEmpty { return accounts }
        // While somebody types a name, it leads nowhere yet, but people whom this server knows may match it. If an app wants only one account, it will take
        // it for the person with exactly this name.
        return found != nil && limit == 1 ? [] : accounts(like: text, limit, call)
    }

    /// Finds accounts that this instance knows. `bob@here` is the local bob, and `bob@b.example` is a remote user.
    private func accounts(like text: String, _ limit: Int, _ call: Call) -> [Account] {
        let name = call.context.origin.localName(text) ?? AccountName(text).plain
        // Apps look people up by name to take back a block, too.
        let found = timelines.accounts(
            like: name.text, isFollowed: call.parameters.flag("following"), withBlocked: true,
            limit: limit + call.offset, for: call.reader)
        return Array(found.dropFirst(call.offset))
    }
}

extension Call {
    /// Whether a search may ask other instances. Everybody whom the user follows is known here.
    fileprivate var wantsStrangers: Bool { parameters.flag("resolve") && !parameters.flag("following") }
}
