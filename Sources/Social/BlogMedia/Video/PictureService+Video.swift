import BlogIndexing
import BlogModel
import BlogStore
import InputFiles
import Localization
import Pictures
import Semaphores
import Timeouts
import TupleSpace

/// Uploads of video and audio. A playable file is ready when the upload returns. `VideoConverter` converts the others.
extension PictureService {
    /// How long an upload stays that needs a conversion, unless it is posted. It may wait behind others for hours.
    private static let pendingLease = Timeout.lasting(.days(1))

    /// Whether this server has passed its trial conversion. Callers that can wait call `checkVideo` first.
    package var takesVideo: Bool { videoCheck.allowsVideo }

    /// Waits for the trial conversion.
    /// - Returns: nil if this server converts all kinds of video.
    @discardableResult
    package func checkVideo() async -> VideoObstacle? { await videoCheck.obstacle() }

    /// The pixels of the largest frame that this server converts; 0 if it takes no video.
    package var videoPixels: Int { takesVideo ? videos?.budget.convertedPixels ?? 0 : 0 }

    /// The types of a post's attachments, for the `accept` attribute of a form.
    package var attachmentTypes: String {
        ([pictureTypes] + (takesVideo ? VideoLimits.types : [])).joined(separator: ",")
    }

    func uploadVideo(_ file: TemporaryFile, description: String, as user: SignedInUser) async throws -> AttachedPicture
    {
        await checkVideo()
        guard let videos, takesVideo else { throw BlogError(.videoOrSound) }
        try checkRoom(for: file.byteCount, of: user)
        var record = try await videoTurns.run {
            let probe = try await videos.probe(file, in: uploads.directory)
            do {
                if probe.isPlayable {
                    return try await store(
                        videos.process(file, probe, converts: false, in: uploads.directory), of: user.name)
                }
            } catch is VideoError {
                // Decoders accept more flaws than MP4 does, so a conversion may still succeed.
            }
            guard !probe.isHDR || videoCheck.allowsHDR else {
                throw BlogError(
                    .invalid, "This server cannot convert HDR video. Save this one without HDR, and try again.")
            }
            guard probe.size.width * probe.size.height <= videoPixels else {
                throw BlogError(
                    .invalid,
                    "This server converts videos of at most \(videoPixels) pixels in a frame. Save this one in Full HD (1080p)."
                )
            }
            guard probe.frames <= VideoLimits.frames else {
                let minutes = max(1, VideoLimits.frames / max(1, probe.frameRate) / 60)
                throw BlogError(
                    .invalid,
                    "This video must be converted, and at its frame rate the limit for that is \(minutes) min. Shorten it, or save it as MP4 with H.264 and AAC."
                )
            }
            guard index.read({ $0.media.conversionCount(of: user.name) }) < VideoLimits.waiting else {
                throw BlogError(
                    .notReady,
                    "You can have at most \(VideoLimits.waiting) files waiting for conversion. Try again when one is ready."
                )
            }
            return try await store(file, probe, .pending(attempts: 0, mark: .random(in: 0..<1 << 62)), of: user.name)
        }
        record.description = description
        return try await write(record, lease: record.isProcessing ? Self.pendingLease : nil, as: user)
    }

    /// Stores the file and its poster.
    func store(_ made: ProcessedVideo, of owner: AccountName) async throws -> PictureRecord {
        var record = try await store(made.file, made.probe, .ready, of: owner)
        record.type = made.type
        guard let frame = made.poster else { return record }
        let poster = try await turns.run { try await processor.process(frame, PictureRequest(.post)) }
        record.files?.small = try await store(poster.full)
        record.files?.blurhash = poster.blurhash
        return record
    }

    private func store(_ file: TemporaryFile, _ probe: VideoProbe, _ state: Recording.State, of owner: AccountName)
        async throws -> PictureRecord
    {
        let parts = try await PartedFile.store(file, in: blobs)
        guard let first = parts.first else { throw VideoError.unreadable }
        var files = PictureRecord.Files(full: first, byteCount: file.byteCount)
        files.recording = Recording(probe, parts: parts, state)
        return PictureRecord(
            owner: owner, type: "application/octet-stream", description: "", width: probe.size.width,
            height: probe.size.height, files: files)
    }

    /// Waits until a conversion has ended, or the time is over.
    /// - Returns: the record as it is then; nil if there is none.
    package func processed(_ id: TupleID, within time: Duration) async -> PictureRecord? {
        let end = ContinuousClock.now + time
        while index.read({ $0.media.awaitsConversion(id) }), .now < end,
            await Task.pause(for: .milliseconds(200))
        {}
        return index.read { $0.media[id] }
    }

    /// - Parameter allowsProcessing: true for a post that can wait.
    /// - Throws: `invalid` if an attachment is being converted, or could not be.
    package func checkProcessed(_ ids: [TupleID], allowsProcessing: Bool = false) async throws {
        for id in ids {
            guard let record = try await image(id) else { continue }
            if let problem = record.problem { throw problem }
            if record.isProcessing, !allowsProcessing { throw BlogError.stillProcessing }
        }
    }

}
