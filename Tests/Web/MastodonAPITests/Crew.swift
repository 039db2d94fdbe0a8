import Federation
import Gateways
import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

/// Three people with apps. The first is the admin.
struct Crew {
    let store: InMemoryTupleStore
    let browser: TestBrowser
    let ada, bob, cem: Application

    static func use(_ body: (Crew) async throws -> Void) async throws {
        let store = InMemoryTupleStore()
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer, store: store, configured: { $0.limitsRequests = false }) { site in
            let (ada, bob, cem) = (site.ada, TestBrowser(site.client, "bob"), TestBrowser(site.client, "cem"))
            for browser in [bob, cem] { try await browser.signUp(invitedBy: ada) }
            try await body(
                Crew(
                    store: store, browser: ada, ada: try await ada.application(scopes: "read write follow admin"),
                    bob: try await bob.application(), cem: try await cem.application()))
        }
    }
}

extension Application {
    /// - Parameter path: what follows `/api/`.
    @discardableResult
    func json(_ method: String, _ path: String, _ body: JSON? = nil, status: Int = 200) async throws -> JSON {
        let reply = try await ask(method, "/api/" + path, body.map { String(decoding: $0.bytes, as: UTF8.self) })
        try #require(reply.status == status, "\(method) \(path): \(reply)")
        return try JSONParser.parse(Array(reply.body.utf8))
    }

    /// - Returns: the post's id.
    @discardableResult
    func say(_ text: String, answering parent: String? = nil, _ more: JSON = [:]) async throws -> String {
        let body: JSON = ["status": .string(text), "in_reply_to_id": parent.map { .string($0) } ?? .null]
        return try #require(try await json("POST", "v1/statuses", body.adding(more))["id"]?.string)
    }

    /// One member of each entry of a list.
    func list(_ path: String, _ member: String = "message") async throws -> [String] {
        try await json("GET", path).elements.compactMap { $0[member]?.string }
    }

    func accountID() async throws -> String {
        try #require(try await json("GET", "v1/accounts/verify_credentials")["id"]?.string)
    }
}

extension JSON: Equatable {
    package static func == (one: JSON, other: JSON) -> Bool { one.bytes == other.bytes }
}
