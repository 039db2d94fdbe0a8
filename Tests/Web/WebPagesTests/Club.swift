import Gateways
import Testing
import TupleSpace

@testable import TestGateway

/// A site with the admin alice and the members bob and carol, each with a browser and an app.
struct Club {
    struct Member {
        let browser: TestBrowser
        let app: Application

        func page(_ path: String) async throws -> String { try await browser.get(path).body }

        /// - Returns: the post's id.
        @discardableResult
        func post(_ text: String, replyingTo parent: String? = nil) async throws -> String {
            let more = parent.map { #","in_reply_to_id":"\#($0)""# } ?? ""
            let reply = try await app.ask("POST", "/api/v1/statuses", #"{"status":"\#(text)"\#(more)}"#)
            return String(try #require(reply.body.firstMatch(of: #/^\{"id":"(\d+)"/#)?.1, "\(reply)"))
        }

        func like(_ post: String) async throws {
            #expect(try await app.ask("POST", "/api/v1/statuses/\(post)/favourite").status == 200)
        }
    }

    let visitor: RawClient
    let alice, bob, carol: Member

    static func use(
        store: InMemoryTupleStore = InMemoryTupleStore(), heartbeat: Duration = .seconds(15),
        _ body: @escaping @Sendable (Club) async throws -> Void
    ) async throws {
        try await withServer(store: store, heartbeat: heartbeat, configured: { $0.limitsRequests = false }) { client in
            var members: [Member] = []
            for name in ["alice", "bob", "carol"] {
                let browser = TestBrowser(client, name)
                if let admin = members.first {
                    try await browser.signUp(invitedBy: admin.browser)
                } else {
                    try await browser.setUp()
                }
                members.append(Member(browser: browser, app: try await browser.application()))
            }
            try await body(Club(visitor: client, alice: members[0], bob: members[1], carol: members[2]))
        }
    }

    /// The ids of the whole posts on a page.
    static func posts(on page: String) -> [String] { ParsedPage(page).posts.map(\.id) }

    static func nextAddress(on page: String) -> String? {
        page.firstMatch(of: #/rel="next" href="([^"]+)"/#).map { String($0.1) }
    }
}
