import Blobs
import Synchronization

/// Finds problems with the bucket, repairs damaged objects, moves older blobs there, and deletes blobs without references.
extension ObjectStorage {
    /// A blob without references stays for this long, because it may have been added a moment ago, perhaps by another server.
    private static let graceSeconds = 2 * 3_600
    /// The pause between checks of the bucket while there is a problem. Operators soon see whether they have solved it.
    private static let problemPause = Duration.seconds(15)
    /// The pause between looks at the marks. It is much shorter than that between two deletions. So a mark that somebody deleted by mistake is back
    /// before another cluster deletes anything.
    private static let markPause = Duration.seconds(1_200)

    /// The pause after tidying is at least this many times as long as the tidying, up to `longestTidyPause`. A large bucket takes minutes.
    private static let tidyPauseFactor = 20
    private static let longestTidyPause = Duration.seconds(86_400)
    /// The bucket is listed in parts of about this many blobs at most. Each part costs a request, so a small bucket has only one.
    static let blobsPerPart = 50_000

    /// Looks after the bucket until the task is cancelled.
    /// - Parameter log: receives problems, and when they are solved.
    public func run(log: @escaping @Sendable (String) -> Void) async {
        self.log.withLock { $0 = log }
        var (idle, isChecked): (Set<BlobID>, Bool) = ([], false)
        var looksAt = ContinuousClock.now + Self.markPause
        // Begin soon after the start, and continue about every hour. The times are random, so that not all servers work at once.
        var tidiesAt = ContinuousClock.now + .seconds(.random(in: 30...90))
        while !Task.isCancelled {
            if !isChecked || condition.problem != nil {
                await check()
                isChecked = true
            }
            do throws(BlobFailure) {
                if .now >= looksAt, condition.problem == nil {
                    looksAt = .now + Self.markPause
                    try await lookAtMarks()
                }
                if .now >= tidiesAt, condition.problem == nil {
                    let began = ContinuousClock.now
                    tidiesAt = began + .seconds(.random(in: 3_000...4_200))
                    idle = try await tidy(idleBefore: idle, now: bucket.now())
                    tidiesAt = max(tidiesAt, .now + min((.now - began) * Self.tidyPauseFactor, Self.longestTidyPause))
                }
            } catch {
                report(error)
                tidiesAt = min(tidiesAt, .now + Self.markPause)
            }
            // An object store does not tell when it works again.
            try? await Task.sleep(for: Self.problemPause)
        }
    }

    /// Tries everything that the servers need to do with the bucket. So operators hear of a wrong setting before somebody adds a picture.
    func check() async {
        var problem: BlobFailure?
        do throws(BlobFailure) {
            try await bucket.put(mark.name, mark.content, hash: mark.hash)
            try await lookAtMarks()
            // There is no such object. Deleting it needs the same right as deleting others.
            try await bucket.delete("\(ClusterMark.prefix)none")
        } catch {
            problem = error
        }
        // If this server stops, the unfinished check says nothing about the bucket.
        guard !Task.isCancelled else { return }
        let former = state.withLock { state in
            defer { state.problem = problem?.description }
            return state.problem
        }
        if let problem {
            if former != problem.description { log.withLock { $0 }("pictures: \(problem)") }
        } else if former != nil {
            log.withLock { $0 }("pictures: the object store works again")
        }
    }

    /// Looks for the marks of other clusters, and writes this one's if it is missing. Throws if strangers can read that.
    private func lookAtMarks() async throws(BlobFailure) {
        note(try await bucket.list(ClusterMark.prefix))
        try await privacy.requireNow()
    }

    private func note(_ objects: [BucketClient.ListedObject]) {
        let others = mark.others(among: objects.map(\.name))
        let isNews = state.withLock { state in
            defer { state.otherMarks = others }
            return state.otherMarks != others
        }
        guard isNews else { return }
        let names = others.joined(separator: ", ")
        log.withLock { $0 }(
            others.isEmpty
                ? "pictures: no other cluster uses \(bucket.bucket.url) any more"
                : "pictures: another cluster uses \(bucket.bucket.url), too, so no unused pictures are deleted there."
                    + " Give one of them another folder in \(bucket.bucket.setting)."
                    + " If the other cluster is gone, as after a restore, delete its mark in the bucket: \(names)")
    }

    // MARK: - Tidying

    /// - Parameter idleBefore: the blobs that had no references the last time. Others are not deleted.
    /// - Returns: the blobs that have no references now.
    func tidy(
        idleBefore: Set<BlobID>, now: Int, blobsPerPart: Int = blobsPerPart
    ) async throws(BlobFailure) -> Set<BlobID> {
        guard let references = references.withLock({ $0 }) else { return [] }
        let (bucket, wasConfirmed) = (bucket.inBackground, references.isConfirmed)
        let limit = RequestSignature.text(now - Self.graceSeconds, "%Y-%m-%dT%H:%M:%S")
        var (idle, left) = (Set<BlobID>(), Set<BlobID>())
        for (beginning, folders) in Self.parts(of: references, each: blobsPerPart) {
            // Read the references before the list, because a blob that is referred to later may be missing in the list.
            guard references.isCurrent, case let wanted = Set(folders.flatMap(references.blobs)), references.isCurrent
            else { return [] }
            let objects = try await bucket.list(beginning)
            if beginning.isEmpty { note(objects) }
            let blobs = objects.compactMap { object in BlobID(object.name).map { (id: $0, object: object) } }
            try await repair(blobs.filter { wanted.contains($0.id) })
            left.formUnion(try await move(wanted.subtracting(blobs.map(\.id))))
            idle.formUnion(blobs.filter { $0.object.written < limit && !wanted.contains($0.id) }.map(\.id))
        }
        unmoved.withLock { [left] in $0 = left }
        // The servers' disks need to keep no other blobs.
        if wasConfirmed { former.refer(.all(BlobSet(left))) }

        let old = idle.intersection(idleBefore)
        // Forget what is idle. So there is time for a mark to come back that somebody has deleted by mistake.
        guard condition.otherMarks.isEmpty else { return [] }
        guard !old.isEmpty, references.isConfirmed else { return idle }
        // Moving blobs may have taken hours. Another cluster that was restored in the meantime may need what is idle here.
        note(try await bucket.list(ClusterMark.prefix))
        guard condition.otherMarks.isEmpty else { return [] }
        for id in old where references.isUnused(id) {
            // Somebody may have added the same blob again since the list was made. If that happens between this question and the deletion, the server
            // that added the blob puts it back: see `move`.
            let name = id.description
            guard let object = try await bucket.list(name).first(where: { $0.name == name }), object.written < limit
            else { continue }
            try await bucket.delete(name)
        }
        return idle.subtracting(old)
    }

    /// The beginnings of names by which the bucket is listed, each with the folders of its blobs.
    private static func parts(of references: any ReferredBlobs, each limit: Int) -> [(String, [UInt8])] {
        let folders = Array(UInt8.min...UInt8.max)
        let count = folders.reduce(0) { $0 + references.summary(ofFolder: $1).count }
        let digits = count <= limit ? 0 : count <= 16 * limit ? 1 : 2
        return Dictionary(grouping: folders) { String(BlobID.name(ofFolder: $0).prefix(digits)) }.sorted {
            $0.key < $1.key
        }
    }

    /// Compares the bucket with this server's copies, and replaces objects that were damaged.
    private func repair(_ blobs: [(id: BlobID, object: BucketClient.ListedObject)]) async throws(BlobFailure) {
        let copies = recent.all
        for (id, object) in blobs {
            guard let copy = copies[id] else { continue }
            if try await isSound(object, id, copy) {
                recent.note(object.version, of: id)
            } else if try await repairObject(id, copy.file) {
                log.withLock { $0 }("pictures: the object \(id) was damaged in the object store, and is repaired")
            }
        }
    }

    private func isSound(
        _ object: BucketClient.ListedObject, _ id: BlobID, _ copy: RecentBlobs.Copy
    ) async throws(BlobFailure) -> Bool {
        guard object.byteCount ?? copy.file.byteCount == copy.file.byteCount else { return false }
        guard let old = copy.version, let new = object.version, old != new else { return true }
        // Somebody wrote the object again. Most likely, another server added the same picture.
        return try await bucket.inBackground.get(id.description).map { BlobID(of: $0.content) } == id
    }

    /// Puts a copy of a blob into the bucket.
    /// - Returns: false if the copy cannot be read, or is damaged itself.
    func repairObject(_ id: BlobID, _ copy: any OpenBlob) async throws(BlobFailure) -> Bool {
        guard let content = try? await copy.bytes(), BlobID(of: content) == id else { return false }
        recent.note(try await bucket.inBackground.put(id, content), of: id)
        return true
    }

    /// Puts blobs into the bucket that are missing there: older ones from the servers' disks, and those that somebody deleted.
    /// - Returns: the blobs that could not be read.
    private func move(_ missing: Set<BlobID>) async throws(BlobFailure) -> Set<BlobID> {
        var left = missing
        for id in missing {
            var copy: (any OpenBlob)? = recent[id]
            if copy == nil { copy = try? await former.open(id) }
            // If a blob cannot be read now, the others still move.
            guard let copy, try await repairObject(id, copy) else { continue }
            former.release(id)
            left.remove(id)
        }
        return left
    }
}
