@testable import ObjectStorage
import Blobs
import Foundation
import OutgoingHTTP
import Synchronization
import TestReceiver
import Testing

/// A store with a blob that cannot be read, as on a bad disk.
private struct BlobsWithUnreadable: BlobStore {
    struct Unreadable: OpenBlob {
        let byteCount = 1

        func read(at offset: Int, upTo count: Int) async throws(BlobFailure) -> [UInt8] {
            throw BlobFailure(.damaged, "the disk gives nothing")
        }
    }

    static let unreadable = BlobID(of: [9])
    private let others = BlobsInMemory()

    var room: UInt64? { nil }
    func isOpen() async -> Bool { true }
    func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID { try await others.add(content) }
    func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? {
        if id == Self.unreadable { return Unreadable() }
        return try await others.open(id)
    }
    func refer(_ change: BlobReferences) {}
}

/// The references of a server that may lag.
private struct Unconfirmed: ReferredBlobs {
    let known: BlobSet
    var isCurrent: Bool { true }
    var isConfirmed: Bool { false }
    func contains(_ id: BlobID) -> Bool { known.contains(id) }
    func blobs(inFolder folder: UInt8) -> [BlobID] { known.blobs(inFolder: folder) }
    func summary(ofFolder folder: UInt8) -> BlobSummary { known.summary(ofFolder: folder) }
}

@Suite("Pictures in an object store")
struct ObjectStorageTests {
    private static let now = Int(Date().timeIntervalSince1970)
    private static let later = now + 3 * 3_600

    private func storage(
        _ bucket: Bucket, instead former: any BlobStore = BlobsInMemory()
    ) -> ObjectStorage {
        ObjectStorage(
            BucketClient(
                bucket, pauses: [.milliseconds(1), .milliseconds(1)],
                timeouts: .init(silence: .seconds(60), repeating: .seconds(60), perTry: .seconds(60))), of: "c1",
            instead: former,
            directory: NSTemporaryDirectory()
        )
    }

    @Test("Requests are signed as in Amazon's example")
    func signature() throws {
        let url = try #require(OutgoingURL("https://examplebucket.s3.amazonaws.com/?max-keys=2&prefix=J"))
        let bucket = Bucket(url, keyID: "AKIAIOSFODNN7EXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY")
        let signed = RequestSignature(bucket, now: 1_369_353_600).signed(
            OutgoingRequest("GET", url), hash: BlobID(of: []).bytes)
        let expected = "Signature=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"
        #expect(signed.headers.last?.value.hasSuffix(expected) == true, "\(signed.headers)")
    }

    @Test("share the bucket with other files, which cleanup does not delete")
    func namedFiles() async throws {
        let store = try await ObjectStore.start()
        let files = BucketFiles(store.bucket)
        try await files.put("starling-1.0000", [1, 2, 3])
        try await files.put("starling-1.index", [4])
        try await files.put("picture-1", [])
        #expect(try await files.list("starling-1.").keys.sorted() == ["starling-1.0000", "starling-1.index"])
        try await files.put("pictures/ab/abcd", [1, 2, 3])
        #expect(try await files.list("pictures/").keys.sorted() == ["pictures/ab/abcd"])
        #expect(try await files.get("pictures/ab/abcd") == [1, 2, 3])
        #expect(try await files.list("pictures").isEmpty)
        // A blob store that knows of no blobs deletes those that it finds.
        let blobs = storage(store.bucket)
        blobs.refer(.all(BlobSet()))
        let idle = try await blobs.tidy(idleBefore: [], now: Self.later)
        _ = try await blobs.tidy(idleBefore: idle, now: Self.later)
        #expect(try await files.get("starling-1.0000") == [1, 2, 3])
        try await files.delete("starling-1.index")
        #expect(try await files.get("starling-1.index") == nil)
    }

    @Test("are readable at every server, including those stored before the bucket was used")
    func keeping() async throws {
        let store = try await ObjectStore.start()
        let former = BlobsInMemory()
        let old = try await former.add(Array("from before".utf8))
        let (first, second) = (storage(store.bucket), storage(store.bucket, instead: former))
        let content = (0..<300_000).map { UInt8(truncatingIfNeeded: $0) }
        let id = try await first.add(content)
        let found = try #require(try await second.open(id))
        #expect(found.byteCount == content.count)
        #expect(try await found.read(at: 299_999, upTo: 10) == [content[299_999]])
        #expect(try await found.bytes() == content)
        #expect(try await second.open(old)?.bytes() == Array("from before".utf8))
        #expect(try await first.open(old) == nil)

        // Blobs with references move to the bucket.
        second.refer(.all(BlobSet([id, old])))
        _ = try await second.tidy(idleBefore: [], now: Self.now)
        #expect(try await first.open(old)?.bytes() == Array("from before".utf8))
    }

    @Test(
        "that have not moved yet are shown while the store fails, and an unreadable one does not stop the move"
    )
    func trouble() async throws {
        let store = try await ObjectStore.start()
        var wrongKey = store.bucket
        wrongKey.secret = "another"
        let former = BlobsWithUnreadable()
        let old = try await former.add([1])
        #expect(try await storage(wrongKey, instead: former).open(old)?.bytes() == [1])
        await #expect(throws: BlobFailure.self) { try await storage(wrongKey, instead: former).open(BlobID(of: [2])) }

        let second = storage(store.bucket, instead: former)
        second.refer(.all(BlobSet([old, BlobsWithUnreadable.unreadable])))
        _ = try await second.tidy(idleBefore: [], now: Self.now)
        #expect(try await BucketClient(store.bucket).list().map(\.name) == [old.description])
    }

    @Test("are deleted only after some time without references, and only by a server that is up to date")
    func deleting() async throws {
        let store = try await ObjectStore.start()
        let client = BucketClient(store.bucket)
        let (storage, cutOff) = (storage(store.bucket), storage(store.bucket))
        let ids = [try await storage.add([1]), try await storage.add([2])]
        // The storage does not know the references yet.
        #expect(try await storage.tidy(idleBefore: Set(ids), now: Self.later).isEmpty)
        storage.refer(.all(BlobSet([ids[0]])))
        cutOff.refer(.all(Unconfirmed(known: BlobSet([ids[0]]))))
        #expect(try await storage.tidy(idleBefore: Set(ids), now: Self.now).isEmpty)
        let idle = try await storage.tidy(idleBefore: [], now: Self.later)
        #expect(idle == [ids[1]])
        #expect(try await cutOff.tidy(idleBefore: idle, now: Self.later) == idle)
        #expect(Set(try await client.list().map(\.name)) == Set(ids.map(\.description)))
        #expect(try await storage.tidy(idleBefore: idle, now: Self.later).isEmpty)
        #expect(try await client.list().map(\.name) == [ids[0].description])
    }

    @Test("a large bucket is tidied in parts, with the same result", arguments: [1, 2, 100])
    func parts(blobsPerPart: Int) async throws {
        let store = try await ObjectStore.start()
        let former = BlobsInMemory()
        let storage = storage(store.bucket, instead: former)
        var needed: [BlobID] = []
        for number in UInt8(1)...20 {
            needed.append(try await number <= 10 ? former.add([number]) : storage.add([number]))
        }
        let unused = try await storage.add([0])
        storage.refer(.all(BlobSet(needed)))
        let idle = try await storage.tidy(idleBefore: [], now: Self.later, blobsPerPart: blobsPerPart)
        #expect(idle == [unused])
        #expect(try await storage.tidy(idleBefore: idle, now: Self.later, blobsPerPart: blobsPerPart).isEmpty)
        #expect(try await BucketClient(store.bucket).list().compactMap { BlobID($0.name) }.sorted() == needed.sorted())
    }

    @Test("a refusal says what to do")
    func refusals() async throws {
        let store = try await ObjectStore.start()
        var (wrongKey, wrongPlace) = (store.bucket, store.bucket)
        wrongKey.secret = "another"
        wrongPlace.url = wrongPlace.url.with(target: "/photos")
        for (bucket, words) in [(wrongKey, "correct object-store-key"), (wrongPlace, "no bucket at http://127.0.0.1")] {
            do {
                try await BucketClient(bucket, pauses: []).put(BlobID(of: [1]), [1])
                Issue.record("this was not refused")
            } catch {
                #expect(error.kind == .unavailable && error.description.contains(words), "\(error)")
            }
        }
    }

    @Test("A picture that has not moved yet is read without the store, and errors do not reveal the store's host")
    func silence() async throws {
        let receiver = try await Receiver.start { _, _ in .init(200, after: .seconds(30)) }
        let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures"))
        let former = BlobsInMemory()
        let old = try await former.add([1])
        let storage = storage(Bucket(url, keyID: "a", secret: "b"), instead: former)
        #expect(try await storage.open(old)?.bytes() == [1])
        #expect(receiver.requests.isEmpty)

        let refusing = try await Receiver.start { _, _ in .init(403) }
        let other = try #require(OutgoingURL("http://127.0.0.1:\(refusing.port)/pictures"))
        do {
            _ = try await self.storage(Bucket(other, keyID: "a", secret: "b")).add([1])
            Issue.record("this was not refused")
        } catch {
            #expect(error.kind == .outOfOrder && !error.description.contains("127"), "\(error)")
        }
    }

    @Test("a service that is busy is asked again, a few times")
    func retries() async throws {
        for (failures, isKept) in [(2, true), (3, false)] {
            let receiver = try await Receiver.start { _, number in .init(number < failures ? 503 : 200) }
            let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures"))
            let id = try? await storage(Bucket(url, keyID: "a", secret: "b")).add([1])
            #expect((id != nil) == isKept && receiver.requests.count == 3)
        }
    }

    @Test("Other objects in the bucket are ignored, and do not end the listing early")
    func otherFiles() async throws {
        let (own, other) = (BlobID(of: [1]), BlobID(of: [2]))
        let receiver = try await Receiver.start { _, number in
            let keys = number == 0 ? ["p/\(own)", "p/copy/\(other)", "p/x/a&amp;b"] : []
            let items = keys.map {
                "<Contents><Key>\($0)</Key><LastModified>2026-12-21T04:00:00.000Z</LastModified></Contents>"
            }
            return .init(200, body: Self.list("<IsTruncated>\(number == 0)</IsTruncated>\(items.joined())"))
        }
        let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures/p"))
        let client = BucketClient(Bucket(url, keyID: "a", secret: "b"), pauses: [])
        #expect(try await client.list() == [.init(name: own.description, written: "2026-12-21T04:00:00")])
        #expect(
            receiver.requests.map(\.target) == [
                "/pictures?list-type=2&prefix=p%2F", "/pictures?list-type=2&prefix=p%2F&start-after=p%2Fx%2Fa%26b",
            ])
    }

    private static func list(_ content: String) -> [UInt8] {
        Array("<ListBucketResult xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">\(content)</ListBucketResult>".utf8)
    }

    private static func list(_ id: BlobID, written: String) -> [UInt8] {
        list("<Contents><Key>\(id)</Key><LastModified>\(written).000Z</LastModified></Contents>")
    }

    @Test("a folder is listed, too, where the bucket is in the name of the host")
    func folderOfHost() async throws {
        let id = BlobID(of: [1])
        let receiver = try await Receiver.start { request, _ in
            guard request.target.hasPrefix("/?") else {
                return .init(404, body: Array("<Error><Code>NoSuchKey</Code></Error>".utf8))
            }
            let item =
                "<Contents><Key>folder/\(id)</Key><LastModified>2026-12-21T04:00:00.000Z</LastModified></Contents>"
            return .init(200, body: Self.list(item))
        }
        let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/folder"))
        let client = BucketClient(Bucket(url, keyID: "a", secret: "b"), pauses: [])
        #expect(try await client.list() == [.init(name: id.description, written: "2026-12-21T04:00:00")])
        #expect(receiver.requests.last?.target == "/?list-type=2&prefix=folder%2F")
    }

    @Test("A picture that is added again after the listing is not deleted")
    func addedAgain() async throws {
        for (writtenNow, isDeleted) in [("2026-12-21T04:00:00", true), ("2026-12-21T07:59:00", false)] {
            let id = BlobID(of: [1])
            let receiver = try await Receiver.start { request, number in
                guard request.method == "GET" else { return .init(200) }
                return .init(200, body: Self.list(id, written: number == 0 ? "2026-12-21T04:00:00" : writtenNow))
            }
            let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures"))
            let storage = storage(Bucket(url, keyID: "a", secret: "b"))
            storage.refer(.all(BlobSet()))
            // 8:00 of that day.
            _ = try await storage.tidy(idleBefore: [id], now: 1_797_840_000)
            #expect(receiver.requests.contains { $0.method == "DELETE" } == isDeleted)
        }
    }

    @Test("Concurrent requests for a picture share one download")
    func sharedDownload() async throws {
        let receiver = try await Receiver.start { _, _ in .init(200, body: [1], after: .milliseconds(300)) }
        let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures"))
        let storage = storage(Bucket(url, keyID: "a", secret: "b"))
        let contents = await withTaskGroup { group in
            for _ in 0..<20 { group.addTask { try? await storage.open(BlobID(of: [1]))?.bytes() } }
            return await group.reduce(into: []) { $0.append($1) }
        }
        #expect(contents == Array(repeating: [1], count: 20))
        #expect(receiver.requests.count == 1)
    }

    @Test("The cache is emptied when the disk is nearly full, and pictures are still served")
    func fullDisk() async throws {
        let freeBytes = Mutex<UInt64>(1 << 30)
        let recent = RecentBlobs(in: NSTemporaryDirectory(), limits: .init()) { freeBytes.withLock { $0 } }
        let ids = [BlobID(of: [1]), BlobID(of: [2])]
        _ = recent.keep(ids[0], [1])
        #expect(recent[ids[0]] != nil)
        freeBytes.withLock { $0 = 1 << 20 }
        #expect(try await recent.keep(ids[1], [2]).bytes() == [2])
        #expect(recent[ids[0]] == nil && recent[ids[1]] == nil)
    }

    @Test("An object whose bytes do not match its hash is refused")
    func damage() async throws {
        let receiver = try await Receiver.start { _, _ in .init(200, body: [2]) }
        let url = try #require(OutgoingURL("http://127.0.0.1:\(receiver.port)/pictures"))
        await #expect(throws: BlobFailure.self) {
            try await storage(Bucket(url, keyID: "a", secret: "b")).open(BlobID(of: [1]))
        }
    }
}
