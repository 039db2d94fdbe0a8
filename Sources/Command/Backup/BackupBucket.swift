import Blobs
import Foundation
import Microblog
import ObjectStorage
import Raft
import Sodium
import StarlingThreads
import WriteAheadLog

/// Backups in a bucket. A snapshot is stored in pieces, because services and memory limit the size of one file: `NAME.0000` and so on.
///
/// `NAME.index` comes last: without it, there is no such backup. Its first line has the numbers of pieces and bytes. Then it has the hash of each
/// picture. The pictures are files named `picture-HASH`, and those of the copied log begin with `log-`.
struct BackupBucket: BackupLocation {
    private static let pieceBytes = 16 << 20
    /// The first line of an index is shorter than this.
    private static let firstLineBytes = 64
    private static let (indexSuffix, picturePrefix) = (".index", "picture-")

    let files: BucketFiles
    var description: String { "\(files.bucket.url)" }

    private struct Index {
        var pieces: Int
        var byteCount: Int
        var pictures: Set<BlobID>

        init(pieces: Int, byteCount: Int, pictures: Set<BlobID>) {
            self.pieces = pieces
            self.byteCount = byteCount
            self.pictures = pictures
        }

        init?(_ bytes: [UInt8]) {
            let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
            let numbers = lines.first?.split(separator: " ").compactMap { Int($0) } ?? []
            guard numbers.count == 2 else { return nil }
            let pictures = lines.dropFirst().compactMap { BlobID(String($0)) }
            guard pictures.count == lines.count - 1 else { return nil }
            self.init(pieces: numbers[0], byteCount: numbers[1], pictures: Set(pictures))
        }

        var bytes: [UInt8] {
            Array((["\(pieces) \(byteCount)"] + pictures.sorted().map(\.description)).joined(separator: "\n").utf8)
        }
    }

    private static func piece(_ number: Int, of name: String) -> String {
        "\(name).\(String(10_000 + number).dropFirst())"
    }

    private func index(of name: String) async throws -> Index {
        guard let index = try await files.get(name + Self.indexSuffix).flatMap({ Index($0) }) else {
            throw CLIError(.failed, "\(name)\(Self.indexSuffix) is missing or damaged")
        }
        return index
    }

    // MARK: - Backups

    func has(_ name: String) async throws -> Bool { try await files.get(name + Self.indexSuffix, upTo: 1) != nil }

    func backups() async throws -> [SavedBackup] {
        var found: [SavedBackup] = []
        for file in try await files.list("starling-") where file.hasSuffix(Self.indexSuffix) {
            let name = String(file.dropLast(Self.indexSuffix.count))
            guard let time = SavedBackup.time(ofName: name) else { continue }
            // The hashes of many pictures may follow the first line, and the page with this list does not wait long.
            let start = String(decoding: try await files.get(file, upTo: Self.firstLineBytes) ?? [], as: UTF8.self)
            // The number of bytes is only for people, so a damaged index must not hide the backup.
            let byteCount = start.split(separator: "\n").first?.split(separator: " ").last.flatMap { Int($0) } ?? 0
            found.append(SavedBackup(name: name, time: time, byteCount: byteCount))
        }
        return found.sorted { $0.time < $1.time }
    }

    func save(_ snapshot: String, as name: String) async throws {
        do {
            try await upload(snapshot, as: name)
        } catch {
            // Pieces without an index are of no use.
            if (try? await has(name)) == false { try? await delete(name) }
            throw error
        }
    }

    private func upload(_ snapshot: String, as name: String) async throws {
        let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: snapshot))
        let pictures = try await blocking { () throws in try BackupContents(of: snapshot).pictures }
        var index = Index(pieces: 0, byteCount: 0, pictures: pictures)
        while let piece = try file.read(upToCount: Self.pieceBytes).map({ Array($0) }), !piece.isEmpty {
            let key = Self.piece(index.pieces, of: name)
            try await files.put(key, piece)
            guard let saved = try await files.get(key), SHA256.hash(saved) == SHA256.hash(piece) else {
                throw CLIError(.failed, "\(key) in \(self) differs from what was written")
            }
            index.pieces += 1
            index.byteCount += piece.count
        }
        try await files.put(name + Self.indexSuffix, index.bytes)
    }

    func fetch(_ name: String, to file: String) async throws {
        let backup = BackupFile(file)
        do {
            try backup.begin()
            for number in 0..<(try await index(of: name).pieces) {
                let key = Self.piece(number, of: name)
                guard let piece = try await files.get(key) else {
                    throw CLIError(.failed, "\(key) is missing in \(self)")
                }
                try backup.append(piece)
            }
            try backup.finish()
        } catch {
            backup.discard()
            throw error
        }
    }

    func delete(_ name: String) async throws {
        try await files.delete(name + Self.indexSuffix)
        for piece in try await files.list(name + ".") { try await files.delete(piece) }
    }

    /// The pieces were read when they were written, and the service checks them. So this looks only whether all are there.
    func pictures(neededBy name: String) async throws -> Set<BlobID> {
        let index = try await index(of: name)
        let pieces = Set(try await files.list(name + "."))
        for number in 0..<index.pieces where !pieces.contains(Self.piece(number, of: name)) {
            throw CLIError(.failed, "\(Self.piece(number, of: name)) is missing")
        }
        return index.pictures
    }

    func header(of name: String) async throws -> [UInt8] {
        let count = SnapshotRestoration<PosixFileSystem>.headerBytes
        return try await files.get(Self.piece(0, of: name), upTo: count) ?? []
    }

    // MARK: - Pictures

    private static func name(_ picture: BlobID) -> String { "\(picturePrefix)\(picture)" }

    /// A cluster makes one backup at a time.
    func lockPictures(onWait: () -> Void) async throws -> PosixLock? { nil }

    func pictures() async throws -> Set<BlobID> {
        Set(
            try await files.list(Self.picturePrefix).compactMap {
                BlobID(String($0.dropFirst(Self.picturePrefix.count)))
            })
    }

    func whole(_ pictures: Set<BlobID>) async throws -> Set<BlobID> { pictures.intersection(try await self.pictures()) }

    func picture(_ id: BlobID) async throws -> [UInt8]? {
        try await files.get(Self.name(id)).flatMap { BlobID(of: $0) == id ? $0 : nil }
    }

    func save(_ content: [UInt8], as picture: BlobID) async throws { try await files.put(Self.name(picture), content) }
    func delete(_ picture: BlobID) async throws { try await files.delete(Self.name(picture)) }

    // MARK: - The copied log

    private static let logPrefix = "log-"

    func prepareLog() async throws {}

    func logFiles(of history: SiteHistory?, from index: LogIndex) async throws -> [LogFile] {
        let start = history.map { Self.logPrefix + LogFile.beginning(of: $0, last: index) }
        return try await files.list(Self.logPrefix + (history.map { "\($0)-" } ?? ""), after: start).compactMap {
            LogFile(name: String($0.dropFirst(Self.logPrefix.count)))
        }
    }

    func content(of file: LogFile) async throws -> [UInt8]? { try await files.get(Self.logPrefix + file.name) }
    func save(_ content: [UInt8], as file: LogFile) async throws {
        try await files.put(Self.logPrefix + file.name, content)
    }
    func delete(_ file: LogFile) async throws { try await files.delete(Self.logPrefix + file.name) }

    // MARK: - The latest state

    func deleteLatestState(of cluster: ClusterID) async throws { try await files.delete(Self.latestState(of: cluster)) }

    func latestState(of cluster: ClusterID, upTo count: Int?) async throws -> [UInt8]? {
        try await files.get(Self.latestState(of: cluster), upTo: count)
    }

}
