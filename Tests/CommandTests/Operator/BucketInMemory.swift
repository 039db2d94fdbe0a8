import Blobs
import Microblog
import Raft
import Synchronization
@testable import WriteAheadLog
@testable import starling

/// A bucket whose backups have only a header and an index.
final class BucketInMemory: BackupFiles {
    let description = "memory"
    let files = Mutex<[String: [UInt8]]>([:])
    /// The beginnings of the paths that cannot be deleted.
    let locked = Mutex<[String]>([])
    let isUnreadable = Mutex(false)
    /// A file of which only the beginning can be read.
    let unreadable = Mutex("")
    /// With so many backups, it takes no more files.
    let capacity = Mutex(Int.max)
    /// The action of another server, which runs after this one has listed the backups.
    let meanwhile = Mutex<(@Sendable () -> Void)?>(nil)

    func paths(_ prefix: String, after path: String) async throws -> [String] {
        files.withLock { $0.keys.filter { $0.hasPrefix(prefix) && $0 > path } }
    }
    func topFiles() async throws -> [String: Int] {
        defer { meanwhile.withLock { $0.take() }?() }
        return files.withLock { $0.filter { $0.key.hasPrefix("starling-") }.mapValues(\.count) }
    }
    func content(of path: String, upTo count: Int?) async throws -> [UInt8]? {
        if count == nil, unreadable.withLock({ $0 }) == path { throw CLIError(.failed, "unreadable") }
        if isUnreadable.withLock({ $0 }) { throw CLIError(.failed, "unreadable") }
        return files.withLock { $0[path].map { Array($0.prefix(count ?? .max)) } }
    }
    func save(_ content: [UInt8], as path: String) async throws {
        if isFull { throw CLIError(.failed, "full") }
        files.withLock { $0[path] = content }
    }
    func delete(_ path: String) async throws {
        if locked.withLock({ $0.contains(where: path.hasPrefix) }) { throw CLIError(.failed, "locked") }
        files.withLock { $0[path] = nil }
    }

    var isFull: Bool { files.withLock { $0.keys.count { $0.hasSuffix(".snapshot") } } >= capacity.withLock { $0 } }

    static func path(of picture: BlobID) -> String { "pictures/\("\(picture)".prefix(2))/\(picture)" }

    /// Makes a backup as a server does.
    func make(
        _ name: String, of history: SiteHistory, at index: UInt64, pictures: Set<BlobID> = [], passes: Bool = true
    ) async throws {
        let place = BackupPlace(self)
        try await place.begin(name, BackupIndex(parts: 1, byteCount: 1, history: history, pictures: pictures))
        if passes { try await place.notePassedTrial(of: name) }
        let header = FileHeader(magic: .snapshot, cluster: ClusterID(1), node: NodeID(1), fields: (index, 1, 0, 0))
        files.withLock { files in
            files[name] = header.encoded()
            for id in pictures { files[Self.path(of: id)] = [] }
        }
    }

    /// Adds a backup of an earlier release.
    /// - Parameter history: nil for the layout of release 0.5.0.
    func add(_ name: String, of history: SiteHistory?, cluster: UInt64 = 1, pictures: Set<BlobID> = [], parts: Int = 1)
    {
        files.withLock { files in
            files[history == nil ? name + ".0000" : name] =
                FileHeader(magic: .snapshot, cluster: ClusterID(cluster), node: NodeID(1)).encoded()
            files[name + ".index"] = BackupIndex(parts: parts, byteCount: 1, history: history, pictures: pictures).bytes
            for id in pictures { files[history == nil ? "picture-\(id)" : Self.path(of: id)] = [] }
        }
    }
}
