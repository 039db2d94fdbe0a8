import HTTPServer
import Testing

@testable import TestGateway

@Suite("The page of notifications")
struct NotificationPageTests {
    @Test("has one row for the likes of a post, which the tab of mentions neither shows nor marks as read")
    func groups() async throws {
        try await Club.use { club in
            let post = try await club.alice.post("Who rows?")
            for member in [club.bob, club.carol] { try await member.like(post) }
            let reply = try await club.bob.post("I do", replyingTo: post)
            let mentions = try await club.alice.page("/notifications/mentions")
            #expect(Club.posts(on: mentions) == [reply] && !mentions.contains("liked your post"))
            let all = try await club.alice.page("/notifications")
            #expect(all.ranges(of: "<li class=\"new\">").count == 1 && all.ranges(of: "liked your post").count == 1)
            #expect(all.contains("<bdi>carol</bdi></a> and 1 other") && all.contains("alt=\"bob\""))

            try await club.carol.post("@alice So do I")
            #expect(try await club.alice.page("/notifications/mentions").contains("<li class=\"new\">"))
            #expect(try await !club.alice.page("/notifications").contains("<li class=\"new\">"))
        }
    }

    @Test("has buttons and a form for a mention, which lead back to it")
    func replying() async throws {
        try await Club.use { club in
            let (post, path) = (try await club.bob.post("@alice Tea?"), "/notifications/mentions")
            let page = try await club.alice.page(path)
            #expect(page.contains("formaction=\"/posts/\(post)/favourite\"") && !page.contains("<textarea"))
            #expect(page.contains("href=\"\(path)?reply=\(post)#compose\""))
            let form = try await club.alice.page("\(path)?reply=\(post)")
            #expect(form.contains("name=\"answers\" value=\"\(post)\""))
            #expect(form.contains("<textarea"))
            #expect(form.contains("name=\"back\" value=\"\(path)?replied=\(post)\""))
            let reply = try await club.alice.post("Yes", replyingTo: post)
            #expect(Club.posts(on: try await club.alice.page("\(path)?replied=\(post)")) == [post, reply])
            #expect(try await !club.carol.page("\(path)?reply=\(post)").contains("<textarea"))
        }
    }

    @Test("leads to older notifications only if there are any")
    func pages() async throws {
        try await Club.use { club in
            let first = try await club.bob.post("@alice first")
            for number in 0..<GatewayLimits.postsPerPage { try await club.bob.post("@alice \(number)") }
            let next = try #require(Club.nextAddress(on: try await club.alice.page("/notifications")))
            let older = try await club.alice.page(next)
            #expect(Club.posts(on: older) == [first] && Club.nextAddress(on: older) == nil)
            #expect(older.contains("\(next)&amp;reply=\(first)#compose"))
        }
    }
}
