import TupleSpace

/// The receipts of activities that have reached only some inboxes of an instance. They are stored in parts, so that a
/// write stays small however many inboxes there are.
struct ReceiptLedger: Sendable {
    private static let receiptsPerPart = 64

    /// By activity and instance, in the order of their parts.
    private var records: [TupleID: [String: [ReachedRecord]]] = [:]
    /// The records that may differ from the stored ones.
    var unrecorded: Set<ReachedRecord.Key> = []

    init(_ stored: [ReachedRecord] = []) {
        for record in stored.sorted(by: { $0.key.part < $1.key.part }) {
            records[record.key.entry, default: [:]][record.key.host, default: []].append(record)
        }
    }

    func receipts(for entry: TupleID, at host: String) -> [InboxReceipt] {
        records[entry]?[host]?.flatMap(\.receipts) ?? []
    }

    func isPartlyDelivered(to host: String) -> LateActivities.IsPartlyDelivered { { records[$0]?[host] != nil } }

    func record(_ key: ReachedRecord.Key) -> ReachedRecord? { records[key.entry]?[key.host]?.last { $0.key == key } }

    mutating func add(_ receipt: InboxReceipt, for entry: TupleID, at host: String) {
        var parts = records[entry]?.removeValue(forKey: host) ?? []
        if parts.last?.receipts.count ?? .max >= Self.receiptsPerPart {
            let part = parts.last.map { $0.key.part + 1 } ?? 0
            parts.append(ReachedRecord(key: .init(host: host, entry: entry, part: part), receipts: []))
        }
        parts[parts.count - 1].receipts.append(receipt)
        unrecorded.insert(parts[parts.count - 1].key)
        records[entry, default: [:]][host] = parts
    }

    mutating func remove(_ entry: TupleID, at host: String) {
        guard let parts = records[entry]?.removeValue(forKey: host) else { return }
        unrecorded.formUnion(parts.map(\.key))
        if records[entry]?.isEmpty == true { records[entry] = nil }
    }

    mutating func remove(_ entry: TupleID) {
        for parts in (records.removeValue(forKey: entry) ?? [:]).values { unrecorded.formUnion(parts.map(\.key)) }
    }
}
