import Gateways
import Microblog
import Testing

@testable import TestGateway

@Suite("A program that was built without TLS")
struct WithoutTLSTests {
    private let reason = "This program was built without TLS"

    @Test("says so, and turns on neither federation nor link previews", arguments: [false, true])
    func offersNothingThatItLacks(sendsRequests: Bool) async throws {
        try await withServer(configured: { $0.microblog.sendsRequests = sendsRequests }) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            let token = ("token", try await alice.token())
            #expect(try await alice.get("/admin").body.contains("Decide about previews") == sendsRequests)
            #expect(try await alice.get("/admin/site").body.contains(#"name="previews""#) == sendsRequests)
            for page in ["/admin/site", "/admin/federation"] {
                #expect(try await alice.get(page).body.contains(reason) == !sendsRequests, "\(page)")
            }
            let previews = try await alice.send("/admin/site", [("name", "Elm Street"), ("previews", "on"), token])
            #expect(previews.status == (sendsRequests ? 200 : 422))
        }
    }
}
