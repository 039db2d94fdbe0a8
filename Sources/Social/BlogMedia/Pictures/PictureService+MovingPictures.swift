import Blobs
import BlogIndexing
import BlogModel
import BlogStore
import Pictures
import Semaphores
import Timeouts
import TupleSpace

/// Version 0.1.0 kept the bytes of pictures in tuples, and so in every server's memory. Any server moves them to the blob store, one after the other.
/// Ids, addresses, leases and descriptions stay.
extension PictureService {
    /// The next picture is one of this many oldest ones.
    private static let candidates = 1_000

    package func movePictures() async {
        // Find out early which formats this server can read, because forms list them.
        _ = await processor.abilities()
        var refused: Set<TupleID> = []
        while !Task.isCancelled {
            // Choose at random, so that two servers seldom take the same picture.
            let oldest = index.read { $0.media.oldestInTuples(Self.candidates + refused.count) }
            guard let id = oldest.filter({ !refused.contains($0) }).randomElement() else {
                await Task.pause(for: .seconds(2))
                continue
            }
            let began = ContinuousClock.now
            let isMoved =
                await log.attempt(to: "move a picture to the blob store") { () -> Void in
                    let isDone = try await log.leftOut.skipIfRefused("picture", of: nil, id: id, from: .job) {
                        try await move(id)
                    }
                    if !isDone { refused.insert(id) }
                } != nil
            // Leave most of the time to users' requests.
            let taken = ContinuousClock.now - began
            await Task.pause(for: isMoved ? max(.milliseconds(200), taken * 4) : .seconds(5))
        }
    }

    private func move(_ id: TupleID) async throws {
        let found = try await server.readAll(PictureRecord.template, from: BlogSpaces.media, page: Page(only: id))
        guard let old = found.tuples.first?.tuple.fields, var record = PictureRecord(old), let bytes = old[5].bytes
        else {
            return
        }
        var made: ProcessedPicture?
        // A picture is moved only once. If it cannot be processed just now, try again later instead of moving it without its small version.
        do {
            made = try await turns.run {
                try await processor.process(uploads.file(of: bytes), PictureRequest(.post, keepsFile: true))
            }
        } catch let error as PictureError where error.isFinal {
            // The picture can never be read, so it moves without a small version.
        }
        record.files = try await files(of: bytes, made)
        // Version 0.1.0 measured photos before their rotation.
        if let full = made?.full {
            record.width = full.width
            record.height = full.height
        }
        try await replace(old, by: record)
    }

    /// Replaces the tuple of a picture, which keeps its id and lease.
    /// - Parameter old: all fields of the tuple. It is found by them, so a picture that is changed at this moment stays as it is. An equal tuple may be replaced
    ///   instead.
    /// - Returns: whether the tuple was found.
    @discardableResult
    func replace(_ old: [Value], by record: PictureRecord) async throws -> Bool {
        let former = Transaction.Guard.read(space: BlogSpaces.media, .init(exactly: old))
        return try await database.commitIfMatched(
            BlogTransaction(if: former, [.replace(.guard, with: record.fields())])) != nil
    }
}
