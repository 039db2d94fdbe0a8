import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import RecordCoding
import Testing
import TupleSpace

@Suite("What members are told about other instances")
struct FederationNoticeTests {
    private func notices(_ site: FederatedMicroblog, of user: SignedInUser) async throws -> Int {
        try await site.notifications(of: user).count { $0.notification.kind == .accountNotice }
    }

    @Test(
        "Members with remote followers learn once that followers-only posts reach them, and older posts keep their readers"
    )
    func followersOnly() async throws {
        try await TestMicroblog.use({ $0.endpoint = { FederatedMicroblog.endpoint } }) { test in
            let site = FederatedMicroblog(
                test: test, alice: try await test.signIn("alice"), bob: try await test.signIn("bob"))
            try await site.prepare()
            try await site.federationAdmin.turnOn(by: site.alice)
            try await site.federationMaintenance.runMaintenance()
            await site.receive(.follow("bob"))
            // Now the site is as release 0.2.0 left it.
            try await site.blog.database.takeAll(FollowersOnlyChange.layout.template(), BlogSpaces.settings)
            let old = try await site.post("old", .private)
            for _ in 0..<2 { try await site.federationMaintenance.runMaintenance() }
            let new = try await site.post("new", .private)
            #expect([old, new].map(site.outbox.reachesRemoteFollowers) == [false, true])
            #expect(try await [notices(site, of: site.bob), notices(site, of: site.alice)] == [1, 0])
        }
    }

    @Test(
        "An author learns that a restored post is gone elsewhere, if its deletion was sent", arguments: [false, true])
    func restored(isSent: Bool) async throws {
        try await FederatedMicroblog.use { site in
            let post = try await site.post("hello")
            try await site.blog.posts.delete(post, canUndo: true, as: site.bob)
            let deletion = OutboxEntry(.delete, by: "bob", isByServer: true, object: post)
            if isSent { try await site.blog.database.commit(BlogTransaction([deletion.step()])) }
            try await site.blog.posts.restore(post, as: site.bob)
            #expect(try await notices(site, of: site.bob) == (isSent ? 1 : 0))
        }
    }
}
