import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import TestGateway
import Testing
import TupleSpace

@Suite("Old addresses of imported posts")
struct OldLinkTests {
    private func withSite(_ body: (MailingSite, Microblog) async throws -> Void) async throws {
        try await MailingSite.use { site in
            let blog = Microblog(store: site.queue.database.store)
            let following = Task { await blog.index.follow(blog.database.store) }
            defer { following.cancel() }
            try await eventually("the index is complete") { blog.index.isServing }
            try await body(site, blog)
        }
    }

    /// - Returns: the path of the imported post.
    @discardableResult
    private func add(_ id: String, _ visibility: Visibility = .public, as owner: TestBrowser, _ blog: Microblog)
        async throws -> String
    {
        let user = try await blog.sessions.signIn(
            name: AccountName(owner.name), password: TestBrowser.password, application: "a test"
        ).user
        var post = AccountExport.Post(
            time: WallTime(milliseconds: 1_600_000_000_000), topic: "general", message: "Once at \(id)")
        (post.id, post.visibility) = (id, visibility)
        var export = AccountExport()
        export.posts = [post]
        _ = try await blog.imports.importData(export, as: user)
        let new = try await blog.exports.export(of: user).posts.first { $0.message == post.message }
        let path = "/@\(owner.name)/\(try #require(new).id)"
        try await eventually("the server has the post") { try await owner.get(path).status == 200 }
        return path
    }

    @Test("lead to the new ones, but only for those who may read the post")
    func readers() async throws {
        try await withSite { site, blog in
            let open = try await add("https://blog.example/users/Bob/statuses/11", as: site.bob, blog)
            let closed = try await add("https://blog.example/users/bob/statuses/12", .private, as: site.bob, blog)
            for path in ["/@bob/", "/users/Bob/statuses/"] {
                let reply = try await site.visitor.get(path + "11")
                #expect(reply.status == 301 && reply.headers["location"] == open)
                #expect(try await site.bob.get(path + "12").headers["location"] == closed)
                for id in ["12", "13"] { #expect(try await site.visitor.get(path + id).status == 404) }
            }
            try await site.send("/account/delete", [("password", TestBrowser.password)], as: site.bob)
            #expect(try await site.visitor.get("/@bob/11").status == 404)
            #expect(
                try await blog.database.readAll(.strings("old link", nil, nil, nil), from: BlogSpaces.settings).isEmpty)
        }
    }

    @Test("cannot be captured by another member")
    func capture() async throws {
        try await withSite { site, blog in
            let forged = try await add("https://blog.example/users/ada/statuses/11", as: site.bob, blog)
            try await add("https://other.example/users/bob/statuses/12", as: site.bob, blog)
            try await add("13", as: site.bob, blog)
            for path in [
                "/@ada/11", "/users/ada/statuses/11", "/@bob/12", "/@ada/13", "/posts/13",
                forged.replacing("bob", with: "ada"),
            ] {
                #expect(try await site.visitor.get(path).status == 404, "\(path)")
            }
            let real = try await add("13", as: site.ada, blog)
            try await blog.oldLinks.trust("ada", true, byOperator: "operator")
            for path in ["/@ada/13", "/posts/13", "/ap/users/7/statuses/13"] {
                #expect(try await site.visitor.get(path).headers["location"] == real)
            }
        }
    }
}
