import Blobs
import ClientProtocol
import Foundation
import StarlingClient
import WriteAheadLog

/// The pictures of a backup that somebody saves, checks or restores by a command, and the messages about them.
struct BackupPictures {
    let place: BackupPlace
    let needed: Set<BlobID>

    /// - Parameter backup: the snapshot file. All of it is read.
    init(beside backup: String) throws {
        place = BackupPlace(folder: UserDirectories.parent(backup))
        needed = try BackupContents(of: backup).pictures
    }

    private var path: String { "\(place)/pictures" }

    // MARK: - Saving

    func save(from client: StarlingClient) async throws {
        try await save { id in
            try await Self.whole { offset in
                let piece = try await client.blobPiece(BlobPieceRequest(hash: id.bytes, offset: offset))
                return piece.total.map { (total: $0, bytes: piece.bytes) }
            }
        }
    }

    /// - Parameter data: the data directory of a server, which may be running.
    func save(fromDirectory data: String) async throws {
        let blobs = BlobDirectory(LogDirectory<PosixFileSystem>.blobs(in: data), files: PosixFileSystem())
        try await save { id in try await Self.whole { try blobs.piece(of: id, at: $0) } }
    }

    /// Reads a picture piece by piece.
    private static func whole(
        _ piece: (UInt64) async throws -> (total: UInt64, bytes: [UInt8])?
    ) async throws -> [UInt8]? {
        var content: [UInt8] = []
        while let (total, bytes) = try await piece(UInt64(content.count)) {
            content += bytes
            if UInt64(content.count) >= total { return content }
            guard !bytes.isEmpty else { break }
        }
        return nil
    }

    private func save(_ source: BackupPlace.PictureSource) async throws {
        // Without a folder of pictures, there are none to delete either.
        guard !needed.isEmpty || FileManager.default.fileExists(atPath: path) else { return }
        let lock = try await place.folder?.lock {
            Terminal.complain("another backup saves pictures in \(path): waiting for it")
        }
        defer { lock?.close() }
        let lacking = try await unreadable()
        let bar = ProgressBar("saving pictures", total: lacking.count)
        let missing = try await place.save(lacking, from: source, show: bar.show)
        bar.end()
        let (deleted, damaged) = try await place.deleteUnusedPictures()
        Terminal.line(
            "\(Self.count(needed.count - missing.count)) in \(path), \(lacking.count - missing.count) new"
                + (deleted == 0 ? "" : ", \(deleted) deleted that no backup there needs"))
        for (name, problem) in damaged.sorted(by: { $0.key < $1.key }) {
            Terminal.complain(
                "the older backup \(name) cannot be read: delete it, or move it away with a copy of the pictures. Until then, unused pictures are not deleted: \(problem)"
            )
        }
        guard !missing.isEmpty else { return }
        Terminal.complain("no server that answers has \(Self.list(missing)): posts can no longer show them")
    }

    // MARK: - Checking

    private func unreadable() async throws -> [BlobID] {
        let bar = ProgressBar("reading pictures", total: needed.count)
        defer { bar.end() }
        return try await place.unreadable(needed, show: bar.show)
    }

    /// Reads every picture that the backup needs.
    /// - Throws: an error that lists the pictures that a restored cluster would lack.
    func check() async throws {
        let lacking = try await unreadable()
        guard !lacking.isEmpty else { return }
        throw CLIError(
            .failed,
            "\(Self.list(lacking)) damaged or missing in \(path). Save another backup there, which fetches them again"
        )
    }

    // MARK: - Restoring

    static func restore(_ found: RestoreSearch.Found, from place: BackupPlace, to data: String) async throws {
        let needed = found.contents.pictures
        guard !needed.isEmpty else { return }
        let bar = ProgressBar("restoring pictures", total: needed.count)
        let missing = try await found.restorePictures(from: place, to: data, show: bar.show)
        bar.end()
        Terminal.line("\(Self.count(needed.count - missing.count)) restored from \(place)/pictures")
        guard !missing.isEmpty else { return }
        Terminal.complain(
            "\(place)/pictures lacks \(Self.list(missing)). Put them there and restore into another new directory, or go on without them"
        )
    }

    static func count(_ count: Int) -> String {
        Figures.count(count, "picture")
    }

    static func list(_ ids: [BlobID]) -> String {
        let named = ids.prefix(3).map(\.description).joined(separator: ", ")
        return "\(count(ids.count)) (\(named)\(ids.count > 3 ? ", …" : ""))"
    }
}
