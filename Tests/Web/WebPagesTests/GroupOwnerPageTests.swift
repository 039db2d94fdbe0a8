import Testing

@testable import TestGateway

@Suite("The buttons of a group's owners")
struct GroupOwnerPageTests {
    @discardableResult
    private func send(_ path: String, _ fields: [(String, String)] = [], as member: Club.Member) async throws
        -> RawClient.Reply
    {
        try await member.browser.send(path, fields + [("token", try await member.browser.token())])
    }

    @Test("get the group's new link when they remove somebody, and Devices lists it")
    func link() async throws {
        try await Club.use { club in
            try await send("/groups/new", [("title", "Choir"), ("access", "private")], as: club.alice)
            let path = String(try #require(club.alice.browser.ledTo.firstMatch(of: #/^\/groups\/\w+/#)?.0))
            try await send(path + "/add", [("names", "bob")], as: club.alice)
            try await send(path + "/link", as: club.alice)
            #expect(try await club.alice.page("/account/devices").contains("Invitation link</strong> <bdi>Choir"))
            let link = #/value="http:\/\/[^\/]+([^"]+)"/#
            let old = String(try #require(try await club.alice.page(path + "/link").firstMatch(of: link)?.1))
            let removal = try await send(path + "/members/bob", [("role", "none")], as: club.alice)
            let new = String(try #require(removal.body.firstMatch(of: link)?.1))
            #expect(try await club.alice.page(path + "/link").contains(new) && new != old)
            #expect(try await club.bob.browser.get(old).body.contains("Ask @alice for a new one."))
        }
    }

    @Test("pin a post to the top, delete it, and bring it back with its pin")
    func buttons() async throws {
        try await Club.use { club in
            try await send("/groups/new", [("title", "Choir"), ("access", "private")], as: club.alice)
            let path = String(try #require(club.alice.browser.ledTo.firstMatch(of: #/^\/groups\/\w+/#)?.0))
            try await send(path + "/add", [("names", "bob")], as: club.alice)
            let audience = [("visibility", path.replacing("/groups/", with: "group:")), ("readers", "")]
            try await send("/posts", [("message", "Older song")] + audience, as: club.bob)
            let page = try await club.alice.page(path)
            let post = String(try #require(page.firstMatch(of: #/(\/posts\/\d+)\/group-pin/#)?.1))
            #expect(page.contains("Delete as an owner"))
            try await send("/posts", [("message", "Newer song")] + audience, as: club.bob)
            func songs() async throws -> [Substring] {
                try await club.bob.page(path).matches(of: #/(\w+) song/#).map { $0.1 }
            }
            #expect(try await !club.bob.page(path).contains("group-pin"))
            #expect(try await songs() == ["Newer", "Older"])
            try await send(post + "/group-pin", [("set", "yes")], as: club.alice)
            #expect(try await songs() == ["Older", "Newer"])
            try await send(post + "/delete", as: club.alice)
            #expect(try await songs() == ["Newer"])
            try await send(post + "/restore", as: club.alice)
            #expect(try await songs() == ["Older", "Newer"])
        }
    }
}
