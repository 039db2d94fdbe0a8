import Blobs
import Foundation
import OutgoingHTTP
import Synchronization
import TestReceiver
import Testing

@testable import ObjectStorage

/// Servers whose disks have no blobs, and that read one another's copies.
private final class LinkedServers: BlobStore {
    private let copies = Mutex<[BlobCopies]>([])

    let room: UInt64? = nil
    func isOpen() async -> Bool { true }
    func refer(_ change: BlobReferences) {}
    func lend(_ copies: @escaping BlobCopies) { self.copies.withLock { $0.append(copies) } }

    func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID {
        throw BlobFailure(.unavailable, "these servers store blobs only in the bucket")
    }

    func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? {
        let found = copies.withLock { copies in copies.lazy.compactMap { $0(id, 0, 1 << 20) }.first }
        return found.map { BytesInMemory($0.bytes) }
    }
}

@Suite("An object store that is slow, damaged, shared or badly configured")
struct BrokenObjectStoreTests {
    /// Hours after all objects in `TestBucket` were written.
    private static let later = 1_797_840_000
    private let lines = LogLines()

    /// Collects the messages for operators.
    private final class LogLines: Sendable {
        private let lines = Mutex<[String]>([])
        var all: [String] { lines.withLock { $0 } }
        func add(_ line: String) { lines.withLock { $0.append(line) } }
    }

    /// - Parameter servers: the other servers of the cluster.
    private func storage(
        _ store: TestBucket, of cluster: String = "c1", with servers: any BlobStore = LinkedServers()
    ) -> ObjectStorage {
        let client = BucketClient(
            store.bucket, pauses: [.milliseconds(1)],
            timeouts: .init(silence: .milliseconds(400), repeating: .milliseconds(400), perTry: .seconds(60)))
        let storage = ObjectStorage(client, of: cluster, instead: servers, directory: NSTemporaryDirectory())
        storage.log.withLock { [lines] in $0 = lines.add }
        return storage
    }

    // MARK: - Silence

    @Test("While the store is silent, the first upload fails in time, and the next ones at once")
    func silentUploads() async throws {
        let store = try await TestBucket.start()
        let storage = storage(store)
        store.fail(with: TestBucket.silence)
        for content: [UInt8] in [[1], [2], [3]] {
            do {
                _ = try await storage.add(content)
                Issue.record("nothing can be stored")
            } catch {
                #expect(error.kind == .outOfOrder)
            }
        }
        #expect(store.requestCount == 1)
        #expect(storage.condition.problem?.contains("Check the address in object-store") == true)
        #expect(lines.all.count == 1, "\(lines.all)")
    }

    @Test("A picture that another server has at hand appears although the store is silent")
    func silentDownload() async throws {
        let (store, servers) = (try await TestBucket.start(), LinkedServers())
        let (first, second) = (storage(store, with: servers), storage(store, with: servers))
        let id = try await first.add([1, 2, 3])
        store.fail(with: TestBucket.silence)
        #expect(try await second.open(id)?.bytes() == [1, 2, 3])
        #expect(store.requestCount == 1, "nobody had to ask the store")
    }

    @Test("After a failure, one request in some seconds tries whether the service is back")
    func breaker() throws {
        let (breaker, problem, now) = (CircuitBreaker(), BlobFailure(.unavailable, "silent"), ContinuousClock.now)
        try breaker.enter(at: now)
        breaker.failed(problem, at: now)
        #expect(throws: problem) { try breaker.enter(at: now + .seconds(1)) }
        let next = now + CircuitBreaker.pause
        try breaker.enter(at: next)
        #expect(throws: problem) { try breaker.enter(at: next + .seconds(1)) }
        breaker.succeeded()
        try breaker.enter(at: next + .seconds(1))
    }

    @Test("A bucket that takes no more pictures still shows those that it has")
    func fullBucket() async throws {
        let store = try await TestBucket.start()
        let id = try await self.storage(store).add([1])
        store.fail(with: .init(507))
        let storage = storage(store)
        await #expect(throws: BlobFailure.self) { _ = try await storage.add([2]) }
        store.fail(with: nil)
        #expect(try await storage.open(id)?.bytes() == [1])
    }

    @Test("An upload fails if something else answers it with a web page and the status 200")
    func page() async throws {
        let store = try await TestBucket.start()
        let storage = storage(store)
        store.fail(with: .init(200, body: Array("<!DOCTYPE html>\n<title>Back soon</title>".utf8)))
        await #expect(throws: BlobFailure.self) { _ = try await storage.add([1]) }
        #expect(storage.condition.problem?.contains("answers with a web page") == true)
    }

    // MARK: - Damage

    /// The kinds of damage to an object: it is truncated, changed or deleted.
    private static let damages: [@Sendable (TestBucket.Object) -> TestBucket.Object?] = [
        { TestBucket.Object(content: $0.content.dropLast(), version: $0.version) },
        { TestBucket.Object(content: $0.content.reversed(), version: $0.version + 1) },
        { _ in nil },
    ]

    @Test("A damaged or deleted object is replaced by any server that has a copy", arguments: 0..<3)
    func repair(damage: Int) async throws {
        let (store, servers) = (try await TestBucket.start(), LinkedServers())
        let (first, second) = (storage(store, with: servers), storage(store, with: servers))
        let id = try await first.add([1, 2, 3])
        let name = id.description
        store[name] = Self.damages[damage](try #require(store[name]))
        for storage in [first, second] { storage.refer(.all(BlobSet([id]))) }
        // The second server has no copy, and finds only that an object is missing.
        _ = try await second.tidy(idleBefore: [], now: Self.later)
        _ = try await first.tidy(idleBefore: [], now: Self.later)
        #expect(store[name]?.content == [1, 2, 3])
    }

    @Test("An object that was written again with the same bytes stays as it is")
    func writtenAgain() async throws {
        let store = try await TestBucket.start()
        let storage = storage(store)
        let id = try await storage.add([1, 2, 3])
        storage.refer(.all(BlobSet([id])))
        store[id.description]?.version = 7
        for _ in 1...2 { _ = try await storage.tidy(idleBefore: [], now: Self.later) }
        #expect(store[id.description]?.version == 7 && lines.all.isEmpty)
    }

    @Test("A reader of a damaged object gets the copy of a server that answers later, and the object is replaced")
    func repairForReader() async throws {
        let store = try await TestBucket.start()
        let id = BlobID(of: [1, 2, 3])
        store[id.description] = .init(content: [1], version: 1)
        let storage = storage(store, with: SlowServer(content: [1, 2, 3], lines: lines))
        storage.refer(.all(BlobSet([id])))
        #expect(try await storage.open(id)?.bytes() == [1, 2, 3])
        for _ in 0..<10_000 where store[id.description]?.content != [1, 2, 3] {
            try await Task.sleep(for: .milliseconds(2))
        }
        #expect(store[id.description]?.content == [1, 2, 3])
    }

    /// A server that finds a blob only after the damage in the bucket was reported.
    private struct SlowServer: BlobStore {
        let content: [UInt8]
        let lines: LogLines

        var room: UInt64? { nil }
        func isOpen() async -> Bool { true }
        func refer(_ change: BlobReferences) {}
        func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID { BlobID(of: content) }
        func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? {
            for _ in 0..<10_000 where lines.all.isEmpty { try? await Task.sleep(for: .milliseconds(2)) }
            return BytesInMemory(content)
        }
    }

    // MARK: - Two clusters

    @Test("Two clusters in one folder delete nothing until the mark of one is gone")
    func shared() async throws {
        let store = try await TestBucket.start()
        let (real, trial) = (storage(store, of: "c1"), storage(store, of: "c2"))
        let (old, unused) = (try await real.add([1]), try await real.add([2]))
        real.refer(.all(BlobSet([old])))
        // The trial cluster was restored from a backup, and has no picture yet.
        trial.refer(.all(BlobSet()))
        for storage in [real, trial] { await storage.check() }
        await real.check()
        #expect(real.condition.otherMarks == ["starling-cluster-c2"])
        #expect(trial.condition.otherMarks == ["starling-cluster-c1"])
        #expect(lines.all.count == 2 && lines.all.allSatisfy { $0.contains("delete its mark in the bucket") })
        for storage in [trial, real] {
            var idle: Set<BlobID> = []
            for _ in 1...3 { idle = try await storage.tidy(idleBefore: idle, now: Self.later) }
        }
        #expect(store[old.description] != nil && store[unused.description] != nil)

        store["starling-cluster-c2"] = nil
        var idle: Set<BlobID> = []
        for _ in 1...2 { idle = try await real.tidy(idleBefore: idle, now: Self.later) }
        #expect(real.condition == ObjectStorage.Condition())
        #expect(store[old.description] != nil && store[unused.description] == nil)
    }

    @Test("A cluster that begins to use the folder while blobs move keeps what it needs")
    func sharedMeanwhile() async throws {
        let store = try await TestBucket.start()
        let storage = storage(store, with: RestoredMeanwhile(store: store))
        let unused = try await storage.add([1])
        storage.refer(.all(BlobSet([BlobID(of: [2])])))
        #expect(try await storage.tidy(idleBefore: [unused], now: Self.later).isEmpty)
        #expect(store[unused.description] != nil)
        #expect(storage.condition.otherMarks == ["starling-cluster-c2"])
    }

    /// Servers that look for a blob while another cluster is restored from a backup.
    private struct RestoredMeanwhile: BlobStore {
        let store: TestBucket

        var room: UInt64? { nil }
        func isOpen() async -> Bool { true }
        func refer(_ change: BlobReferences) {}
        func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID { BlobID(of: content) }
        func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? {
            store["starling-cluster-c2"] = .init(content: [], version: 1)
            return nil
        }
    }

    // MARK: - Settings

    @Test("A server that stops reports no problem with the store")
    func stopping() async throws {
        let store = try await TestBucket.start()
        let storage = storage(store)
        let work = Task {
            // Wait until the task is cancelled.
            try? await Task.sleep(for: .seconds(3_600))
            await storage.check()
            _ = try? await storage.add([1])
        }
        work.cancel()
        await work.value
        #expect(lines.all.isEmpty && storage.condition.problem == nil, "\(lines.all)")
    }

    @Test("A bucket that strangers can read is a problem, and gets no picture until it is private")
    func publicBucket() async throws {
        let store = try await TestBucket.start()
        let storage = storage(store)
        store.open("/pictures/")
        await storage.check()
        #expect(storage.condition.problem?.contains("Strangers can read") == true)
        await #expect(throws: BlobFailure.self) { try await storage.add([1]) }
        #expect(store[BlobID(of: [1]).description] == nil)
        store.open(nil)
        await storage.check()
        #expect(try await store[storage.add([1]).description] != nil && storage.condition.problem == nil)
    }

    @Test("A problem is reported once when it is found, and once when it is solved")
    func reports() async throws {
        let store = try await TestBucket.start()
        let storage = storage(store)
        store.fail(with: .init(403, body: Self.error("InvalidAccessKeyId")))
        for _ in 1...3 { await storage.check() }
        #expect(storage.condition.problem?.contains("correct object-store-key") == true)
        store.fail(with: nil)
        for _ in 1...3 { await storage.check() }
        #expect(storage.condition.problem == nil)
        #expect(lines.all.count == 2 && lines.all.last == "pictures: the object store works again", "\(lines.all)")
    }

    private static func error(_ code: String, _ message: String = "", more: String = "") -> [UInt8] {
        Array("<Error><Code>\(code)</Code><Message>\(message)</Message>\(more)</Error>".utf8)
    }

    @Test("The log says which setting to correct, whatever the service is")
    func advice() async throws {
        let malformed = "AuthorizationHeaderMalformed"
        let (date, headers) = (
            "Mon, 21 Dec 2026 09:00:00 GMT", [(name: "Date", value: "Mon, 21 Dec 2026 08:01:00 GMT")]
        )
        let cases: [(Receiver.Reply, String)] = [
            (.init(400, headers: [("x-amz-bucket-region", "eu-1")]), "set object-store-region to eu-1"),
            (.init(400, body: Self.error(malformed, more: "<Region>garage</Region>")), "object-store-region to garage"),
            (.init(400, body: Self.error(malformed, "the region is wrong; expecting 'eu-2'.")), "region to eu-2"),
            (
                .init(301, body: Self.error("PermanentRedirect", more: "<Endpoint>s3.eu-1.example</Endpoint>")),
                "the bucket is at s3.eu-1.example: correct the address in object-store"
            ),
            (.init(403, headers: [("Date", date)], body: Self.error("AccessDenied")), "differ by more than 15 minutes"),
            (.init(403, headers: headers, body: Self.error("AccessDenied")), "let it read, write, list and delete"),
            (.init(403, body: Self.error("AccessDenied", "Forbidden: No such key: GK1")), "key's ID: correct"),
            (.init(403, body: Self.error("AccessDenied", "Forbidden: Invalid signature")), "secret is wrong"),
            (.init(403, body: Self.error("SignatureDoesNotMatch")), "secret is wrong: correct object-store-key"),
            (.init(404, body: Self.error("NoSuchBucket")), "there is no bucket at http://127.0.0.1"),
            (.init(400, body: Array("Client sent an HTTP request to an HTTPS server.".utf8)), "HTTPS server"),
        ]
        for (reply, words) in cases {
            let store = try await TestBucket.start()
            store.fail(with: reply)
            // 8:00 of that day.
            let client = BucketClient(store.bucket, pauses: []) { 1_797_840_000 }
            do {
                _ = try await client.get("a")
                Issue.record("this was not refused")
            } catch {
                #expect(error.description.contains(words), "\(error)")
            }
        }
    }
}
