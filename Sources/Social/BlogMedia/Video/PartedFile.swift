import Blobs
import InputFiles
import Synchronization

/// A large file that is stored as a list of small blobs, so that no server holds all of it in memory.
final class PartedFile: OpenBlob {
    /// The size of each part but the last. Stored records depend on it.
    static let partBytes = 4 << 20

    let byteCount: Int
    private let parts: [BlobID]
    private let blobs: any BlobStore
    private let current = Mutex<(number: Int, blob: any OpenBlob)?>(nil)

    init(_ parts: [BlobID], byteCount: Int, in blobs: any BlobStore) {
        self.parts = parts
        self.byteCount = max(0, byteCount)
        self.blobs = blobs
    }

    /// Stores a file on a majority of the servers, one part at a time.
    static func store(_ file: TemporaryFile, in blobs: any BlobStore) async throws -> [BlobID] {
        var parts: [BlobID] = []
        for offset in stride(from: 0, to: file.byteCount, by: partBytes) {
            try Task.checkCancellation()
            parts.append(try await blobs.add(file.read(at: offset, upTo: partBytes)))
        }
        return parts
    }

    func read(at offset: Int, upTo count: Int) async throws(BlobFailure) -> [UInt8] {
        var bytes: [UInt8] = []
        while case let missing = min(count, byteCount - offset) - bytes.count, missing > 0 {
            let (number, start) = (offset + bytes.count).quotientAndRemainder(dividingBy: Self.partBytes)
            let piece = try await part(number).read(at: start, upTo: min(missing, Self.partBytes - start))
            guard !piece.isEmpty else { throw BlobFailure(.damaged, "A part of this file is too short.") }
            bytes += piece
        }
        return bytes
    }

    private func part(_ number: Int) async throws(BlobFailure) -> any OpenBlob {
        if let open = current.withLock({ $0 }), open.number == number { return open.blob }
        guard parts.indices.contains(number), let blob = try await blobs.open(parts[number]) else {
            throw BlobFailure(.unavailable, "A part of this file is not available right now. Try again in a minute.")
        }
        current.withLock { $0 = (number, blob) }
        return blob
    }
}
