import Blobs
import BlogIndexing
@testable import BlogMedia
import BlogStore
import Federation
import Foundation
@testable import IndexFixtures
import InputFiles
import Microblog
@testable import MicroblogFixtures
import Pictures
import Repository
import TestPlan
import Testing
import TupleSpace
import Waiting

@Suite("Video and audio", .serialized)
struct VideoTests {
    /// A server with ffmpeg, whose converter runs only when the test says so.
    private func withUpload(_ body: (TestMicroblog, PictureService, SignedInUser, Draft) async throws -> Void)
        async throws
    {
        try await TestMicroblog.use { test in
            let (plain, bob) = (test.microblog.pictures, try await test.signIn("bob"))
            let pictures = PictureService(
                database: plain.database, blobs: plain.blobs, processor: plain.processor,
                videos: VideoProcessor(launcher: nil), uploads: plain.uploads,
                looseImageLifetime: 3_600_000)
            var draft = Draft(message: "rowing")
            draft.details.attachments = [
                try await pictures.upload(SampleVideo.bytes(SampleVideo.clip + " -c:v mpeg4"), description: "", as: bob)
            ]
            try await body(test, pictures, bob, draft)
        }
    }

    private func convert(_ id: TupleID, _ pictures: PictureService) async throws -> PictureRecord? {
        let converter = VideoConverter(pictures: pictures, videos: try #require(pictures.videos))
        let running = Task { await converter.run() }
        defer { running.cancel() }
        return await pictures.processed(id, within: .seconds(90))
    }

    @Test("the original is never served or posted, and a waiting post appears after the conversion")
    func pending() async throws {
        try await withUpload { test, pictures, bob, draft in
            let (posts, id) = (test.microblog.posts, draft.details.attachments[0].id)
            let original = try #require(try await pictures.image(id)?.files?.full)
            for isSmall in [false, true] {
                #expect(try await pictures.picture(id, isSmall: isSmall, key: nil, for: "bob") == nil)
            }
            await expectProblem(.invalid) { _ = try await posts.post(draft, as: bob) }
            let later = try await posts.postWhenProcessed(draft, as: bob)
            await expectProblem(.invalid) { _ = try await posts.publish(scheduled: later.id, as: bob) }
            try await posts.postScheduled(upTo: later.time)
            #expect(try !posts.scheduledPost(later.id, of: bob).isMissed(at: later.time + 600_000))
            _ = try await pictures.describe(id, "a boat", as: bob)

            let record = try #require(try await convert(id, pictures))
            #expect(record.isReady && record.kind == .video && record.description == "a boat")
            #expect(!pictures.index.referredBlobs.contains(original))
            #expect(try await pictures.digest(ofPicture: id) == original.bytes)
            try await eventually("the post is found") {
                try await test.microblog.timelines.search("rowing has:video", limit: 5, for: nil).count == 1
            }
            #expect(try await pictures.picture(id, key: nil, for: nil)?.type == .mp4)
            var both = draft
            both.details.attachments.append(try await pictures.upload(Array(smallGIF().utf8), description: "", as: bob))
            await expectProblem(.invalid) { _ = try await posts.post(both, as: bob) }
            let single = try await posts.post(draft, as: bob)
            await expectProblem(.invalid) { try await posts.edit(single, "rowing", both.details, as: bob) }
        }
    }

    @Test("after three attempts the conversion fails, and its author keeps the post")
    func attempts() async throws {
        try await withUpload { test, pictures, bob, draft in
            let (posts, id) = (test.microblog.posts, draft.details.attachments[0].id)
            let later = try await posts.postWhenProcessed(draft, as: bob)
            try await pictures.changePending(id) { $0.files?.recording?.state = .pending(attempts: 3, mark: 1) }
            #expect(try await convert(id, pictures)?.problem == BlogError(video: .tooMuchWork))
            try await eventually("the post is held") { try posts.scheduledPost(later.id, of: bob).isHeld }
            #expect(try await pictures.picture(id, key: nil, for: "bob") == nil)
            await expectProblem(.invalid) { _ = try await posts.post(draft, as: bob) }
        }
    }

    @Test("a graceful shutdown does not use up a conversion attempt", .timed)
    func restart() async throws {
        // This launcher runs ffprobe, but sleeps instead of running ffmpeg, so the conversion cannot finish.
        let launcher = FileManager.default.temporaryDirectory.appending(path: "launcher-\(UUID())").path
        let script = """
            until [ "$1" = -- ]; do shift; done
            shift
            case $1 in */ffmpeg) : > "$0.started"; exec /bin/sleep 120 ;; esac
            exec "$@"
            """
        try ShellScript.write(script, to: launcher)
        defer { for path in [launcher, launcher + ".started"] { unlink(path) } }
        try await withUpload { _, pictures, _, draft in
            let id = draft.details.attachments[0].id
            let before = try await pictures.image(id)
            let converter = VideoConverter(pictures: pictures, videos: try #require(VideoProcessor(launcher: launcher)))
            let running = Task { await converter.run() }
            defer { running.cancel() }
            try await eventually("the conversion runs") {
                FileManager.default.fileExists(atPath: launcher + ".started")
            }
            #expect(try await pictures.image(id) != before, "the attempt is counted")
            running.cancel()
            await running.value
            #expect(try await pictures.image(id) == before)
        }
    }

    @Test("a small server refuses to convert a large video, and leaves it to the server that accepted it")
    func smallServer() async throws {
        try await withUpload { _, large, bob, draft in
            #expect(VideoProcessor(launcher: nil, budget: MediaBudget(mebibytes: 512)) == nil)
            let videos = try #require(VideoProcessor(launcher: nil, budget: MediaBudget(mebibytes: 1_024)))
            let small = PictureService(
                database: large.database, blobs: large.blobs, processor: large.processor, videos: videos,
                uploads: large.uploads, looseImageLifetime: 3_600_000)
            let bytes = try SampleVideo.bytes("-f lavfi -i color=red:3840x2160:d=1:r=1 -c:v mpeg4")
            await expectProblem(.invalid) { _ = try await small.upload(bytes, description: "", as: bob) }
            let accepted = try await large.upload(bytes, description: "", as: bob)
            #expect(!VideoConverter(pictures: small, videos: videos).canConvert(accepted.id))
            #expect(try await convert(draft.details.attachments[0].id, small)?.type == "video/mp4")
        }
    }

    @Test("an upload that no server can convert any more fails with a reason, but not while a server converts")
    func stranded() async throws {
        try await withUpload { _, pictures, _, draft in
            let id = draft.details.attachments[0].id
            var uploads = StrandedUploads(pictures: pictures)
            func isPending(afterMinutes minutes: Int) async throws -> Bool {
                for _ in 0..<minutes { await uploads.check(try await pictures.database.permit()) }
                return try await pictures.image(id)?.isProcessing == true
            }
            try await eventually("the upload is indexed") { !pictures.index.read { $0.media.conversions.isEmpty } }
            #expect(try await isPending(afterMinutes: VideoLimits.strandedMinutes - 1))
            let claim = Claim(.conversion(video: id), of: pictures.database)
            #expect(try await claim.take(for: .seconds(600)))
            #expect(try await isPending(afterMinutes: VideoLimits.strandedMinutes))
            try await claim.release()
            #expect(try await isPending(afterMinutes: VideoLimits.strandedMinutes - 1))
            #expect(try await !isPending(afterMinutes: 1))
            #expect(try await pictures.image(id)?.files?.recording?.state == .failed(.noServer))
        }
    }

    @Test("a file of several parts is read across their ends, and backups and the index know every part")
    func parts() async throws {
        try await withUpload { _, pictures, _, draft in
            let size = PartedFile.partBytes
            let bytes = [UInt8](repeating: 1, count: size) + [UInt8](repeating: 2, count: size) + [3]
            let parts = try await PartedFile.store(TemporaryFile(bytes, in: "/tmp"), in: pictures.blobs)
            let file = PartedFile(parts, byteCount: bytes.count, in: pictures.blobs)
            #expect(try await file.read(at: size - 1, upTo: 3) == [1, 2, 2])
            #expect(try await file.read(at: 2 * size - 1, upTo: 9) == [2, 3])
            let record = try #require(
                try await pictures.changePending(draft.details.attachments[0].id) { $0.files?.recording?.parts = parts }
            )
            #expect(
                Tuple(record.fields()).blobs.isSuperset(of: parts)
                    && pictures.index.referredBlobs.isSuperset(of: parts))
        }
    }
}
