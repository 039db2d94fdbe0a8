@testable import BlogActions
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import RecordCoding
import Testing
import TupleSpace

@Suite("Deleted posts")
struct DeletingTests {
    /// A post by bob with a picture, which carol replied to, liked, boosted and bookmarked.
    private func post(_ test: TestMicroblog, as bob: SignedInUser) async throws -> TupleID {
        let (blog, carol) = (test.microblog, try await test.signIn("carol"))
        var draft = Draft(message: "look", topic: "tea")
        let gif = Array(smallGIF().utf8)
        draft.details.attachments = [try await blog.pictures.upload(gif, description: "Two herons", as: bob)]
        let post = try await blog.posts.post(draft, as: bob)
        _ = try await blog.posts.post(.init(message: "fine", inReplyTo: post), as: carol)
        for mark in [Mark.favourite, .boost, .bookmark] { try await blog.posts.mark(post, mark, true, as: carol) }
        try await blog.posts.edit(post, "look here", draft.details, as: bob)
        return post
    }

    /// The number of remaining facts about a post, apart from its replies.
    private func facts(about post: TupleID, _ test: TestMicroblog) async throws -> Int {
        var count = 0
        for (space, arities) in Fact.arities + [(BlogSpaces.limited, 5...6)] {
            for arity in arities {
                let any = Template(Array(repeating: .any, count: arity))
                let found = try await test.raw(BlogSpaces.server).readAll(any, from: space, page: Page(limit: 1_000))
                count += found.tuples.count { stored in
                    [2, 3].contains { $0 < arity && stored.tuple.fields[$0] == .id(post) }
                        && stored.tuple.fields[0].text != "reply"
                }
            }
        }
        return count
    }

    @Test("can be restored unchanged, but only by the user who deleted them", arguments: ["bob", "alice"])
    func undo(name: AccountName) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, who) = (test.microblog, try await test.signIn("bob"), try await test.signIn(name))
            let post = try await post(test, as: bob)
            let former = try await blog.timelines.status(post, for: "carol").original.post
            for _ in 0..<2 {
                try await blog.posts.delete(post, canUndo: true, as: who)
                for reader in [nil, "bob", "carol"] as [AccountName?] {
                    await expectProblem(.notFound) {
                        _ = try await blog.timelines.status(post, for: reader.map(Reader.member))
                    }
                }
                let others = [try await test.signIn("carol"), name == "bob" ? try await test.signIn("alice") : bob]
                for other in others {
                    #expect(try await !blog.posts.canRestore(post, as: other))
                    await expectProblem(.notFound) { try await blog.posts.restore(post, as: other) }
                }
                try await blog.posts.restore(post, as: who)
                let status = try await blog.timelines.status(post, for: "carol")
                let now = status.original.post
                #expect(status.id == post && now.message == "look here" && now.details == former.details)
                #expect(
                    now.readerState[.isFavourite] && now.readerState[.isBoosted] && now.readerState[.isBookmarked]
                        && now.replies == 1 && now.edited != nil)
                #expect(
                    try await blog.pictures.picture(now.details.attachments[0].id, key: nil, for: nil)?.isForAll == true
                )
                await expectProblem(.notFound) { try await blog.posts.restore(post, as: who) }
            }
        }
    }

    @Test("keep their likes and edits if release 0.3.0 deleted them, and this one restores them")
    func leasedFacts() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, server) = (test.microblog, try await test.signIn("bob"), test.raw(BlogSpaces.server))
            let post = try await post(test, as: bob)
            try await blog.posts.delete(post, canUndo: true, as: bob)
            try await blog.database.takeAll(PostRemains.layout.template(), BlogSpaces.settings)
            for (template, space) in OwnedLayout.templates(about: post) {
                for fact in try await blog.database.readAll(template, from: space) {
                    _ = try await server.renew(fact.id, in: space, lease: .milliseconds(450_000))
                }
            }
            let before = try await facts(about: post, test)
            try await blog.posts.restore(post, as: bob)
            await test.store.pass(milliseconds: 450_000)
            #expect(try await facts(about: post, test) == before)
        }
    }

    @Test("leave nothing behind if their author's account is deleted during the time to undo")
    func leavingAuthor() async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            let post = try await post(test, as: bob)
            try await test.microblog.posts.delete(post, canUndo: true, as: bob)
            try await test.microblog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            #expect(try await facts(about: post, test) == 0)
        }
    }

    @Test("are removed with all related records, at once or when the time to undo ends", arguments: [true, false])
    func expiry(canUndo: Bool) async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            let post = try await post(test, as: bob)
            #expect(try await facts(about: post, test) > 4)
            let blog = test.microblog
            try await blog.posts.delete(post, canUndo: canUndo, as: bob)
            if canUndo {
                await test.store.pass(milliseconds: blog.posts.undoWindow.milliseconds)
                let permit = try await blog.database.permit()
                let seen = try await blog.posts.cleanUp.finishInterrupted(among: [], permit)
                _ = try await blog.posts.cleanUp.finishInterrupted(among: seen, permit)
            }
            #expect(try await facts(about: post, test) == 0)
            await expectProblem(.notFound) { try await test.microblog.posts.restore(post, as: bob) }
        }
    }
}
