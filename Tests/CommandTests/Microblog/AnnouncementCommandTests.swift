import CommandArguments
import Microblog
import Testing
import TupleSpace

@testable import starling

@Suite("starling admin announcement")
struct AnnouncementCommandTests {
    @Test("needs an admin, and edits the right post although an ended announcement has left an equal one")
    func equalPosts() async throws {
        try await withCluster(servers: 1) { cluster in
            let add = ["admin", "announcement", "add", "We meet"]
            #expect(try await cluster.run(add).errors.contains("Create an admin’s account first"))
            let created = try await cluster.run(
                ["admin", "user", "create", "ada", "--role", "admin"], input: "a horse on the battery")
            try #require(created.code == 0, "\(created)")
            let plan = "\(cluster.directory.path)/plan"
            let options = try ConnectionOptions.parse([
                "--client-file", "\(plan)/client.json", "--operator-file", "\(plan)/operator.json",
            ])
            try await OperatorStore.use(options) { blog in
                let (server, admin) = (blog.store.acting(as: .user(BlogSpaces.server)), Administrator.operator("olga"))
                try await blog.announcements.publish("We meet", by: admin)
                // This is what the end of its lease does.
                _ = try await server.takeAll(Announcement.templates[1], from: BlogSpaces.settings, page: Page(limit: 1))
                try await blog.announcements.publish("We meet", by: admin)
                let id = try #require(try await blog.announcements.read().first).id
                try await blog.announcements.edit(id, text: "We sing", by: admin)
                let stored = try await server.readAll(
                    PostTuple.template, from: BlogSpaces.limited, page: Page(limit: 9))
                #expect(stored.tuples.map { Post($0, in: BlogSpaces.limited)?.message } == ["We meet", "We sing"])
            }
        }
    }
}
