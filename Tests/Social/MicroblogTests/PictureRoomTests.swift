import Blobs
import InputFiles
import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

/// Each picture here has some hundred bytes, and the disk has space for some of them beside the part of moderators and
/// admins.
@Suite("Space for pictures")
struct PictureRoomTests {
    /// - Parameter bytes: as many as the file has.
    private static func picture(_ number: UInt8, bytes: Int = 100) -> [UInt8] {
        let frame: [UInt8] = [0x2c, 0, 0, 0, 0, 1, 0, 1, 0, 0, 2]
        let head = Array("GIF89a".utf8) + [number, 0, 1, 0, 0, 0, 0]
        // One pixel, and more data than it needs.
        let data = [0x44] + [UInt8](repeating: number, count: bytes - head.count - frame.count - 4)
        return head + frame + [UInt8(data.count)] + data + [0, 0x3b]
    }

    private func use(room: Int, _ body: (TestMicroblog) async throws -> Void) async throws {
        let capacity = BlogLimits.pictureBytesForStaff + UInt64(room)
        try await TestMicroblog.use({ $0.blobs = BlobsInMemory(capacity: capacity) }, body)
    }

    @Test(
        "one person gets up to half, the next one still finds some, and the last part is for the staff"
    )
    func shares() async throws {
        try await use(room: 1_000) { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            for number in 1...5 {
                _ = try await blog.pictures.upload(Self.picture(UInt8(number)), description: "", as: bob)
            }
            #expect(blog.pictures.pictureUsage(of: "bob") == PictureUsage(count: 5, bytes: 500))
            do {
                _ = try await blog.pictures.upload(Self.picture(6), description: "", as: bob)
                Issue.record("bob has more than is left for all others")
            } catch let problem as BlogError {
                #expect(problem.kind == .noRoom && problem.description.contains("Your pictures take up 1 MB"))
            }
            for number in 7...8 {
                _ = try await blog.pictures.upload(Self.picture(UInt8(number)), description: "", as: carol)
            }
            await expectProblem(.noRoom) {
                _ = try await blog.pictures.upload(Self.picture(9, bytes: 250), description: "", as: carol)
            }
            _ = try await blog.pictures.upload(Self.picture(10, bytes: 250), description: "", as: alice)
            // Nothing is left for users, and much for alice.
            _ = try await blog.pictures.upload(Self.picture(11, bytes: 250), description: "", as: alice)
            do {
                _ = try await blog.pictures.upload(Self.picture(12), description: "", as: test.signIn("mallory"))
                Issue.record("the last part is used up")
            } catch let problem as BlogError { #expect(problem.description.contains("nearly full")) }
            _ = try await blog.pictures.upload(Self.picture(13), description: "", as: alice)
            #expect(blog.pictures.pictureUsage().map(\.name) == ["alice", "bob", "carol"])
            #expect(
                try await blog.pictures.countPictures().map(\.usage.bytes)
                    == blog.pictures.pictureUsage().map(\.usage.bytes))
        }
    }

    @Test("deletion frees the space: a post, all pictures of somebody, and an account")
    func deleting() async throws {
        try await use(room: 10_000) { test in
            let (blog, bob, alice) = (test.microblog, try await test.signIn("bob"), try await test.signIn("alice"))
            func post(_ number: UInt8) async throws -> TupleID {
                var draft = Draft(message: "look")
                draft.details.attachments = [
                    try await blog.pictures.upload(Self.picture(number), description: "", as: bob)
                ]
                return try await blog.posts.post(draft, as: bob)
            }
            let first = try await post(1)
            _ = try await post(2)
            _ = try await blog.posts.post(.init(message: "only words"), as: bob)
            _ = try await blog.posts.delete(first, as: bob)
            await test.letLooseImagesGo()
            try await eventually("a post's are gone") { blog.pictures.pictureUsage(of: "bob").count == 1 }

            var profile = Profile()
            profile.avatar = try await blog.pictures.upload(Self.picture(3), description: "", as: bob).id
            _ = try await blog.accounts.update(profile, of: bob)
            _ = try await blog.pictures.upload(Self.picture(4), description: "shown nowhere", as: bob)
            await expectProblem(.notAllowed) { _ = try await blog.moderation.deletePictures(of: "alice", by: bob) }
            let (count, isAll) = try await blog.moderation.deletePictures(of: "bob", by: alice)
            #expect(count == 1 && isAll)
            // Without a wait: the next one may need the space.
            try await eventually("the profile's is left") { blog.pictures.pictureUsage(of: "bob").count == 1 }
            #expect(try await blog.timelines.statuses(.everything, StatusPage(), for: nil).statuses.count == 1)

            try await blog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            try await eventually("an account's are gone") { blog.pictures.pictureUsage().isEmpty }
        }
    }
}
