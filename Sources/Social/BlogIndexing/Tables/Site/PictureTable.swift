import Blobs
import BlogModel
import TupleSpace

/// The stored pictures, and the blobs with their bytes.
///
/// All else follows from `records` and `reported`. A blob is in use while either of them refers to it, so a reported
/// picture outlasts its post. The dictionaries are small, and `reopen` fills them from the index file.
package final class PictureTable: IndexTable {
    private struct Share: StorableValue {
        var owner: AccountName
        var usage: PictureUsage

        var stored: Value { .list([.name(owner), .int(Int64(usage.count)), .int(Int64(usage.bytes))]) }

        init(owner: AccountName, usage: PictureUsage) { (self.owner, self.usage) = (owner, usage) }

        init?(stored: Value) {
            guard case .list(let list) = stored, list.count == 3, let owner = list[0].name, let count = list[1].int,
                let bytes = list[2].int
            else { return nil }
            self.init(owner: owner, usage: PictureUsage(count: count, bytes: bytes))
        }
    }

    private let records = StoredValues<TupleID, PictureRecord>()
    /// Pictures whose bytes are in their tuples, as release 0.1.0 stored them.
    private let inTuples = StoredIDs<TupleID>()
    let blobs = BlobTable()
    /// Videos and sounds that need a conversion, with their owners.
    @exclusivity(unchecked) private var pending: [TupleID: AccountName] = [:]
    /// The site's custom emoji, by code.
    @exclusivity(unchecked) private var emoji: [String: TupleID] = [:]
    /// The site's logo, icon and cover.
    @exclusivity(unchecked) private var site: [SitePicture.Kind: SitePicture] = [:]
    /// The storage that each owner uses.
    @exclusivity(unchecked) private var usage: [AccountName: PictureUsage] = [:]
    /// The pictures of reported posts, each with the ids of the copies that have it: see `ReportedPost`.
    @exclusivity(unchecked) private var reported: [TupleID: [TupleID: PictureRecord]] = [:]

    /// The pictures that belong into `pending`, `emoji` or `site`.
    private let special = StoredIDs<TupleID>()
    /// These two are by the hash of the owner.
    private let shares = StoredValues<UInt64, Share>()
    private let owned = StoredLists()
    private let hash = StoredHash()

    package var emojiCount: Int { emoji.count }
    /// The videos and sounds that wait for their conversion.
    package var conversions: [(id: TupleID, owner: AccountName)] { pending.map { ($0.key, $0.value) } }

    // Callers sort these snapshots after they have released the index's lock.
    package var allEmoji: [String: TupleID] { emoji }
    package var usageByOwner: [AccountName: PictureUsage] { usage }

    package subscript(id: TupleID) -> PictureRecord? { records[id] }
    func reportedCopy(of id: TupleID) -> PictureRecord? { reported[id]?.values.first }
    func pictures(of owner: AccountName) -> StoredList { owned.list(hash.of(equal: owner.text)) }
    package func usage(of owner: AccountName) -> PictureUsage { usage[owner] ?? PictureUsage() }
    func emoji(named code: String) -> TupleID? { emoji[code] }
    package func siteLook(with theme: Theme?) -> SiteLook { SiteLook(theme: theme, pictures: site) }
    package func awaitsConversion(_ id: TupleID) -> Bool { pending[id] != nil }
    package func conversionCount(of owner: AccountName) -> Int { pending.values.count { $0 == owner } }
    package func oldestInTuples(_ limit: Int) -> [TupleID] { inTuples.lowest(limit) }

    func reopen() {
        for id in special.lowest(.max) { list(id, records[id], insteadOf: nil) }
        var all: [AccountName: PictureUsage] = [:]
        shares.forEach { _, share in
            all[share.owner] = share.usage
            return true
        }
        usage = all
    }

    /// - Parameter record: nil if the picture is gone. Repeated calls change nothing.
    func set(_ id: TupleID, _ record: PictureRecord?) {
        let former = records[id]
        records[id] = record
        list(id, record, insteadOf: former)
        if let former { count(id, former, isPresent: false) }
        if let record { count(id, record, isPresent: true) }
        let isSpecial = record.map {
            $0.isProcessing || [PictureRecord.emojiOwner, SitePicture.owner].contains($0.owner)
        }
        special.set(id, isPresent: isSpecial ?? false)
        inTuples.set(id, isPresent: record != nil && record?.files == nil)
        blobs.refer(to: record?.files?.blobs ?? [], insteadOf: former?.files?.blobs ?? [])
    }

    private func list(_ id: TupleID, _ record: PictureRecord?, insteadOf former: PictureRecord?) {
        if let former, emoji[former.description] == id { emoji[former.description] = nil }
        if let record, record.owner == PictureRecord.emojiOwner { emoji[record.description] = id }
        if former?.owner == SitePicture.owner { site = site.filter { $0.value.id != id } }
        if let record, let picture = SitePicture(record, id: id) { site[picture.kind] = picture }
        pending[id] = record?.isProcessing == true ? record?.owner : nil
    }

    private func count(_ id: TupleID, _ record: PictureRecord, isPresent: Bool) {
        let key = hash.of(equal: record.owner.text)
        var share = Share(owner: record.owner, usage: usage[record.owner] ?? PictureUsage())
        if isPresent { share.usage += record } else { share.usage -= record }
        usage[record.owner] = share.usage.count > 0 ? share.usage : nil
        shares[key] = share.usage.count > 0 ? share : nil
        owned.set(id, in: key, isPresent: isPresent)
    }

    func set(_ copy: ReportedPost, isPresent: Bool) {
        for (picture, record) in copy.pictures {
            let old = reported[picture]?[copy.tuple]?.files?.blobs ?? []
            reported[picture, default: [:]][copy.tuple] = isPresent ? record : nil
            if reported[picture]?.isEmpty ?? false { reported[picture] = nil }
            blobs.refer(to: isPresent ? record.files?.blobs ?? [] : [], insteadOf: old)
        }
    }

    func takeChanges() -> [BlobReferences] { blobs.takeChanges() }
}

extension PictureRecord: StorableValue {
    /// The bytes of a picture in a tuple stay there.
    var stored: Value { .list(fields(files == nil ? .bytes([]) : nil)) }

    init?(stored: Value) {
        guard case .list(let fields) = stored else { return nil }
        self.init(fields)
    }
}
