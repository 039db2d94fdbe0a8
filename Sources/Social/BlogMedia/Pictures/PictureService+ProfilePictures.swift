import Blobs
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Pictures
import Semaphores
import Timeouts
import TupleSpace

/// Avatars and headers that earlier releases stored without libvips. Some are photos of several megabytes, which apps
/// load for each post. One server makes them smaller, one after the other. Their ids and addresses stay.
extension PictureService {
    /// If the server with the work dies, another one can take it over after this time.
    private static let lease = Duration.seconds(600)

    private var claim: Claim { Claim(.portraits, of: database) }

    /// - Parameter done: pictures that were tried before. Those that cannot be read stay as they are.
    package func resizeProfilePictures(except done: inout Set<TupleID>, _: JobPermit) async {
        let large = index.read { Self.largeProfilePictures(in: $0) }.filter { !done.contains($0.id) }
        let claim = claim
        guard !large.isEmpty, await log.attempt(to: "take a claim", { try await claim.take(for: Self.lease) }) == true
        else { return }
        let new = await claim.extended(by: Self.lease) { await shape(large) }
        done.formUnion(new)
        await log.attempt(to: "release a claim") { try await claim.release() }
    }

    /// - Returns: the pictures that need no further attempt.
    private func shape(_ large: [(id: TupleID, use: PictureRequest.Use)]) async -> Set<TupleID> {
        var done: Set<TupleID> = []
        for (id, use) in large {
            let began = ContinuousClock.now
            do {
                try await shape(id, for: use)
                done.insert(id)
            } catch let error as PictureError where error.isFinal {
                done.insert(id)
            } catch {
                log.record(error, failingTo: "resize an avatar or header")
            }
            // Leave most of the time to users' requests.
            let taken = ContinuousClock.now - began
            await Task.pause(for: taken * 4)
            guard !Task.isCancelled else { break }
        }
        return done
    }

    private func shape(_ id: TupleID, for use: PictureRequest.Use) async throws {
        let found = try await server.readAll(PictureRecord.template, from: BlogSpaces.media, page: Page(only: id))
        guard let old = found.tuples.first?.tuple.fields, var record = PictureRecord(old), let former = record.files,
            let content = try await blobs.open(former.full)
        else { return }
        let bytes = try await content.bytes()
        var made = try await turns.run { try await processor.process(uploads.file(of: bytes), PictureRequest(use)) }
        // Each new version loses a little quality, so it has to save more than a tenth. Some pictures only need a small version.
        if use.fits(width: record.width, height: record.height, hasSmall: true),
            record.type == made.full.format.rawValue, made.full.bytes.count >= bytes.count * 9 / 10
        {
            made.full.bytes = bytes
        }
        // Without libvips, the picture stays as it is.
        if made.full.bytes == bytes, made.small == nil { return }
        record.files = try await files(of: made.full.bytes, made)
        record.type = made.full.format.rawValue
        record.width = made.full.width
        record.height = made.full.height
        try await replace(old, by: record)
    }

    /// Avatars and headers that are larger than apps need, or have another shape. A picture that a post shows, too, stays as it is.
    private static func largeProfilePictures(in state: BlogIndex.State) -> [(id: TupleID, use: PictureRequest.Use)] {
        state.accounts.all.flatMap { account -> [(TupleID, PictureRequest.Use)] in
            let pictures = [(account.profile.avatar, PictureRequest.Use.avatar), (account.profile.header, .header)]
            return pictures.compactMap { picture, use in
                guard let id = picture, let record = state.media[id], record.owner == account.name,
                    let files = record.files, files.recording == nil, files.name == nil,
                    !state.pictureAccess.isPosted(picture: id, of: account.name),
                    !use.fits(width: record.width, height: record.height, hasSmall: files.small != nil)
                else { return nil }
                return (id, use)
            }
        }
    }
}
