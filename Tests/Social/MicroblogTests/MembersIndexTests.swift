import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Members-only posts in the index")
struct MembersIndexTests {
    private func draft(answering parent: TupleID? = nil) -> Draft {
        var draft = Draft(message: "gooseberry", inReplyTo: parent)
        draft.choice = draft.choice.keptOnSite()
        return draft
    }

    @Test("streams render a reply once for all members who can see its parent")
    func sharedView() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await test.signIn("carol")
            for visibility in [Visibility.public, .private] {
                var first = draft()
                first.visibility = visibility
                let parent = try await blog.posts.post(first, as: bob)
                let reply = try await blog.posts.post(draft(answering: parent), as: bob)
                #expect(blog.notifications.hasOwnView(of: reply, "carol") == (visibility == .private))
            }
        }
    }

    @Test("other instances do not learn of an undone boost after the author's suspension")
    func undoneBoost() async throws {
        try await FederatedMicroblog.use { site in
            let post = try await site.blog.posts.post(draft(), as: site.bob)
            try await site.blog.posts.mark(post, .boost, true, as: site.alice)
            _ = try await site.blog.accounts.setStanding(.suspended, of: "bob", by: site.alice)
            _ = try await site.takeEntries()
            try await site.blog.posts.mark(post, .boost, false, as: site.alice)
            #expect(try await site.takeEntries().isEmpty)
        }
    }
}
