import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Searches for people, posts and hashtags.
struct SearchRoutes: APIArea {
    let parts: APIParts
    private var resolver: AddressResolver { AddressResolver(parts: parts) }

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v2/search") { call in
            try await search(call) { call.entities.tag($0) }
        }
        // The search before Mastodon 3, for signed-in users. It returns hashtags as plain words.
        routes.on(.get, "/api/v1/search", needs: "read:search") { call, _ in
            try await search(call) { .string($0.name) }
        }
        routes.on(.get, "/api/v1/accounts/search", needs: "read:accounts") { call, _ in
            let (text, limit) = (call.parameters["q"] ?? "", try call.parameters.page(default: 40, maximum: 80).limit)
            let found = call.wantsStrangers ? try await resolver.find(text, call, "read:accounts") : nil
            return call.respond(.array(accounts(found, like: text, limit, call).map(call.entities.account)))
        }
        routes.on(.get, "/api/v1/accounts/lookup") { call in
            let text = try call.parameters.required("acct")
            let name = call.context.origin.localName(text) ?? AccountName(text).plain
            var account = call.known(accounts.account(handle: name))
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
        } else if call.wantsStrangers, type != "hashtags",
            let found = try await resolver.find(text, call, "read:search")
        {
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
                guard let account = call.account(id) else { return results }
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
            limit: limit + call.offset, for: call.member)
        return Array(found.dropFirst(call.offset))
    }
}

extension Call {
    /// Whether a search may ask other instances. Everybody whom the user follows is known here.
    fileprivate var wantsStrangers: Bool { parameters.flag("resolve") && !parameters.flag("following") }
}
