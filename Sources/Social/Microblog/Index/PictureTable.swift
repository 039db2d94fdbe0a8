import Blobs
import TupleSpace

/// The stored pictures, and the blobs with their bytes.
struct PictureTable: Sendable {
    private(set) var records: [UInt64: PictureRecord] = [:]
    /// Pictures whose bytes are in their tuples, as release 0.1.0 stored them.
    private(set) var inTuples: Set<UInt64> = []
    /// Videos and sounds that need a conversion, with their owners.
    private(set) var pending: [UInt64: AccountName] = [:]
    /// The site's custom emoji, by code.
    private(set) var emoji: [String: UInt64] = [:]
    /// The site's logo, icon and cover.
    private(set) var site: [SitePicture.Kind: SitePicture] = [:]
    /// The storage that each owner uses.
    private(set) var usage: [AccountName: PictureUsage] = [:]
    /// The pictures of reported posts, each with the ids of the copies that have it: see `ReportedPost`.
    private(set) var reported: [UInt64: [UInt64: PictureRecord]] = [:]
    private(set) var blobs = BlobTable()

    /// - Parameter record: nil if the picture is gone. Repeated calls change nothing.
    mutating func set(_ id: UInt64, _ record: PictureRecord?) {
        if let former = records[id], emoji[former.description] == id { emoji[former.description] = nil }
        if let record, record.owner == PictureService.emojiOwner { emoji[record.description] = id }
        if records[id]?.owner == SitePicture.owner { site = site.filter { $0.value.id.rawValue != id } }
        if let record, let picture = SitePicture(record, id: id) { site[picture.kind] = picture }
        if let former = records[id] {
            usage[former.owner]? -= former
            if usage[former.owner]?.count == 0 { usage[former.owner] = nil }
        }
        if let record { usage[record.owner, default: PictureUsage()] += record }
        let (old, new) = (records[id]?.files?.blobs ?? [], record?.files?.blobs ?? [])
        records[id] = record
        pending[id] = record?.isProcessing == true ? record?.owner : nil
        if let record, record.files == nil { inTuples.insert(id) } else { inTuples.remove(id) }
        blobs.refer(to: new, insteadOf: old)
    }

    mutating func set(_ copy: ReportedPost, isPresent: Bool) {
        for (picture, record) in copy.pictures {
            let old = reported[picture]?[copy.tuple.rawValue]?.files?.blobs ?? []
            reported[picture, default: [:]][copy.tuple.rawValue] = isPresent ? record : nil
            if reported[picture]?.isEmpty ?? false { reported[picture] = nil }
            blobs.refer(to: isPresent ? record.files?.blobs ?? [] : [], insteadOf: old)
        }
    }

    mutating func takeChanges() -> [BlobReferences] { blobs.takeChanges() }
}
