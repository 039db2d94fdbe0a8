import Federation
import Testing
import TupleJSON
import Waiting

@testable import TestGateway

@Suite("Federation from a site for members")
struct SiteForMembersTests {
    /// Gives the body a member who has done nothing yet.
    private func use(_ body: (FederatedSite, TestPeer, Application) async throws -> Void) async throws {
        let peer = try await TestPeer.start()
        try await FederatedSite.use(peer) { site in
            _ = try await site.ada.send(
                "/admin/access", [("token", try await site.ada.token()), ("access", "members")])
            let greta = TestBrowser(site.client, "greta")
            try await greta.signUp(invitedBy: site.ada)
            try await body(site, peer, try await greta.application())
        }
    }

    private func statuses(ofName name: String, _ site: FederatedSite) async throws -> [Int] {
        [
            try await site.client.get("/users/\(name)", headers: documentHeaders).status,
            try await site.client.get(
                "/.well-known/webfinger?resource=acct:\(name)@blog.example", headers: documentHeaders
            ).status,
        ]
    }

    @Test("Only a member's own action shows their profile to other instances")
    func introduction() async throws {
        try await use { site, peer, greta in
            try await peer.follow("greta", site.client)
            let requests = try JSONParser.parse(Array(try await greta.ask("GET", "/api/v1/follow_requests").body.utf8))
            let bea = try #require(requests.elements.first?["id"]?.string)
            let profile = try await greta.ask(
                "PATCH", "/api/v1/accounts/update_credentials", #"{"display_name":"Greta L"}"#)
            #expect(profile.status == 200)
            #expect(try await statuses(ofName: "greta", site) == [404, 404])

            // Entries are sent in order, so the profile's update would come first.
            _ = try await site.post("@bea@b.example hello", #","visibility":"direct""#)
            try await eventually("the message arrives") { peer.types().contains("Create") }
            #expect(peer.types() == ["Create"])

            #expect(try await greta.ask("POST", "/api/v1/follow_requests/\(bea)/authorize").status == 200)
            try await eventually("the follow is accepted") { peer.types().contains("Accept") }
            #expect(try await statuses(ofName: "greta", site) == [200, 200])
            #expect(try await site.client.document("/users/greta")["name"]?.string == "Greta L")
            #expect(try await site.client.get("/@greta").status == 404)
        }
    }

    @Test("The first admin can be written to, but shows no profile")
    func contact() async throws {
        try await use { site, _, _ in
            _ = try await site.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"display_name":"Lovelace"}"#)
            #expect(try await statuses(ofName: "ada", site) == [200, 200])
            let actor = try await site.client.document("/users/ada")
            #expect(!actor.text.contains("Lovelace") && actor["manuallyApprovesFollowers"]?.isTrue == true)
        }
    }

    @Test("Followers only stays on the site, unless the post names a remote person")
    func followersOnly() async throws {
        try await use { site, peer, _ in
            try await peer.follow("ada", site.client)
            let bea = try #require(try await site.ask("GET", "/api/v1/follow_requests").elements.first?["id"]?.string)
            _ = try await site.ask("POST", "/api/v1/follow_requests/\(bea)/authorize")
            try await eventually("the follow is accepted") { peer.types() == ["Accept"] }
            for (text, stays) in [("for us", true), ("for @bea@b.example, too", false)] {
                let id = try await site.post(text, #","visibility":"private","local_only":false"#)
                #expect(try await site.ask("GET", "/api/v1/statuses/\(id)")["local_only"]?.isTrue == stays)
            }
            try await eventually("the second post arrives") { peer.types().contains("Create") }
            #expect(peer.types() == ["Accept", "Create"])
        }
    }
}
