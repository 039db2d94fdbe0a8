import BlogStore
import Blobs
import Federation
@testable import BlogIndexing
@testable import BlogMedia
import InputFiles
@testable import Microblog
@testable import MicroblogFixtures
import Pictures
import Synchronization
import TestIDs
import Testing
import TupleSpace
import Waiting

/// Blobs in memory that write down what they are told.
private final class NotedBlobs: BlobStore {
    private let inner = BlobsInMemory()
    private let state = Mutex(Set<BlobID>())

    var referred: Set<BlobID> { state.withLock { $0 } }

    var room: UInt64? { inner.room }
    func isOpen() async -> Bool { true }
    func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID { try await inner.add(content) }
    func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? { try await inner.open(id) }

    func refer(_ change: BlobReferences) {
        state.withLock { state in
            switch change {
            case .all(let all): state = Set((UInt8.min...UInt8.max).flatMap(all.blobs))
            case .added(let blob): state.insert(blob)
            case .removed(let blob): state.remove(blob)
            }
        }
    }
}

extension BlogIndex {
    var referredBlobs: Set<BlobID> { Set((UInt8.min...UInt8.max).flatMap(IndexedBlobs(index: self).blobs)) }
}

@Suite("How pictures are kept")
struct KeptPictureTests {
    private static let gif = Array(smallGIF().utf8)

    private func send(_ bytes: [UInt8], _ test: TestMicroblog, as user: SignedInUser) async throws -> AttachedPicture {
        try await test.microblog.pictures.upload(TemporaryFile(bytes, in: "/tmp"), description: "", as: user)
    }

    /// As 0.1.0 wrote it.
    private func old(_ bytes: [UInt8], _ description: String = "a kettle") -> Tuple {
        Tuple([.string("bob"), .string("image/gif"), .string(description), .int(2), .int(3), .bytes(bytes)])
    }

    @Test("their bytes are stored as blobs, and the blob store knows which are still referenced")
    func references() async throws {
        let blobs = NotedBlobs()
        try await TestMicroblog.use {
            $0.blobs = blobs
        } _: { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let image = try await send(Self.gif, test, as: bob)
            #expect(try await blog.pictures.image(image.id)?.files?.full == BlobID(of: Self.gif))
            try await eventually("it is needed") { blobs.referred == [BlobID(of: Self.gif)] }
            // Twice the same: needed until the second one goes, too.
            let twin = try await send(Self.gif, test, as: bob)
            let server = test.raw(BlogSpaces.server)
            _ = try await server.take(image.id, from: BlogSpaces.media)
            let other = try await send(Array(smallGIF(width: 4).utf8), test, as: bob)
            try await eventually("the other is needed") { blobs.referred.count == 2 }
            for id in [twin.id, other.id] { _ = try await server.take(id, from: BlogSpaces.media) }
            try await eventually("nothing is needed") { blobs.referred.isEmpty }
        }
    }

    @Test("media that 0.1.0 stored in tuples move to blobs, and keep their ids, descriptions and leases")
    func moving() async throws {
        let blobs = NotedBlobs()
        try await TestMicroblog.use {
            $0.blobs = blobs
        } _: { test in
            let (blog, server) = (test.microblog, test.raw(BlogSpaces.server))
            let contents = [Self.gif, Array("<h1>no picture".utf8), Self.gif]
            var ids: [TupleID] = []
            for content in contents {
                ids.append(try await server.write(old(content), to: BlogSpaces.media, key: nil).id)
            }
            let loose = try await server.write(old([7]), to: BlogSpaces.media, lease: 600_000, key: nil).id
            for (id, content) in zip(ids, contents) {
                try await eventually("\(id) has moved") { try await blog.pictures.image(id)?.files != nil }
                let picture = try #require(try await blog.pictures.picture(id, key: nil, for: "bob"))
                #expect(try await picture.content.bytes() == content)
            }
            #expect(try await blog.pictures.image(ids[0])?.description == "a kettle")
            try await eventually("what nothing shows has moved") { try await blog.pictures.image(loose)?.files != nil }
            await test.store.pass(milliseconds: 600_000)
            #expect(try await blog.pictures.image(loose) == nil, "it goes in its time")
        }
    }

    @Test("a post keeps its pictures even if the server crashes right after it commits the post")
    func endedMidway() async throws {
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            let image = try await send(Self.gif, test, as: bob)
            let (other, moment) = test.interrupted()
            try await test.following(other) {
                let isOver = Mutex(false)
                moment.refuse { operation in
                    if isOver.withLock({ $0 }) { return Failure(.noLeader, "it has ended") }
                    if case .statement = operation { isOver.withLock { $0 = true } }
                    return nil
                }
                var draft = Draft(message: "look")
                draft.details.attachments = [image]
                _ = try? await other.posts.post(draft, as: bob)
                #expect(isOver.withLock { $0 })
            }
            try await test.microblog.database.catchUp(.linearizable)
            await test.letLooseImagesGo()
            #expect(try await test.microblog.pictures.image(image.id) != nil)
            #expect(
                try await test.microblog.timelines.statuses(.everything, StatusPage(), for: nil).statuses.count == 1)
        }
    }

    @Test("access to a picture is checked without its bytes, which may be on another server")
    func found() async throws {
        try await TestMicroblog.use { test in
            let image = try await send(Self.gif, test, as: try await test.signIn("bob"))
            // With blobs of its own.
            let other = Microblog(store: test.store)
            try await test.following(other) {
                let found = try await other.pictures.findPicture(image.id, key: nil, for: "bob")
                let strangers = try await other.pictures.findPicture(image.id, key: nil, for: "carol")
                #expect(found?.isForAll == false && strangers == nil)
                await expectProblem(.notReady) { _ = try await other.pictures.picture(image.id, key: nil, for: "bob") }
            }
        }
    }

    @Test("a picture's new description is not lost by a change at a lagging server")
    func describedElsewhere() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let id = try await send(Self.gif, test, as: bob).id
            let other = Microblog(store: BehindStore(test.store, behindIn: BlogSpaces.media))
            #expect(try await other.pictures.image(id)?.description == "")
            _ = try await blog.posts.describe(id, "a cup", as: bob)
            #expect(try await other.pictures.image(id)?.description == "")
            #expect(try await other.pictures.images([id], of: bob).map(\.description) == ["a cup"])
            try await other.pictures.focus(id, on: PictureFocus("0.5,0"), as: bob)
            let record = try await blog.pictures.image(id)
            #expect(record?.description == "a cup" && record?.files?.focus?.x == 0.5)
        }
    }

    @Test("a rotated photo that 0.1.0 stored is reported with its upright width and height")
    func onItsSide() async throws {
        try await TestMicroblog.use { test in
            let (blog, photo) = (test.microblog, try samplePicture("photo.jpg"))
            let id = try await test.raw(BlogSpaces.server).write(old(photo), to: BlogSpaces.media, key: nil).id
            // A post that was written before says of it what 0.1.0 did.
            let posted = AttachedPicture(id: id, description: "", width: 48, height: 32)
            try await eventually("it has moved") {
                let shown = blog.pictures.shown(posted, of: "bob", for: "bob").image
                return (shown.width, shown.height) == (32, 48)
            }
        }
    }

    @Test("an attachment of an unknown kind is not shown as a picture")
    func unknownKind() async throws {
        try await TestMicroblog.use { test in
            var file = AttachedPicture(id: TupleID(1), description: "", width: 0, height: 0)
            #expect(test.microblog.pictures.shown(file, of: "bob", for: "bob").kind == .image)
            file.kind = MediaKind(stored: "hologram")
            #expect(test.microblog.pictures.shown(file, of: "bob", for: "bob").kind == .unknown)
        }
    }

    private static let processor = PictureProcessor(.thisProcess(withVips: true))

    @Test(
        "a processed JPEG or WebP photo is upright, and no longer names the camera",
        arguments: ["photo.jpg", "photo.webp"])
    func untold(name: String) async throws {
        try await TestMicroblog.use {
            $0.pictures = Self.processor
        } _: { test in
            let file = try samplePicture(name)
            let image = try await send(file, test, as: try await test.signIn("bob"))
            let picture = try #require(try await test.microblog.pictures.picture(image.id, key: nil, for: "bob"))
            let kept = try await picture.content.bytes()
            #expect((image.width, image.height) == (32, 48))
            let camera = Array("Nokia".utf8)
            #expect(file.firstRange(of: camera) != nil && kept.firstRange(of: camera) == nil)
        }
    }

    @Test(
        "a photo is stored upright and in two sizes, which a post that only claims it does not reveal")
    func sizes() async throws {
        try await TestMicroblog.use {
            $0.pictures = Self.processor
        } _: { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let photo = try await send(samplePicture("photo.jpg"), test, as: bob)
            #expect((photo.width, photo.height) == (32, 48))
            let large = try await send(samplePicture("large.png"), test, as: bob)
            let shown = blog.pictures.signed(blog.pictures.shown(large, of: "bob", for: "bob"), for: bob.session)
            let key = try #require(shown.address.split(separator: "=").last.map(String.init))
            #expect(shown.small?.address == "/media/\(large.id)/small?key=\(key)" && shown.blurhash?.count == 28)
            let small = try await blog.pictures.picture(large.id, isSmall: true, key: key, for: nil)
            let full = try await blog.pictures.picture(large.id, key: key, for: nil)
            #expect(small?.type == .jpg && full?.type == .png)
            // A post that only claims to show the picture reveals nothing about it.
            let claimed = blog.pictures.shown(large, of: "mallory", for: "mallory")
            #expect(claimed.blurhash == nil && claimed.small == nil)
        }
    }

    @Test(
        "an avatar that an earlier release stored unprocessed is cropped to a square, and keeps its id")
    func profilePictures() async throws {
        let blobs = BlobsInMemory()
        try await TestMicroblog.use {
            $0.blobs = blobs
        } _: { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let file = try TemporaryFile(samplePicture("photo.jpg"), in: "/tmp")
            let photo = try await blog.pictures.upload(file, description: "", as: bob)
            #expect((photo.width, photo.height) == (32, 48))
            // One server does the work for all. The claim comes before the avatar, or this server's own job could take it first.
            let claim = Claim(.portraits, of: blog.database)
            #expect(try await claim.take(for: .seconds(600)))
            var profile = bob.account.profile
            profile.avatar = photo.id
            _ = try await blog.accounts.update(profile, of: bob)
            var settings = Microblog.Settings()
            (settings.blobs, settings.pictures) = (blobs, Self.processor)
            let other = Microblog(store: test.store, settings: settings)
            try await test.following(other) {
                var done: Set<TupleID> = []
                await other.pictures.resizeProfilePictures(except: &done, try await other.database.permit())
                #expect(done.isEmpty)
                try await claim.release()
                await other.pictures.resizeProfilePictures(except: &done, try await other.database.permit())
                #expect(done == [photo.id])
            }
            let face = try #require(try await blog.pictures.image(photo.id))
            #expect((face.width, face.height) == (32, 32))
            let picture = try #require(try await blog.pictures.picture(photo.id, key: nil, for: nil))
            #expect(try await picture.content.bytes() != samplePicture("photo.jpg"))
        }
    }

    @Test(
        "forms do not ask for HEIC even where it can be read, so that iPhones send a JPEG")
    func offered() async throws {
        try await TestMicroblog.use {
            $0.pictures = Self.processor
        } _: { test in
            let pictures = test.microblog.pictures
            try await eventually("it has been looked up") { pictures.pictureFormats.contains(.heic) }
            #expect(pictures.pictureTypes.contains("image/jpeg") && !pictures.pictureTypes.contains("hei"))
        }
    }

    @Test("uploads are limited in total size, in requests per user, and by free disk space")
    func uploads() throws {
        var limits = UploadSpace.Limits()
        (limits.bytes, limits.requestsPerPerson) = (10, 2)
        let space = UploadSpace(directory: "/tmp", limits: limits)
        var first: UploadSpace.Request? = try space.request(by: "bob")
        let second = try space.request(by: "bob")
        #expect(throws: BlogError.self) { try space.request(by: "bob") }
        let file = try second.file()
        try first?.append([1, 2, 3, 4, 5, 6], to: try second.file())
        #expect(throws: BlogError.self) { try second.append([1, 2, 3, 4, 5], to: file) }
        first = nil
        try second.append([1, 2, 3, 4, 5], to: file)
        #expect(try file.bytes() == [1, 2, 3, 4, 5])
        _ = try space.request(by: "bob")
        limits.bytesLeftFree = .max
        // A request with only text needs no disk space.
        let full = try UploadSpace(directory: "/tmp", limits: limits).request(by: "carol")
        #expect(throws: BlogError.self) { try full.append([1], to: full.file()) }
    }
}
