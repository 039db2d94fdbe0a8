import Blobs
import Localization
import Microblog
import Zlib

/// A backup with its pictures as a zip file, made while it is sent. Unpacked, it is a folder from which a site can be restored.
package struct BackupArchive: Sendable {
    private let store: any SiteBackups
    private let backup: String
    private let time: WallTime
    private let content: any OpenBlob
    private var sent: Int?
    /// The pictures that are still to be written.
    private var pictures: [BlobID]
    private var zip = ZipWriter()
    private var isOver = false

    private static let pieceBytes = 256 << 10

    /// - Parameter time: the time that unpacked files show.
    init(_ backup: String, from store: any SiteBackups, time: WallTime) async throws {
        self.store = store
        self.backup = backup
        self.time = time
        content = try await store.open(backup)
        pictures = try await store.pictures(neededBy: backup).sorted(by: >)
    }

    /// - Returns: the next piece, or nil at the end.
    package mutating func next() async throws -> [UInt8]? {
        guard let sent else {
            // The checksum comes before the content, so the file is read twice.
            var (sum, read) = (CRC32(), 0)
            while read < content.byteCount { sum.add(try await piece(at: &read)[...]) }
            self.sent = 0
            return zip.begin(backup, byteCount: content.byteCount, checksum: sum.value, time: time)
        }
        if sent < content.byteCount {
            var end = sent
            defer { self.sent = end }
            return try await piece(at: &end)
        }
        while let id = pictures.popLast() {
            // The archive is made without damaged pictures.
            guard let bytes = try await store.picture(id) else { continue }
            let path = "pictures/\(id.description.prefix(2))/\(id)"
            return zip.begin(path, byteCount: bytes.count, checksum: CRC32(of: bytes).value, time: time) + bytes
        }
        guard !isOver else { return nil }
        isOver = true
        return zip.end()
    }

    private func piece(at offset: inout Int) async throws -> [UInt8] {
        let bytes = try await content.read(at: offset, upTo: Self.pieceBytes)
        guard !bytes.isEmpty else { throw BlobFailure(.damaged, "the backup is shorter than it was") }
        offset += bytes.count
        return bytes
    }
}

extension BackupService {
    /// Opens a backup for a download. The caller checks the admin's password.
    package func archive(_ name: String) async throws -> BackupArchive {
        // `saved` gives up if the disk hangs.
        guard let store, let backup = try await saved().first(where: { $0.name == name }) else {
            throw BlogError(.notFound, "There is no such backup.")
        }
        return try await BackupArchive(name, from: store, time: backup.time)
    }
}
