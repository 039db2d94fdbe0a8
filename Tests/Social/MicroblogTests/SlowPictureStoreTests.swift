import Blobs
@testable import BlogMedia
import Microblog
@testable import MicroblogFixtures
import Pictures
import Synchronization
import Testing
import TupleSpace
import Waiting

/// A store that takes blobs, but responds only when the test says so.
private final class SlowBlobs: BlobStore {
    private struct State {
        var waiting: [CheckedContinuation<Void, Never>] = []
        var answers = false
    }

    private let state = Mutex(State())
    private let failure: BlobFailure?
    var waitingCount: Int { state.withLock { $0.waiting.count } }

    init(failure: BlobFailure? = nil) { self.failure = failure }

    func answer() {
        let waiting = state.withLock { state in
            defer { state = State(answers: true) }
            return state.waiting
        }
        for continuation in waiting { continuation.resume() }
    }

    let room: UInt64? = nil
    func isOpen() async -> Bool { true }
    func refer(_ change: BlobReferences) {}
    func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? { nil }
    func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID {
        await withCheckedContinuation { continuation in
            let answers = state.withLock { state in
                if !state.answers { state.waiting.append(continuation) }
                return state.answers
            }
            if answers { continuation.resume() }
        }
        if let failure { throw failure }
        return BlobID(of: content)
    }
}

@Suite("A slow store of pictures")
struct SlowPictureStoreTests {
    private static let gif = Array(smallGIF().utf8)

    @Test("Four photos at once do not wait for one another, and text posts do not wait at all")
    func manyUploads() async throws {
        let blobs = SlowBlobs()
        try await TestMicroblog.use {
            $0.blobs = blobs
        } _: { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await withThrowingTaskGroup(of: AttachedPicture.self) { group in
                for number in 1...4 {
                    group.addTask { try await blog.pictures.upload(Self.gif, description: "\(number)", as: bob) }
                }
                try await eventually("all are being stored") { blobs.waitingCount == 4 }
                _ = try await blog.posts.post(Draft(message: "hello"), as: bob)
                blobs.answer()
                #expect(try await group.reduce(0) { count, _ in count + 1 } == 4)
            }
        }
    }

    @Test("Both sizes of a picture are stored at the same time")
    func sizes() async throws {
        let blobs = SlowBlobs()
        let blog = TestMicroblog { $0.blobs = blobs }.microblog
        let (full, small) = (
            PictureVersion(.jpeg, width: 9, height: 9, bytes: [1]),
            PictureVersion(.jpeg, width: 3, height: 3, bytes: [2])
        )
        async let files = blog.pictures.files(
            of: full.bytes, ProcessedPicture(full: full, small: small, blurhash: nil, isAnimated: false))
        try await eventually("both are being stored") { blobs.waitingCount == 2 }
        blobs.answer()
        #expect(try await files.blobs == [BlobID(of: [1]), BlobID(of: [2])])
    }

    @Test("If the store is out of order, the error says so, and does not suggest an immediate retry")
    func outOfOrder() async throws {
        let blobs = SlowBlobs(failure: BlobFailure(.outOfOrder, "s3.example answers 403"))
        blobs.answer()
        try await TestMicroblog.use {
            $0.blobs = blobs
        } _: { test in
            let bob = try await test.signIn("bob")
            do {
                _ = try await test.microblog.pictures.upload(Self.gif, description: "", as: bob)
                Issue.record("nothing can be stored")
            } catch let problem as BlogError {
                #expect(problem.kind == .outOfOrder)
                #expect(problem.description == "Pictures cannot be stored now. Everything else works.")
            }
        }
    }
}
