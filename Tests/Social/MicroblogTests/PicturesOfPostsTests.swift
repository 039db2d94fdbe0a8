@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("Pictures of deleted and resent posts")
struct PicturesOfPostsTests {
    static let picture = Array(smallGIF().utf8)

    @Test("deleting a post removes no other user's pictures, and keeps the author's for a new post")
    func images() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let image = try await blog.pictures.upload(Self.picture, description: "", as: carol)
            var draft = Draft(message: "look")
            draft.details.attachments = try await blog.pictures.images([image.id], of: carol)
            let post = try await blog.posts.post(draft, as: carol)

            let mallory = try await test.signIn("mallory")
            let trap = try await blog.posts.post(.init(message: "x"), as: mallory)
            var claims = PostDetails()
            claims.attachments = [image]
            let details = Tuple([
                .string("details"), .string("mallory"), .int(Int64(trap.rawValue)), claims.value,
            ])
            _ = try await test.raw("mallory").write(details, to: "relations", key: nil)
            try await eventually("the index has heard") {
                try await blog.timelines.status(trap, for: nil).original.post.details.attachments == [image]
            }
            _ = try await blog.posts.delete(trap, as: mallory)
            let loose = try await blog.pictures.upload(Self.picture, description: "", as: mallory)
            await test.letLooseImagesGo()
            #expect(try await blog.pictures.image(loose.id) == nil)
            #expect(try await blog.pictures.image(image.id) != nil)

            // Two posts show it, and one is deleted.
            let twin = try await blog.posts.post(draft, as: carol)
            _ = try await blog.posts.delete(twin, as: carol)
            await test.letLooseImagesGo()
            #expect(try await blog.pictures.image(image.id) != nil)

            _ = try await blog.posts.delete(post, as: carol)
            draft.details.attachments = try await blog.pictures.images([image.id], of: carol)
            let anew = try await blog.posts.post(draft, as: carol)
            // The picture of a post that a moderator deletes is gone at once.
            _ = try await blog.posts.delete(anew, as: try await test.signIn("alice"))
            #expect(try await blog.pictures.image(image.id) == nil)
        }
    }

    @Test("a picture that was deleted a moment ago is in no new post, no changed one and no profile")
    func deletedFirst() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "look"), as: carol)
            let picture = try await blog.pictures.upload(Self.picture, description: "", as: carol)
            var draft = Draft(message: "look again")
            draft.details.attachments = try await blog.pictures.images([picture.id], of: carol)
            try await blog.pictures.removePicture(picture.id, as: carol)
            await expectProblem(.invalid) { _ = try await blog.posts.post(draft, as: carol) }
            draft.visibility = .private
            await expectProblem(.invalid) { _ = try await blog.posts.post(draft, as: carol) }
            await expectProblem(.invalid) {
                _ = try await blog.posts.schedule(draft, at: BlogClock().now + 3_600_000, as: carol)
            }
            await expectProblem(.invalid) { try await blog.posts.edit(post, "look", draft.details, as: carol) }
            var profile = carol.account.profile
            profile.avatar = picture.id
            await expectProblem(.invalid) { _ = try await blog.accounts.update(profile, of: carol) }
            #expect(
                try await blog.timelines.statuses(.by("carol"), StatusPage(), for: "carol").statuses.map(\.id) == [post]
            )
        }
    }

    @Test("a picture that was just posted cannot be removed, even at a server that has not seen the post")
    func postedFirst() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let store = LateStore(test.store, late: BlogSpaces.relations)
            let other = Microblog(store: store)
            try await test.following(other, store) {
                store.gate.open(false)
                var draft = Draft(message: "look")
                draft.details.attachments = [try await blog.pictures.upload(Self.picture, description: "", as: carol)]
                let post = try await blog.posts.post(draft, as: carol)
                let id = draft.details.attachments[0].id
                await expectProblem(.invalid) { try await other.pictures.removePicture(id, as: carol) }
                #expect(try await blog.pictures.image(id) != nil)
                store.gate.open(true)
                _ = try await blog.posts.delete(post, as: carol)
                try await eventually("the other server has heard of it") {
                    (try? await other.pictures.removePicture(id, as: carol)) != nil
                }
            }
        }
    }

    @Test("a post that is sent again with its picture leaves no second picture behind")
    func repeatedPicture() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            var images: [AttachedPicture] = []
            let key = IdempotencyKey(key: "once", digest: [1])
            for _ in 0..<2 {
                images.append(try await blog.pictures.upload(Self.picture, description: "", as: carol))
                var draft = Draft(message: "look")
                draft.details.attachments = [images[images.count - 1]]
                _ = try await blog.posts.post(draft, as: carol, key: key)
            }
            await test.letLooseImagesGo()
            let isPresent = try await [
                blog.pictures.image(images[0].id) != nil, blog.pictures.image(images[1].id) != nil,
            ]
            #expect(isPresent == [true, false])
        }
    }
}
