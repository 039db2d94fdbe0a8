import HTTPServer
import Testing

@testable import TestGateway

@Suite("The pages of trends, the directory and likes")
struct ExplorePageTests {
    @Test("trends begin with the post that most people like, and continue on another page")
    func trends() async throws {
        try await Club.use { club in
            let (liked, last) = (try await club.bob.post("Earl Grey #tea"), try await club.carol.post("Assam #tea"))
            for number in 1..<GatewayLimits.postsPerPage { try await club.bob.post("\(number) #counting") }
            try await club.alice.like(liked)
            let page = try await club.visitor.get("/explore").body
            #expect(Club.posts(on: page).first == liked)
            let rest = try await club.visitor.get(try #require(Club.nextAddress(on: page))).body
            #expect(Club.posts(on: rest) == [last] && Club.nextAddress(on: rest) == nil)
            let topics = try await club.alice.page("/explore/tags")
            #expect(topics.matches(of: #/href="/tags/(\w+)"/#).map(\.1) == ["tea", "counting"])
            #expect(try await club.alice.page("/explore/links").contains("Nothing here yet."))
            for query in ["offset=-1", "offset=\(Int.max)", "order=old"] {
                #expect(try await club.visitor.get("/directory?\(query)").status == 400, "\(query)")
            }
        }
    }

    @Test("the directory has two orders, and only people who want to be found")
    func directory() async throws {
        try await Club.use { club in
            func people(_ path: String) async throws -> [Substring] {
                try await club.visitor.get(path).body.matches(of: #/href="/@(\w+)"/#).map(\.1)
            }
            try await club.bob.post("Hello")
            #expect(try await people("/directory") == ["bob", "carol", "alice"])
            #expect(try await people("/directory?order=new") == ["carol", "bob", "alice"])
            _ = try await club.bob.app.ask("PATCH", "/api/v1/accounts/update_credentials", #"{"discoverable":false}"#)
            #expect(try await people("/directory") == ["carol", "alice"])
        }
    }

    @Test("users find only their own likes")
    func likes() async throws {
        try await Club.use { club in
            let post = try await club.bob.post("Hello")
            try await club.alice.like(post)
            #expect(Club.posts(on: try await club.alice.page("/favourites")) == [post])
            #expect(Club.posts(on: try await club.bob.page("/favourites")).isEmpty)
            #expect(try await club.visitor.get("/favourites").status == 303)
        }
    }
}
