import InputFiles
import Pictures
import Semaphores

/// A small picture that does not move, made from a remote picture or video.
package struct RemoteStill: Equatable, Sendable {
    /// The kind of the original file.
    package enum Source: UInt8, Sendable { case picture, animation, video, silentVideo }

    package var source: Source
    /// Empty if the original cannot be read, or is small itself.
    package var bytes: [UInt8]

    package init(of source: Source, _ bytes: [UInt8] = []) {
        self.source = source
        self.bytes = bytes
    }
}

extension PictureService {
    /// Whether this server can make stills of pictures, or of videos.
    package func makesStills(ofVideo isVideo: Bool) async -> Bool {
        guard isVideo else { return await processor.abilities()?.hasSizes == true }
        await checkVideo()
        return takesVideo
    }

    /// Decodes a remote file in the sandbox.
    /// - Parameter read: returns the picture, or the beginning of the video. It is called in turn, so that waiting files take no memory.
    /// - Returns: nil if another attempt may succeed.
    package func still(ofVideo isVideo: Bool, _ read: @Sendable () async -> [UInt8]?) async -> RemoteStill? {
        try? await remoteTurns.run {
            guard let bytes = await read() else { return nil }
            let file = try uploads.file(of: bytes)
            // A file that has crashed its decoder must not be tried for each reader.
            return (try? await isVideo ? poster(of: file) : still(of: file))
                ?? RemoteStill(of: isVideo ? .video : .picture)
        }
    }

    private func still(of picture: TemporaryFile) async throws -> RemoteStill {
        let made = try await processor.process(picture, PictureRequest(.post, keepsFile: true))
        return RemoteStill(of: made.isAnimated ? .animation : .picture, made.small?.bytes ?? [])
    }

    private func poster(of video: TemporaryFile) async throws -> RemoteStill? {
        guard let (frame, hasSound) = try await videos?.frame(ofBeginning: video, in: uploads.directory) else {
            return nil
        }
        // ffmpeg has read a stranger's file, so its output is checked like any other picture.
        let made = try await processor.process(frame, PictureRequest(.post))
        return RemoteStill(of: hasSound ? .video : .silentVideo, (made.small ?? made.full).bytes)
    }
}
