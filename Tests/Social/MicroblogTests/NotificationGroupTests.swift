@testable import Microblog
@testable import MicroblogFixtures
import BlogStore
import Testing
import TupleSpace

@Suite("Groups of notifications")
struct NotificationGroupTests {
    @Test("count their members on earlier and later pages, but not those that the user does not see")
    func counts() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let one = try await blog.posts.post(Draft(message: "One"), as: alice)
            let two = try await blog.posts.post(Draft(message: "Two"), as: alice)
            let likes: [(AccountName, TupleID)] = [("mallory", one), ("bob", one), ("bob", two), ("carol", one)]
            let facts =
                likes.map { Fact.favourite(by: $0, post: $1, author: "alice") } + [.mute(by: "alice", "mallory")]
            try await blog.database.commit(
                BlogTransaction(facts.map { .write($0.fields, to: $0.space) }, federating: .nothing))
            var page = StatusPage(limit: 1)
            for count in [2, 1, 2] {
                let found = try await blog.notifications.notificationGroups(
                    of: alice, only: .init(), together: [.favourite], page)
                #expect(found.groups.map(\.count) == [count])
                page.maxID = found.oldest?.tuple
            }
        }
    }
}
