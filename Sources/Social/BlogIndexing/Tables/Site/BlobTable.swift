import Blobs

/// The blobs that pictures use. Uploads of the same file share one.
final class BlobTable: IndexTable {
    private struct Row: FlatRow {
        var key: BlobID
        /// The number of pictures that use the blob.
        var uses: UInt64
    }

    private let rows = StoredTable<Row>()
    /// By folder.
    private let summaries = StoredIDTable<UInt64, BlobSummary>()
    /// Changes that the blob store has not heard of yet; nil while it need not hear of any, as when an index is loaded.
    @exclusivity(unchecked) private var changes: [BlobReferences]?

    func contains(_ blob: BlobID) -> Bool { rows[blob] != nil }
    func summary(ofFolder folder: UInt8) -> BlobSummary { summaries[UInt64(folder)] ?? BlobSummary() }

    /// The lowest blobs of a range.
    func first(_ limit: Int, in range: ClosedRange<BlobID>) -> [BlobID] {
        var found: [BlobID] = []
        rows.forEach(from: range.lowerBound, to: range.upperBound) { row in
            found.append(row.key)
            return found.count < limit
        }
        return found
    }

    func refer(to new: Set<BlobID>, insteadOf old: Set<BlobID>) {
        for blob in new.subtracting(old) {
            let uses = rows[blob]?.uses ?? 0
            rows.set(Row(key: blob, uses: uses + 1))
            if uses == 0 { note(blob, isPresent: true) }
        }
        for blob in old.subtracting(new) {
            guard let uses = rows[blob]?.uses else { continue }
            if uses > 1 {
                rows.set(Row(key: blob, uses: uses - 1))
            } else {
                rows.remove(blob)
                note(blob, isPresent: false)
            }
        }
    }

    private func note(_ blob: BlobID, isPresent: Bool) {
        var summary = summary(ofFolder: blob.folder)
        summary.change(blob, isPresent: isPresent)
        summaries[UInt64(blob.folder)] = summary.count > 0 ? summary : nil
        changes?.append(isPresent ? .added(blob) : .removed(blob))
    }

    /// Changes are noted from the first call on.
    func takeChanges() -> [BlobReferences] {
        defer { changes = [] }
        return changes ?? []
    }
}

/// The blobs of an index, as the blob store reads them. The index owns the store, so the store must not keep the index alive.
struct IndexedBlobs: ReferredBlobs {
    /// The blobs that are read under the index's lock in one go.
    private static let atOnce = 1_000

    weak var index: BlogIndex?

    var isCurrent: Bool { index?.isServing ?? false }

    var isConfirmed: Bool { index?.mayDeleteBlobs() ?? false }

    func contains(_ id: BlobID) -> Bool { index?.read { $0.media.blobs.contains(id) } ?? false }

    func summary(ofFolder folder: UInt8) -> BlobSummary {
        index?.read { $0.media.blobs.summary(ofFolder: folder) } ?? BlobSummary()
    }

    func blobs(inFolder folder: UInt8) -> [BlobID] {
        let range = BlobID.range(ofFolder: folder)
        var found: [BlobID] = []
        while true {
            let rest = (found.last ?? range.lowerBound)...range.upperBound
            let next = index?.read { $0.media.blobs.first(Self.atOnce, in: rest) } ?? []
            found += next.dropFirst(next.first == found.last ? 1 : 0)
            if next.count < Self.atOnce { return found }
        }
    }
}
