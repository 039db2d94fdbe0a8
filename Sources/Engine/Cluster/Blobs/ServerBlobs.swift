import Blobs
import Raft
import Replica
import Synchronization
import StarlingThreads
import TupleSpace
import WriteAheadLog

/// The cluster's blobs, for the gateways of one server. They are files beside the logs of this server and of the others.
final class ServerBlobs: BlobStore {
    /// The number of blobs that this server remembers as undamaged.
    private static let rememberedAsSound = 10_000

    private let thread: BlobThread<PosixFileSystem>
    private let directory: BlobDirectory<PosixFileSystem>
    private let reads = BlobReadThread()
    private let meters: Meters
    private let cluster = Mutex((members: BlobMembers(), isCurrent: false))
    private let adding = AddingLimit()
    private let sound = Mutex<Set<BlobID>>([])

    init(
        _ directory: BlobDirectory<PosixFileSystem>, own: NodeID, settings: BlobSettings, inbox: ReplicaInbox,
        meters: Meters,
        onNotice: @escaping @Sendable (String) -> Void
    ) {
        self.directory = directory
        self.meters = meters
        thread = BlobThread(
            directory, own: own, settings: settings, inbox: inbox, meters: meters, onNotice: onNotice)
    }

    func start() throws(ThreadError) {
        try thread.start()
        try reads.start()
    }

    /// Waits until the jobs that have begun are done. Calling it again does nothing.
    func stop() {
        thread.stop()
        reads.stop()
    }

    // MARK: - Calls from the replica thread

    func receive(_ message: [UInt8], from sender: NodeID) { thread.perform(.receive(message, from: sender)) }

    func update(_ members: BlobMembers) {
        cluster.withLock { $0.members = members }
        thread.perform(.members(members))
    }

    /// Notes whether this server follows the log. This is called often, so only changes are passed on.
    func update(isCurrent: Bool) {
        let isNew = cluster.withLock { known in
            defer { known.isCurrent = isCurrent }
            return known.isCurrent != isCurrent
        }
        if isNew { thread.perform(.isCurrent(isCurrent)) }
    }

    // MARK: - BlobStore

    func isOpen() async -> Bool { cluster.withLock { $0.members.isOpen } }

    func add(_ content: [UInt8]) async throws(BlobFailure) -> BlobID {
        guard content.count <= BlobMessage.maximumBytes else {
            throw BlobFailure(.unavailable, "A file has at most \(BlobMessage.maximumBytes >> 20) MiB.")
        }
        return try await adding.run(content.count) { () async throws(BlobFailure) in
            let id = BlobID(of: content)
            _ = try await thread.ask { .add(content, as: id, $0) }.get()
            return id
        }
    }

    func open(_ id: BlobID) async throws(BlobFailure) -> (any OpenBlob)? {
        do throws(BlobFailure) {
            if let file = try await openHere(id) { return file }
        } catch {
            // An unreadable file is not a missing one, so the error stands unless a copy is found.
            guard error == .unreadable, try await thread.ask({ .find(id, $0) }).get() else { throw error }
            return try await openHere(id)
        }
        guard try await thread.ask({ .find(id, $0) }).get() else { return nil }
        return try await openHere(id)
    }

    var room: UInt64? { meters.current.blobs.rooms.values.min() }

    func refer(_ change: BlobReferences) { thread.perform(.refer(change)) }
    func lend(_ copies: @escaping BlobCopies) { thread.perform(.lend(copies)) }
    func release(_ id: BlobID) { thread.perform(.release(id)) }

    /// Opens a blob's file. A damaged file counts as missing, and is replaced like one that somebody deleted.
    private func openHere(_ id: BlobID) async throws(BlobFailure) -> OpenBlobFile? {
        let opened = await reads.run { [self] () -> Result<OpenBlobFile?, BlobFailure>? in
            do throws(FileSystemError) {
                guard let file = try directory.open(id) else { return nil }
                // Check the file here, where one thread reads at a time. So if many clients want a new file, only the first one has all of it read.
                if !sound.withLock({ $0.contains(id) }) {
                    guard try BlobDirectory<PosixFileSystem>.isSound(file, id) else { return nil }
                    sound.withLock { sound in
                        if sound.count >= Self.rememberedAsSound { sound.removeAll() }
                        sound.insert(id)
                    }
                }
                return .success(OpenBlobFile(file: file, byteCount: Int(try file.size()), reads: reads))
            } catch {
                if error.mayPass { return .failure(BlobFailure(error)) }
                thread.perform(.check(id))
                return .failure(.unreadable)
            }
        }
        guard let opened else {
            thread.perform(.check(id))
            return nil
        }
        return try opened.get()
    }
}

extension BlobMembers {
    init(of replica: borrowing Replica) {
        self.init(
            replica.configuration, own: replica.id, isOpen: replica.featureLevel >= FeatureLevels.blobs)
    }
}

private struct OpenBlobFile: OpenBlob {
    let file: PosixFile
    let byteCount: Int
    let reads: BlobReadThread

    func read(at offset: Int, upTo count: Int) async throws(BlobFailure) -> [UInt8] {
        guard offset >= 0, count > 0 else { return [] }
        let file = file
        return try await reads.run { () -> Result<[UInt8], BlobFailure> in
            do throws(FileSystemError) {
                return .success(try file.readRange(UInt64(offset), count: count))
            } catch {
                return .failure(BlobFailure(error))
            }
        }.get()
    }
}
