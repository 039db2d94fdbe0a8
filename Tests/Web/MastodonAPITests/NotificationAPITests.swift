@testable import TupleJSON
import Testing

@testable import TestGateway

@Suite("Notifications in apps")
struct NotificationAPITests {
    /// Alice's application, and those of two who like what she writes.
    private func withPeople(_ body: (Application, [Application]) async throws -> Void) async throws {
        try await withServer { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            var others: [Application] = []
            for name in ["bob", "carol"] {
                let other = TestBrowser(client, name)
                try await other.signUp(invitedBy: alice)
                others.append(try await other.application())
            }
            try await body(try await alice.application(), others)
        }
    }

    private func json(_ app: Application, _ path: String, _ method: String = "GET", _ body: String? = nil) async throws
        -> JSON
    {
        let reply = try await app.ask(method, path, body)
        try #require(reply.status == 200, "\(method) \(path): \(reply)")
        return try JSONParser.parse(Array(reply.body.utf8))
    }

    private func text(_ json: JSON?) -> String? { if case .string(let text)? = json { text } else { nil } }

    private func list(_ json: JSON?) -> [JSON] { if case .array(let elements)? = json { elements } else { [] } }

    @Test("the likes of one post form one group, with all fields that clients require")
    func groups() async throws {
        try await withPeople { alice, others in
            let post = try #require(text(try await json(alice, "/api/v1/statuses", "POST", #"{"status":"hi"}"#)["id"]))
            for other in others {
                _ = try await json(other, "/api/v1/statuses/\(post)/favourite", "POST")
                _ = try await json(other, "/api/v1/statuses", "POST", #"{"status":"@alice hello"}"#)
            }
            let found = try await json(alice, "/api/v2/notifications?expand_accounts=partial_avatars")
            let groups = list(found["notification_groups"])
            #expect(groups.map { text($0["type"]) } == ["mention", "favourite", "mention"])
            #expect(list(found["accounts"]).map { text($0["username"]) } == ["carol", "bob"])
            #expect(list(found["partial_accounts"]).isEmpty && list(found["statuses"]).count == 3)
            let likes = groups[1]
            #expect(likes["notifications_count"]?.integer == 2 && text(likes["status_id"]) == post)
            #expect(list(likes["sample_account_ids"]).count == 2)
            #expect(likes["most_recent_notification_id"]?.integer.map(String.init) == text(likes["page_max_id"]))

            let key = try #require(text(likes["group_key"]))
            #expect(list(try await json(alice, "/api/v2/notifications/\(key)")["notification_groups"]).count == 1)
            #expect(list(try await json(alice, "/api/v2/notifications/\(key)/accounts")).count == 2)
            #expect(try await alice.ask("GET", "/api/v2/notifications/none").status == 404)
            let apart = try await json(alice, "/api/v2/notifications?grouped_types[]=follow&types[]=favourite")
            #expect(list(apart["notification_groups"]).count == 2)

            _ = try await json(alice, "/api/v2/notifications/\(key)/dismiss", "POST")
            #expect(
                list(try await json(alice, "/api/v1/notifications")).map { text($0["type"]) } == ["mention", "mention"])
        }
    }

    @Test("pages of groups go on where the last one ended")
    func pages() async throws {
        try await withPeople { alice, others in
            for number in 0..<5 {
                _ = try await json(others[0], "/api/v1/statuses", "POST", #"{"status":"@alice \#(number)"}"#)
            }
            var (path, seen): (String?, [String]) = ("/api/v2/notifications?limit=2", [])
            while let next = path {
                let reply = try await alice.ask("GET", next)
                let found = try JSONParser.parse(Array(reply.body.utf8))
                seen += list(found["notification_groups"]).compactMap { text($0["group_key"]) }
                path = (reply.headers["link"]?.firstMatch(of: #/<http:\/\/[^\/]+([^>]+)>; rel="next"/#)?.1).map(
                    String.init)
            }
            #expect(seen.count == 5 && Set(seen).count == 5 && seen == seen.sorted(by: >))
        }
    }

    @Test("have small numbers, and are found by the ids of earlier releases, too")
    func numbers() async throws {
        try await withPeople { alice, others in
            var posts: [String] = []
            for other in others {
                let post = try await json(other, "/api/v1/statuses", "POST", #"{"status":"@alice hello"}"#)
                posts.append(try #require(text(post["id"])))
            }
            let ids = list(try await json(alice, "/api/v1/notifications")).compactMap { text($0["id"]) }
            #expect(ids.count == 2 && ids.allSatisfy { Int32($0) != nil } && ids[0] > ids[1])
            // Earlier releases called a mention by the id of its post.
            let path = "/api/v1/notifications"
            #expect(text(try await json(alice, "\(path)/\(posts[0])")["id"]) == ids[1])
            for first in [posts[0], ids[1]] {
                #expect(list(try await json(alice, "\(path)?min_id=\(first)")).map { text($0["id"]) } == [ids[0]])
                #expect(list(try await json(alice, "\(path)?max_id=\(first)")).isEmpty)
                let marker = #"{"notifications":{"last_read_id":"\#(first)"}}"#
                let read = try await json(alice, "/api/v1/markers", "POST", marker)["notifications"]
                #expect(text(read?["last_read_id"]) == ids[1])
                let group = try await json(alice, "/api/v2/notifications/ungrouped-\(first)")
                #expect(text(list(group["notification_groups"]).first?["group_key"]) == "ungrouped-\(ids[1])")
            }
            for id in [posts[0], ids[0]] { _ = try await json(alice, "\(path)/\(id)/dismiss", "POST") }
            #expect(list(try await json(alice, path)).isEmpty)
        }
    }

    @Test("of a rare kind have a text for apps that do not know it and ask for one")
    func fallback() async throws {
        try await withPeople { alice, others in
            let own = try await json(others[1], "/api/v1/accounts/verify_credentials")
            let report = #"{"account_id":"\#(try #require(text(own["id"])))"}"#
            _ = try await json(others[0], "/api/v1/reports", "POST", report)
            for (query, hasText) in [
                ("", false), ("?supported_types[]=mention", true), ("?supported_types[]=admin.report", false),
            ] {
                let notice = list(try await json(alice, "/api/v1/notifications\(query)")).first
                let groups = list(try await json(alice, "/api/v2/notifications\(query)")["notification_groups"])
                for told in [notice, groups.first] {
                    #expect(text(told?["type"]) == "admin.report")
                    #expect(text(told?["fallback"]?["title"]) == (hasText ? "bob reported something" : nil))
                }
            }
        }
    }

    @Test("a notification that was read on one device counts as read on all")
    func markers() async throws {
        try await withPeople { alice, others in
            for other in others { _ = try await json(other, "/api/v1/statuses", "POST", #"{"status":"@alice hello"}"#) }
            for version in ["v1", "v2"] {
                let count = try await json(alice, "/api/\(version)/notifications/unread_count")
                #expect(count["count"]?.integer == 2)
            }
            let id = try #require(text(list(try await json(alice, "/api/v1/notifications")).last?["id"]))
            // As a browser knows it from what was pushed.
            let rounded = UInt64(Double(try #require(UInt64(id))))
            #expect(text(try await json(alice, "/api/v1/notifications/\(rounded)")["id"]) == id)
            let body = #"{"notifications":{"last_read_id":"\#(id)"}}"#
            let marker = try await json(alice, "/api/v1/markers", "POST", body)["notifications"]
            #expect(text(marker?["last_read_id"]) == id && marker?["version"]?.integer == 1)
            #expect(text(marker?["updated_at"])?.hasSuffix("Z") == true)
            #expect(try await json(alice, "/api/v1/notifications/unread_count")["count"]?.integer == 1)
            let both = try await json(alice, "/api/v1/markers?timeline[]=home&timeline[]=notifications")
            #expect(both["home"] == nil && text(both["notifications"]?["last_read_id"]) == id)
            #expect(try await alice.ask("GET", "/api/v1/markers").body == "{}\n")
        }
    }

    @Test("a policy can filter notifications from strangers, and both API versions show it")
    func policy() async throws {
        try await withPeople { alice, others in
            let path = "/api/v2/notifications/policy"
            #expect(text(try await json(alice, path)["for_not_following"]) == "accept")
            let wrong = try await alice.ask("PATCH", path, #"{"for_not_following":"maybe"}"#)
            #expect(wrong.status == 422 && wrong.body.contains("accept, filter or drop, and not 'maybe'"))
            _ = try await json(alice, path, "PATCH", #"{"for_not_following":"filter"}"#)
            let old = try await json(alice, "/api/v1/notifications/policy")
            #expect(old["filter_not_following"].map { if case .bool(true) = $0 { true } else { false } } == true)
            _ = try await json(others[0], "/api/v1/statuses", "POST", #"{"status":"@alice buy"}"#)
            #expect(list(try await json(alice, "/api/v1/notifications")).isEmpty)
            #expect(list(try await json(alice, "/api/v1/notifications?include_filtered=true")).count == 1)
            let request = try #require(list(try await json(alice, "/api/v1/notifications/requests")).first)
            #expect(text(request["notifications_count"]) == "1" && request["last_status"]?["id"] != nil)
            let id = try #require(text(request["id"]))
            _ = try await json(alice, "/api/v1/notifications/requests/\(id)/accept", "POST")
            #expect(list(try await json(alice, "/api/v1/notifications")).count == 1)
            #expect(try await alice.ask("POST", "/api/v1/notifications/requests/\(id)/accept").status == 404)
        }
    }
}
