import Federation
import Testing
import TupleJSON
import TupleSpace

@testable import TestGateway

@Suite("Members-only posts and other instances")
struct MembersStayHereTests {
    @Test("nothing about such a post is sent or served")
    func nothingLeaves() async throws {
        let (peer, store) = (try await TestPeer.start(), InMemoryTupleStore())
        try await FederatedSite.use(peer, store: store) { site in
            let events = try await store.acting(as: .user(Credential.serverName)).events(
                matching: nil, in: FederationSpaces.out, after: nil)
            let id = try await site.post("gooseberry", #","local_only":true"#)
            _ = try await site.post("gooseberry", #","in_reply_to_id":"\#(id)""#)
            for action in ["pin", "reblog", "unreblog"] {
                _ = try await site.ask("POST", "/api/v1/statuses/\(id)/\(action)")
            }
            _ = try await site.ask("PUT", "/api/v1/statuses/\(id)", #"{"status":"gooseberry jam"}"#)
            for path in ["/posts/\(id)", "/posts/\(id)/replies", "/users/ada/outbox?page=1", "/users/ada/featured"] {
                let body = try await site.client.get(path, headers: documentHeaders).body
                #expect(!body.contains("gooseberry") && !body.contains(id), "\(path)")
            }
            _ = try await site.ask("DELETE", "/api/v1/statuses/\(id)")
            let last = try await site.post("public")
            for try await batch in events {
                guard let first = batch.events.first else { continue }
                #expect(first.tuple.tuple.fields.contains(.int(Int64(last) ?? 0)), "\(first)")
                break
            }
        }
    }

    @Test("it cannot mention remote people, and a closed site cannot federate")
    func refusals() async throws {
        try await FederatedSite.use(try await TestPeer.start()) { site in
            let id = try await site.post("hello", #","local_only":true"#)
            for (method, path, more) in [
                ("POST", "", #","local_only":true"#), ("POST", "", #","in_reply_to_id":"\#(id)""#),
                ("PUT", "/\(id)", ""),
            ] {
                let reply = try await site.app.ask(
                    method, "/api/v1/statuses\(path)", #"{"status":"@bea@b.example hi"\#(more)}"#)
                #expect(reply.status == 422 && reply.body.contains("@bea@b.example would not get it"))
            }
            let form = [("token", try await site.ada.token()), ("access", "closed")]
            #expect(try await site.ada.send("/admin/access", form).body.contains("Turn federation off first"))
            try await site.administer("off")
            #expect(try await site.ada.send("/admin/access", form).status == 200)
            #expect(try await site.client.get("/users/ada", headers: documentHeaders).status != 200)
            #expect(try await site.ada.send("/admin/federation/on", form).body.contains("Open it to visitors first"))
        }
    }
}
