@testable import BlogModel
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("A club's limits")
struct ClubLimitTests {
    private func poll(options: Int = 2, showsNames: Bool = false, _ blog: Microblog) throws -> Draft {
        var draft = Draft(message: "When?")
        draft.choice = .members(isListed: true)
        draft.details.question = .poll(
            try Poll(
                options: (1...options).map { "Day \($0)" }, showsNames: showsNames, lasting: 600, from: blog.clock.now))
        return draft
    }

    private func album(of count: Int, by user: SignedInUser, _ blog: Microblog) async throws -> Draft {
        var draft = Draft(message: "The concert")
        draft.choice = .members(isListed: true)
        for _ in 0..<count {
            draft.details.attachments.append(
                try await blog.pictures.upload(PicturesOfPostsTests.picture, description: "", as: user))
        }
        return draft
    }

    @Test("hold only for posts that stay on the site")
    func conditions() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let drafts = [
                try await album(of: 5, by: alice, blog), try poll(options: 10, blog), try poll(showsNames: true, blog),
            ]
            for draft in drafts {
                var open = draft
                open.choice = .public()
                let refusal = await #expect(throws: BlogError.self) { try await blog.posts.post(open, as: alice) }
                #expect(refusal?.description.contains("outside this site can see") == true)
                let details = try await blog.posts.publish(draft, as: alice).original.post.details
                #expect(details.attachments == draft.details.attachments && details.poll == draft.details.poll)
            }
        }
    }

    @Test("all 20 pictures last as long as their post, and no longer")
    func pictures() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            var draft = try await album(of: 21, by: alice, blog)
            await expectProblem(.invalid) { _ = try await blog.posts.post(draft, as: alice) }
            draft.details.attachments.removeLast()
            let id = try await blog.posts.post(draft, as: alice)
            await test.letLooseImagesGo()
            for picture in draft.details.attachments { #expect(try await blog.pictures.image(picture.id) != nil) }
            try await blog.posts.edit(id, "No pictures", PostDetails(), as: alice)
            await test.letLooseImagesGo()
            for picture in draft.details.attachments { #expect(try await blog.pictures.image(picture.id) == nil) }
        }
    }

    @Test("descriptions have a limit together")
    func descriptions() throws {
        let text = String(repeating: "👍🏽", count: 1_500)
        var details = PostDetails()
        details.attachments = (1...8).map { AttachedPicture(id: TupleID($0), description: text, width: 1, height: 1) }
        try details.checkLimits(pictures: 20)
        details.attachments.append(AttachedPicture(id: TupleID(9), description: "x", width: 1, height: 1))
        #expect(throws: BlogError.self) { try details.checkLimits(pictures: 20) }
    }

    @Test("a secret vote is never shown by name")
    func secrecy() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let (secret, named) = (try poll(blog), try poll(showsNames: true, blog))
            #expect(secret.details.poll?.digest != named.details.poll?.digest)
            // A program could write this map beside its post.
            #expect(PostDetails(named.details.value.entries ?? []).poll?.showsNames == false)
            let id = try await blog.posts.post(secret, as: alice)
            let voted = try await blog.posts.vote([1], in: id, as: bob)
            await expectProblem(.invalid) { try await blog.posts.edit(id, "When?", named.details, as: alice) }
            #expect(blog.posts.voters(in: voted, for: alice) == nil)

            let other = try await blog.posts.vote([1], in: try await blog.posts.post(named, as: alice), as: bob)
            #expect(blog.posts.voters(in: other, for: alice)?.map { $0.map(\.name) } == [[], ["bob"]])
        }
    }

    @Test("an author votes only in a poll with names, and once")
    func ownVote() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let secret = try await blog.posts.post(try poll(blog), as: alice)
            await expectProblem(.invalid) { _ = try await blog.posts.vote([1], in: secret, as: alice) }
            let named = try await blog.posts.post(try poll(showsNames: true, blog), as: alice)
            let voted = try await blog.posts.vote([1], in: named, as: alice)
            #expect(voted.original.post.results?.votes == [0, 1])
            #expect(blog.posts.voters(in: voted, for: alice)?.map { $0.map(\.name) } == [[], ["alice"]])
            await expectProblem(.invalid) { _ = try await blog.posts.vote([0], in: named, as: alice) }
        }
    }

    @Test("a scheduled poll keeps its options and names")
    func scheduled() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let draft = try poll(options: 10, showsNames: true, blog)
            let later = try await blog.posts.schedule(draft, at: blog.clock.now + .days(1), as: alice)
            let poll = try await blog.posts.publish(scheduled: later.id, as: alice).original.post.details.poll
            #expect(poll?.options.count == 10 && poll?.showsNames == true)
        }
    }

    @Test("a site gets long posts if it becomes one for members before its first post", arguments: [false, true])
    func length(hasPost: Bool) async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            if hasPost { _ = try await blog.posts.post(Draft(message: "Hello"), as: alice) }
            try await blog.access.set(.members, by: .operator("root"))
            #expect(try await blog.site.readSite().postLength == (hasPost ? 500 : 5_000))
        }
    }
}
