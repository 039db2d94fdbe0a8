import Blobs
import Glibc
import Synchronization

/// Stores blobs in a bucket that all servers of the cluster use, instead of on each server's disk.
///
/// Older blobs are read from the servers' disks, and moved into the bucket gradually. Each server also keeps copies of recently used blobs, which the
/// others can read. So the bucket is asked only for blobs that no server has at hand.
public final class ObjectStorage: BlobStore {
    /// The state of the object store, for operators.
    public struct Condition: Equatable, Sendable {
        /// Why it cannot be used; nil if all is well.
        public var problem: String?
        /// The marks of other clusters that use the same folder. As long as there are any, nothing is deleted.
        public var otherMarks: [String] = []
    }

    private typealias Download = Task<Result<(any OpenBlob)?, BlobFailure>, Never>

    /// How long the other servers may search before the bucket is asked as well.
    private static let headStart = Duration.milliseconds(200)
    private static let reportedAtMost = 1_000

    let bucket: BucketClient
    let former: any BlobStore
    let recent: RecentBlobs
    let mark: ClusterMark
    /// Some pictures and documents are private.
    let privacy: BucketPrivacy
    private let adding = AddingLimit()
    /// Downloads in progress. All who want the same blob share one.
    private let downloads = Mutex<[BlobID: Download]>([:])
    /// The damaged objects that operators know of.
    private let reported = Mutex<Set<BlobID>>([])
    let references = Mutex<(any ReferredBlobs)?>(nil)
    /// The blobs that are still in the former store, as far as known; nil until the bucket was listed.
    let unmoved = Mutex<Set<BlobID>?>(nil)
    let state = Mutex(Condition())
    let log = Mutex<@Sendable (String) -> Void> { _ in }

    /// - Parameters:
    ///   - cluster: the cluster's id.
    ///   - former: the store of older blobs. It also knows whether all servers support blobs, and gets blobs from the other servers.
    ///   - directory: a folder for recently used blobs, on a disk with some room.
    ///   - now: seconds since 1970. The service refuses requests of a machine whose clock is wrong.
    public convenience init(
        _ bucket: Bucket, of cluster: String, instead former: any BlobStore, directory: String,
        now: @escaping @Sendable () -> Int = { time(nil) }
    ) {
        self.init(
            BucketClient(bucket, now: now), of: cluster, instead: former, directory: directory)
    }

    init(
        _ bucket: BucketClient, of cluster: String, instead former: any BlobStore, directory: String
    ) {
        self.bucket = bucket
        self.former = former
        recent = RecentBlobs(in: directory)
        mark = ClusterMark(of: cluster)
        privacy = BucketPrivacy(bucket, probes: [mark.name], content: mark.content)
        former.lend { [recent] id, offset, count in recent.piece(of: id, at: offset, upTo: count) }
    }

    public var condition: Condition { state.withLock { $0 } }

    public func isOpen() async -> Bool { await former.isOpen() }

    /// A bucket is never full, but costs money. So nobody may store more than this.
    public var room: UInt64? { 100 << 30 }

    public func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID {
        try await adding.run(content.count) { () async throws(BlobFailure) in
            let id = BlobID(of: content)
            do throws(BlobFailure) {
                if privacy.wasPublic { throw privacy.refusal }
                // Write the blob even if it is there, because only recently written ones are safe from being deleted.
                let version = try await bucket.put(id, content)
                _ = recent.keep(id, content, version: version)
            } catch {
                throw outOfOrder(error)
            }
            return id
        }
    }

    public func refer(_ change: BlobReferences) {
        if case .all(let all) = change { references.withLock { $0 = all } }
    }

    // MARK: - Reading

    public func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? {
        if let known = recent[id] { return known }
        let download = downloads.withLock { downloads in
            if let begun = downloads[id] { return begun }
            let new = Download {
                defer { self.downloads.withLock { $0[id] = nil } }
                do throws(BlobFailure) { return .success(try await self.download(id)) } catch { return .failure(error) }
            }
            downloads[id] = new
            return new
        }
        return try await download.value.get()
    }

    private enum Answer: Sendable {
        /// The blob from this server's disk or from another server; nil if none has it.
        case servers((any OpenBlob)?)
        case bucket(Result<BucketClient.Object?, BlobFailure>)
    }

    /// Asks the servers and, if they do not have the blob at once, the bucket as well. So nobody waits for one while the other has the blob.
    private func download(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? {
        // Another download may have ended a moment ago.
        if let known = recent[id] { return known }
        let (answers, answer) = AsyncStream<Answer>.makeStream()
        // Cancelling this task ends the head start early.
        let headStart = Task { _ = try? await Task.sleep(for: Self.headStart) }
        Task { [former] in
            let file = try? await former.open(id)
            answer.yield(.servers(file))
            if file == nil { headStart.cancel() }
        }
        let asking = Task { [bucket] in
            await headStart.value
            guard !Task.isCancelled else { return }
            do throws(BlobFailure) {
                answer.yield(.bucket(.success(try await bucket.get(id.description))))
            } catch {
                answer.yield(.bucket(.failure(error)))
            }
        }
        defer { asking.cancel() }

        var serversHaveNone = false
        var inBucket: Result<BucketClient.Object?, BlobFailure>?
        for await next in answers {
            switch next {
            case .servers(let file?):
                if case .success = inBucket { putBack(id, file) }
                return await keep(id, file)
            case .servers(nil): serversHaveNone = true
            case .bucket(.success(let object?)) where BlobID(of: object.content) == id:
                return recent.keep(id, object.content, version: object.version)
            case .bucket(let result):
                if case .success(.some) = result { report(damaged: id) }
                inBucket = result
            }
            if serversHaveNone, inBucket != nil { break }
        }
        switch inBucket {
        case .failure(let problem): throw outOfOrder(problem)
        case .success(.some): throw BlobFailure(.damaged, "This picture is damaged, and no server has a copy.")
        case .success(nil), nil: return nil
        }
    }

    /// Keeps a copy of a blob that came from another server.
    private func keep(_ id: BlobID, _ file: any OpenBlob) async -> any OpenBlob {
        // Before it has moved to the bucket, a blob stays on the servers' disks.
        let hasMoved = unmoved.withLock { $0.map { !$0.contains(id) } ?? false }
        guard hasMoved, let content = try? await file.bytes() else { return file }
        former.release(id)
        return recent.keep(id, content)
    }

    /// Tells operators once about a damaged object, and not whenever somebody looks at it.
    private func report(damaged id: BlobID) {
        let isNew = reported.withLock { reported in
            if reported.count >= Self.reportedAtMost { reported.removeAll() }
            return reported.insert(id).inserted
        }
        if isNew { log.withLock { $0 }("pictures: the object \(id) in the object store is damaged") }
    }

    /// Replaces an object in the bucket that is missing or damaged.
    private func putBack(_ id: BlobID, _ file: any OpenBlob) {
        guard references.withLock({ $0 })?.contains(id) == true else { return }
        Task { _ = try? await repairObject(id, file) }
    }

    // MARK: - Problems

    /// Notes a problem for operators until `check` finds that all is well. Only the first one is logged. Otherwise, each picture on a page would add
    /// a line.
    func report(_ problem: BlobFailure) {
        // A request that was cancelled says nothing about the bucket.
        guard !Task.isCancelled else { return }
        let isNew = state.withLock { state in
            defer { state.problem = state.problem ?? problem.description }
            return state.problem == nil
        }
        if isNew { log.withLock { $0 }("pictures: \(problem)") }
    }

    /// Reports a problem, and returns a simple sentence for people who add and view pictures.
    private func outOfOrder(_ problem: BlobFailure) -> BlobFailure {
        report(problem)
        return BlobFailure(.outOfOrder, "The picture storage is unavailable.")
    }
}
