import Foundation
import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import Gateways
@testable import TestGateway

extension TestBrowser {
    func setAccess(_ access: SiteAccess) async throws {
        let reply = try await send("/admin/access", [("token", try await token()), ("access", access.rawValue)])
        try #require(reply.status == 200, "\(reply.status)")
    }
}

/// A site with an admin and a member, each with an app.
struct Club {
    let client: RawClient
    let admin: TestBrowser
    let member: TestBrowser
    let adminsApp: Application
    let membersApp: Application

    static func use(
        store: any SharedTupleStore = InMemoryTupleStore(), heartbeat: Duration = .seconds(15),
        _ body: (Club) async throws -> Void
    ) async throws {
        try await withServer(
            store: store, heartbeat: heartbeat,
            configured: { $0.limitsRequests = false }
        ) { client in
            let (admin, member) = (TestBrowser(client, "zenobia"), TestBrowser(client, "bob"))
            try await admin.setUp()
            try await member.signUp(invitedBy: admin)
            try await body(
                Club(
                    client: client, admin: admin, member: member, adminsApp: try await admin.application(),
                    membersApp: try await member.application()))
        }
    }

    func ask(_ method: String, _ path: String, _ body: JSON? = nil, by app: Application? = nil) async throws -> JSON {
        let reply = try await (app ?? adminsApp).ask(method, "/api/v1/\(path)", body?.text)
        try #require(reply.status == 200, "\(path): \(reply.body)")
        return try JSONParser.parse(Array(reply.body.utf8))
    }

    /// - Returns: the post's id.
    func post(_ fields: JSON = [:], by app: Application? = nil) async throws -> String {
        let post = try await ask("POST", "statuses", fields.adding(["status": "gooseberry"]), by: app)
        return try #require(post["id"]?.string)
    }

    func upload(_ method: String, _ path: String, as field: String) async throws -> JSON {
        let form =
            "--x\r\nContent-Disposition: form-data; name=\"\(field)\"; filename=\"a.gif\"\r\n\r\n\(smallGIF())\r\n--x--\r\n"
        let reply = try await adminsApp.ask(method, path, form, type: "multipart/form-data; boundary=x")
        return try JSONParser.parse(Array(reply.body.utf8))
    }

    /// Whether the member can read a post, and a visitor cannot.
    func isForMembers(_ id: String) async throws -> Bool {
        let isMarked = try await ask("GET", "statuses/\(id)", by: membersApp)["local_only"]?.isTrue == true
        let isHidden = try await client.get("/api/v1/statuses/\(id)").status != 200
        #expect(isMarked == isHidden)
        return isHidden
    }
}

@Suite("Members-only posts")
struct MembersOnlyTests {
    @Test("keep their readers in replies, quotes, boosts, edits and polls")
    func inheritance() async throws {
        try await Club.use { club in
            let id = try await club.post(["local_only": true, "poll": ["options": ["a", "b"], "expires_in": 600]])
            let reply = try await club.post(["in_reply_to_id": .string(id), "local_only": false], by: club.membersApp)
            let quote = try await club.post(["quoted_status_id": .string(id)], by: club.membersApp)
            let boost = try await club.ask("POST", "statuses/\(id)/reblog", by: club.membersApp)["id"]?.string ?? ""
            let poll = try await club.ask("POST", "polls/\(id)/votes", ["choices": [0]], by: club.membersApp)
            #expect(poll["votes_count"]?.text == "1")
            #expect(try await club.client.get("/api/v1/polls/\(id)").status == 404)
            let edited = try await club.ask("PUT", "statuses/\(id)", ["status": "gooseberry jam", "local_only": false])
            #expect(edited["replies_count"]?.text == "1" && edited["quotes_count"]?.text == "1")
            for post in [id, reply, quote, boost] { #expect(try await club.isForMembers(post)) }
            for path in ["/@bob", "/api/v1/statuses/\(id)/history"] {
                #expect(try await !club.client.get(path).body.contains("gooseberry"))
            }
            let open = try await club.post()
            _ = try await club.post(["in_reply_to_id": .string(open), "federated": false])
            #expect(try await club.client.get("/api/v1/statuses/\(open)").body.contains(#""replies_count":0"#))
            let refused = try await club.adminsApp.ask(
                "PUT", "/api/v1/statuses/\(open)", #"{"status":"x","local_only":true}"#)
            #expect(refused.status == 422)
        }
    }

    @Test("stay members-only if they are scheduled and their parent is deleted")
    func scheduled() async throws {
        try await Club.use { club in
            let parent = try await club.post(["local_only": true])
            let time = Date(timeIntervalSinceNow: 3_600).formatted(.iso8601)
            let later = try await club.post(["in_reply_to_id": .string(parent), "scheduled_at": .string(time)])
            _ = try await club.ask("DELETE", "statuses/\(parent)")
            _ = try await club.admin.send("/scheduled/\(later)/publish", [("token", try await club.admin.token())])
            let posts = try await club.ask("GET", "timelines/public").elements
            #expect(posts.map { $0["local_only"]?.isTrue } == [true])
        }
    }

    @Test("can be the default of the form and of apps")
    func usual() async throws {
        try await Club.use { club in
            try await club.admin.setAccess(.members)
            let id = try await club.post(["visibility": "public"])
            #expect(try await club.isForMembers(id))
            #expect(try await !club.isForMembers(club.post(["local_only": false])))
            #expect(try await club.member.get("/compose").body.contains(#"value="members-public" selected"#))
            #expect(try await club.member.get("/compose").body.contains(#"data-for="public""#))
            #expect(try await !club.member.get("/compose?answers=\(id)").body.contains(#"data-for="public""#))
            for (choice, isHidden) in [("members-public", true), ("", true), ("public", false)] {
                let fields = [("token", try await club.member.token()), ("message", "hello"), ("visibility", choice)]
                #expect(try await club.member.send("/posts", fields).status == 303)
                let newest = try await club.ask("GET", "timelines/public").elements.first?["id"]?.string ?? ""
                #expect(try await club.isForMembers(newest) == isHidden)
            }
            #expect(try await club.admin.get("/admin/log").body.contains("changed what visitors see"))
        }
    }

    @Test("are exported so that no program publishes them, and imported as they were")
    func export() async throws {
        try await Club.use { club in
            _ = try await club.post(["local_only": true])
            let file = try await club.admin.get("/account/data").body
            #expect(try JSONParser.parse(Array(file.utf8))["posts"]?.elements.first?["visibility"]?.string == "direct")
            #expect(try await club.membersApp.ask("POST", "/api/starling/data", file).status == 200)
            let posts = try await club.ask("GET", "timelines/public").elements
            #expect(posts.map { $0["local_only"]?.isTrue } == [true, true])
        }
    }

}
