import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Pictures
import Timeouts
import TupleSpace

/// Converts pending uploads, one at a time at each server. If a server dies, its claim expires, and another one begins again.
package struct VideoConverter: BlogService {
    let pictures: PictureService
    let videos: VideoProcessor
    /// The time after which another server takes over from one that died.
    private let lease = Duration.seconds(15)

    package init(pictures: PictureService, videos: VideoProcessor) {
        self.pictures = pictures
        self.videos = videos
    }

    package var database: BlogDatabase { pictures.database }

    /// Runs until the task is cancelled.
    package func run() async {
        // Each start tries a conversion, so that the log says what is missing before a user finds out.
        await pictures.checkVideo()
        var lastOwner: AccountName?
        // Uploads with HDR that this server leaves to the others.
        var left: Set<TupleID> = []
        while !Task.isCancelled {
            await Task.pause(for: .milliseconds(500))
            // The oldest upload comes first, but one user's uploads take turns with those of others.
            let pending = index.read { $0.media.conversions }.sorted {
                ($0.owner == lastOwner ? 1 : 0, $0.id) < ($1.owner == lastOwner ? 1 : 0, $1.id)
            }
            left = pictures.videoCheck.allowsHDR ? [] : left.intersection(pending.map(\.id))
            for (id, owner) in pending where canConvert(id) && !left.contains(id) {
                if await log.attempt(to: "read a video", { try await lacksHDR(for: id) }) == true {
                    left.insert(id)
                    continue
                }
                let wasFree = await log.attempt(to: "convert a video") { try await convertIfFree(id) }
                if wasFree == false { continue }
                // After a failure, another server gets the next attempt.
                if wasFree == nil { await Task.pause(for: lease * 2) }
                lastOwner = owner
                break
            }
        }
    }

    /// A small server leaves a large video to the servers that accept such files.
    func canConvert(_ id: TupleID) -> Bool {
        pictures.takesVideo
            && index.read { $0.media[id].map { $0.width * $0.height } } ?? 0 <= pictures.videoPixels
    }

    /// Whether the upload has HDR, which this server cannot convert. Its record does not say so.
    private func lacksHDR(for id: TupleID) async throws -> Bool {
        guard !pictures.videoCheck.allowsHDR, let record = try await pictures.image(id) else { return false }
        let original = try await pictures.uploads.copy(of: pictures.open(record, .null, isSmall: false))
        return try await videos.probe(original, in: pictures.uploads.directory).isHDR
    }

    /// - Returns: false if another server has the upload.
    private func convertIfFree(_ id: TupleID) async throws -> Bool {
        let claim = Claim(.conversion(video: id), of: database)
        guard try await claim.state() == .free, try await claim.take(for: lease) else { return false }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await convert(id) }
            group.addTask { await keep(claim, for: id) }
            try await group.next()
            group.cancelAll()
        }
        return true
    }

    /// Renews the claim. It returns if the upload was deleted or finished, or another server has taken it over.
    private func keep(_ claim: Claim, for id: TupleID) async {
        while await Task.pause(for: lease / 3), index.read({ $0.media.awaitsConversion(id) }) {
            let isOurs = await log.attempt(to: "renew a claim") {
                try await claim.renew(for: lease) ? true : try await claim.take(for: lease)
            }
            if isOurs == false { return }
        }
    }

    private func convert(_ id: TupleID) async throws {
        guard let record = try await pictures.image(id), record.isProcessing else { return }
        // The file is not at fault if it cannot be fetched or the disk is full, so that is no attempt.
        let original = try await pictures.uploads.copy(of: pictures.open(record, .null, isSmall: false))
        // The attempt counts before it begins, in case that it ends this server.
        let counted = try await pictures.changePending(id) { record in
            guard case .pending(let attempts, let mark)? = record.files?.recording?.state else { return }
            record.files?.recording?.state =
                attempts < VideoLimits.attempts ? .pending(attempts: attempts + 1, mark: mark) : .failed(.tooMuchWork)
        }
        guard counted?.isProcessing == true else { return }
        do {
            let directory = pictures.uploads.directory
            let made = try await videos.process(
                original, videos.probe(original, in: directory), converts: true, in: directory)
            let ready = try await pictures.store(made, of: record.owner)
            try await pictures.changePending(id) { record in
                let upload = record
                record = ready
                record.description = upload.description
                record.files?.focus = upload.files?.focus
                record.files?.recording?.source = upload.files?.full
            }
        } catch let error as VideoError {
            try await pictures.changePending(id) { $0.files?.recording?.state = .failed(error) }
        } catch is CancellationError {
            // A rolling restart must not use up the attempts, nor wait for a cluster without a leader.
            let refund = Task {
                await log.attempt(to: "give back a conversion") {
                    try await pictures.changePending(id) { $0.files?.recording = record.files?.recording }
                }
            }
            let timer = Task { if await Task.pause(for: .seconds(1)) { refund.cancel() } }
            _ = await refund.value
            timer.cancel()
        }
    }
}

extension PictureService {
    /// Changes a pending upload by compare-and-swap. Its owner may describe it while a server finishes it.
    /// - Returns: the new record; nil if the upload is gone, or no longer pending.
    @discardableResult
    func changePending(_ id: TupleID, _ body: (inout PictureRecord) -> Void) async throws -> PictureRecord? {
        while let (old, content) = try await stored(id, .linearizable), old.isProcessing {
            try Task.checkCancellation()
            var record = old
            body(&record)
            if try await replace(old.fields(content), by: record) { return record }
        }
        return nil
    }
}
