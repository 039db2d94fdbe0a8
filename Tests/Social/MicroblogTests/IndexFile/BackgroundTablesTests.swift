import Blobs
@testable import BlogIndexing
import BlogStore
import Federation
@testable import IndexFixtures
import InputFiles
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import StarlingThreads
import TupleSpace

@Suite("The tables of background tasks in the index file")
struct BackgroundTablesTests {
    private static let limits = RetentionPlan.Limits(quota: .max, count: .max, bytes: .max)

    private func plan(_ process: IndexProcess, at now: WallTime) async throws -> RetentionPlan {
        try await process.blog.database.catchUp(.local)
        // The sweep blocks until a task has saved the index.
        return try await blocking { [index = process.blog.index] in
            try RetentionSweep(IndexedRemotePosts(index: index), Self.limits, swept: 0, now: now).plan()
        }
    }

    @Test("a restarted server continues its ledger of remote posts, and decides as before")
    func ledger() async throws {
        try await FederatedMicroblog.use(level: FeatureLevels.highest) { site in
            let message = try FederatedMicroblog.note("4711", to: ["\(FederatedMicroblog.address)/users/bob"])
            _ = try await site.deliver(message)
            let other = try FederatedMicroblog.note("x", id: "https://b.example/p/other")
            _ = try await site.inbox.store([FetchedNote(other, by: FederatedMicroblog.person("carl"))])
            let late = site.blog.clock.now + .milliseconds(2 * FederationLimits.postMilliseconds)
            var process = try await IndexProcess(site.test.store).start()
            let before = try await plan(process, at: late)
            #expect(before.totals.count == 1 && before.doomed.count == 1)
            process = try await IndexProcess(site.test.store, after: try await process.crash()).start()
            _ = IndexedRemotePosts(index: process.blog.index)
            #expect(
                !process.hasBuilt && !process.blog.index.write { $0.ledger.update(upTo: 1, from: $0.retentionFacts) })
            #expect(try await plan(process, at: late) == before)

            // A message stays only as long as its reader has an account.
            let account = try #require(site.blog.accounts.account(named: "bob"))
            _ = try await site.blog.database.server.take(account.id, from: BlogSpaces.accounts)
            #expect(try await plan(process, at: late).doomed.count == 2)
            await process.stop()
        }
    }

    @Test("a restarted server knows its blobs, and the posts that changed while it was down")
    func changesMeanwhile() async throws {
        try await TestMicroblog.use(level: FeatureLevels.highest) { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let gif = Array(smallGIF().utf8)
            _ = try await blog.pictures.upload(TemporaryFile(gif, in: "/tmp"), description: "", as: bob)
            let stays = try await blog.posts.post(Draft(message: "stays"), as: bob)
            let gone = try await blog.posts.post(Draft(message: "goes"), as: bob)
            var process = try await IndexProcess(test.store).start()
            let mark = process.blog.index.write { $0.searchBacklog.resume() }
            let remains = try await process.crash()
            _ = try await blog.posts.delete(gone, as: bob)
            process = try await IndexProcess(test.store, after: remains).start()
            let (index, blob) = (process.blog.index, BlobID(of: gif))
            #expect(!process.hasBuilt && index.referredBlobs == [blob])
            #expect(IndexedBlobs(index: index).summary(ofFolder: blob.folder) == BlobSummary(of: [blob]))
            #expect(index.write { $0.searchBacklog.mark == mark && $0.searchBacklog.take(9) == [gone] })
            #expect(index.read { $0.localPosts.newest(9).sorted() } == [stays])
            await process.stop()
            #expect(!IndexedBlobs(index: index).isUnused(BlobID(of: [1])), "an index that has stopped proves nothing")
        }
    }

    @Test("a folder with many blobs is read completely")
    func largeFolder() {
        let blobs = (0..<2_001).compactMap { BlobID(bytes: [7] + BlobID(of: Array("\($0)".utf8)).bytes.dropFirst()) }
        let index = BlogIndex()
        index.write { state in
            for (id, blob) in zip(TupleID(1)..., blobs + [BlobID.range(ofFolder: 8).lowerBound]) {
                let files = PictureRecord.Files(full: blob, byteCount: 1)
                state.media.set(id, .init(owner: "bob", type: "", description: "", width: 1, height: 1, files: files))
            }
        }
        #expect(IndexedBlobs(index: index).blobs(inFolder: 7) == blobs.sorted())
    }
}
