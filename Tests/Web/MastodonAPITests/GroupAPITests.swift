import Federation
import Testing
import TupleJSON

@testable import TestGateway

@Suite("Groups in apps")
struct GroupAPITests {
    /// Creates a private group of ada and bob, and returns its path.
    private func choir(_ crew: Crew) async throws -> String {
        let id = try #require(try await crew.ada.json("POST", "starling/groups", ["title": "<Choir>"])["id"]?.string)
        try await crew.ada.json("POST", "starling/groups/\(id)/members", ["names": ["bob"]])
        return "starling/groups/\(id)"
    }

    @Test("a reply with the visibility of its parent reaches the whole group, and no follower outside it")
    func reply() async throws {
        try await Crew.use { crew in
            let path = try await choir(crew)
            try await crew.cem.json("POST", "v1/accounts/\(crew.bob.accountID())/follow")
            let first = try await crew.bob.say("!choir at seven")
            let told = try #require(try await crew.bob.json("GET", "v1/statuses/\(first)")["visibility"])
            let reply = try await crew.bob.say("or eight", answering: first, ["visibility": told])
            #expect(try await crew.ada.list("\(path)/statuses", "id") == [reply, first])
            #expect(try await crew.ada.list("v1/timelines/home", "id").contains(first))
            try await crew.cem.json("GET", "v1/statuses/\(reply)", status: 404)
        }
    }

    @Test("a post begins with its group's current name, which a former member does not get")
    func label() async throws {
        try await Crew.use { crew in
            let path = try await choir(crew)
            let post = "v1/statuses/\(try await crew.bob.say("!choir hello"))"
            let status = try await crew.bob.json("GET", post)
            let url = try #require(status["group"]?["url"]?.string)
            #expect(status["content"]?.string == "<p>🔒 <a href=\"\(url)\">!choir</a></p><p>hello</p>")
            #expect(status["tags"]?.elements.isEmpty == true)
            try await crew.bob.json("POST", "\(path)/leave")
            try await crew.ada.json("PUT", path, ["title": "Quartet"])
            #expect(try await crew.ada.json("GET", post).text.contains(">!quartet<"))
            #expect(try await !crew.bob.json("GET", post).text.lowercased().contains("quartet"))
        }
    }

    @Test("outsiders get the same response as for a group that does not exist, and only owners manage")
    func rights() async throws {
        try await Crew.use { crew in
            let path = try await choir(crew)
            let body: JSON = ["names": ["cem"], "name": "ada", "title": "Mine"]
            let managing = [
                ("PUT", ""), ("DELETE", ""), ("POST", "/members"), ("DELETE", "/members"), ("POST", "/owners"),
            ]
            let others = [
                ("GET", ""), ("GET", "/members"), ("GET", "/statuses"), ("POST", "/join"), ("POST", "/notify"),
            ]
            for (method, suffix) in managing + others {
                let missing = try await crew.cem.json(method, "starling/groups/0123456789abcdef\(suffix)", status: 404)
                #expect(try await crew.cem.json(method, path + suffix, status: 404) == missing)
            }
            for (method, suffix) in managing { try await crew.bob.json(method, path + suffix, body, status: 403) }
            #expect(try await crew.cem.list("starling/groups", "title") == ["All members"])
            try await crew.ada.json("POST", "starling/groups", ["title": "Board", "open": "never"], status: 422)
            try await crew.ada.json("DELETE", path)
            try await crew.bob.json("GET", path, status: 404)
        }
    }
}
