import Federation
import Testing
import TupleJSON

@testable import TestGateway

@Suite("The announced version of the API")
struct APIVersionTests {
    /// The routes that apps use once they see each version, from 1 on.
    private static let promises: [[String]] = [
        ["GET v2/notifications/policy", "GET v1/notifications/requests", "GET v1/notifications/unread_count"],
        ["GET v2/notifications", "GET v2/notifications/unread_count", "POST v2/notifications/1/dismiss"],
        ["PATCH v1/accounts/update_credentials"],
        ["DELETE v1/media/1"],
        ["POST v2/filters"],
        ["POST v1/accounts/1/endorse", "GET v1/accounts/1/endorsements", "POST v1/tags/tea/feature"],
        ["GET v1/statuses/1/quotes", "POST v1/statuses/1/quotes/2/revoke", "PUT v1/statuses/1/interaction_policy"],
        ["GET v1/profile", "PATCH v1/profile", "PUT v1/profile"],
        ["DELETE v1/profile/avatar", "DELETE v1/profile/header"],
        [
            "POST v1/collections", "GET v1/collections/1", "PATCH v1/collections/1", "DELETE v1/collections/1",
            "POST v1/collections/1/items", "DELETE v1/collections/1/items/2", "POST v1/collections/1/items/2/revoke",
            "GET v1/accounts/1/collections", "GET v1/accounts/1/in_collections",
        ],
    ]

    @Test("is the highest one whose routes all exist")
    func version() async throws {
        try await Crew.use { crew in
            func exists(_ route: String) async throws -> Bool {
                let words = route.split(separator: " ")
                let reply = try await crew.bob.ask(String(words[0]), "/api/\(words[1])")
                // A route that exists refuses an unknown token before it looks for a record.
                let refusal = try await crew.bob.ask(
                    String(words[0]), "/api/\(words[1])", headers: ["Authorization": "Bearer none"])
                return refusal.status == 401 && reply.status != 405 && reply.status < 500
            }
            #expect(try await !exists("GET v1/nothing"))
            var version = 0
            versions: for routes in Self.promises {
                for route in routes where try await !exists(route) { break versions }
                version += 1
            }
            #expect(try await crew.bob.json("GET", "v2/instance")["api_versions"]?["mastodon"] == .count(version))
        }
    }

    @Test(
        "the pages that apps open exist",
        arguments: ["/admin/reports/7", "/severed_relationships", "/auth/password/new"])
    func pages(_ path: String) async throws {
        try await Crew.use { crew in
            let page = try #require(try await crew.browser.get(path).headers["location"])
            #expect(try await crew.browser.get(page).status < 400)
        }
    }
}
