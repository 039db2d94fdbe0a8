import Microblog
import Synchronization
import Timeouts

/// Makes the small versions of remote pictures and the posters of remote videos, each once, and keeps them in the cache of pictures.
final class RemoteStills: Sendable {
    /// The beginning of a video in which its poster is sought.
    static let videoBytes = 4 << 20
    /// After this time, the reader gets a substitute. The work goes on for the next reader.
    private static let timeout = Duration.seconds(20)
    private static let runningLimit = 200

    private let media: RemoteMedia
    private let pictures: PictureService
    private let running = Mutex<[String: Task<Void, Never>]>([:])

    init(media: RemoteMedia, pictures: PictureService) {
        self.media = media
        self.pictures = pictures
    }

    /// Nil if the still has yet to be made.
    func known(of file: MediaFile) async -> RemoteStill? {
        if let known = cached(Self.name(of: file)) { return known }
        guard file.isPicture || file.isVideo, await pictures.makesStills(ofVideo: file.isVideo) else {
            return RemoteStill(of: file.isPicture ? .picture : .video)
        }
        return nil
    }

    /// Returns when the still is known, or cannot be made now.
    func make(of file: MediaFile) async {
        let name = Self.name(of: file)
        let pieces = file.isVideo ? file.pieces.prefix(Self.videoBytes / MediaFile.pieceBytes) : file.pieces
        // Fetch all pieces first, so that a slow host does not keep the decoder from other files.
        guard await known(of: file) == nil, await media.load(pieces, of: file) else { return }
        let task = running.withLock { running -> Task<Void, Never>? in
            guard running[name] == nil, running.count < Self.runningLimit else { return running[name] }
            running[name] = Task {
                defer { self.running.withLock { $0[name] = nil } }
                if cached(name) == nil { await decode(file, keepingAs: name) }
            }
            return running[name]
        }
        await task?.value(within: Self.timeout)
    }

    private static func name(of file: MediaFile) -> String { MediaCache.name("still \(file.record)\n\(file.url)") }

    /// An entry has one byte for the kind of the original, and then the picture.
    private func cached(_ name: String) -> RemoteStill? {
        guard let entry = media.pictures.read(name, 0..<MediaFile.pieceBytes),
            let source = entry.first.flatMap(RemoteStill.Source.init)
        else { return nil }
        return RemoteStill(of: source, Array(entry.dropFirst()))
    }

    private func decode(_ file: MediaFile, keepingAs name: String) async {
        let length = file.isVideo ? min(file.length, Self.videoBytes) : file.length
        let starts = stride(from: 0, to: length, by: MediaFile.pieceBytes)
        let made = await pictures.still(ofVideo: file.isVideo) { [media] in
            var bytes: [UInt8] = []
            for start in starts {
                guard let piece = await media.bytes(start..<length, of: file) else { return nil }
                bytes += piece
            }
            return bytes
        }
        guard var still = made else { return }
        if still.bytes.count >= MediaFile.pieceBytes { still.bytes = [] }
        media.pictures.keep([still.source.rawValue] + still.bytes[...], as: name)
    }
}
