import TupleSpace

/// The index's data about posts whose tuples are in `BlogSpaces.limited`.
struct LimitedTable: Sendable {
    private struct Row: BitwiseCopyable, Sendable {
        var tuple: UInt64
        var topic: Int32
        var details: Int32
        /// The place in `visibilities`.
        var visibility: UInt8
        var isBackfilled: Bool
        var isMembersOnly: Bool
    }

    private var rows = IDTable<Row>()
    private var topics = SharedValues<String>()
    private var details = SharedValues<PostDetails>()
    /// Posts without an audience have no entry.
    private(set) var audiences: [UInt64: Set<AccountName>] = [:]
    /// The number of audiences that name each user.
    private(set) var addressees: [AccountName: Int] = [:]

    var isEmpty: Bool { rows.isEmpty }

    subscript(id: UInt64) -> BlogIndex.Limited? {
        get {
            guard let row = rows[id] else { return nil }
            return .init(
                tuple: row.tuple, visibility: Self.visibility(row), audience: audiences[id] ?? [],
                topic: topics[row.topic] ?? "", details: details[row.details] ?? PostDetails(),
                isBackfilled: row.isBackfilled)
        }
        set {
            if let old = rows.removeValue(forKey: id) {
                topics.remove(old.topic)
                details.remove(old.details)
            }
            for name in audiences[id] ?? [] { addressees.add(-1, to: name) }
            for name in newValue?.audience ?? [] { addressees.add(1, to: name) }
            audiences[id] = newValue.flatMap { $0.audience.isEmpty ? nil : $0.audience }
            guard let newValue else { return }
            let visibility = Self.visibilities.firstIndex(of: newValue.visibility) ?? 0
            rows[id] = Row(
                tuple: newValue.tuple, topic: topics.add(newValue.topic),
                details: details.add(newValue.details, isCommon: newValue.details.areCommon),
                visibility: UInt8(visibility), isBackfilled: newValue.isBackfilled,
                isMembersOnly: newValue.details.isMembersOnly)
        }
    }

    private static let visibilities = Visibility.allCases
    private static func visibility(_ row: Row) -> Visibility { visibilities[Int(row.visibility)] }

    /// The same as `self[id]?.visibility`, but faster.
    func visibility(of id: UInt64) -> Visibility? { rows[id].map(Self.visibility) }

    func isMembersOnly(_ id: UInt64) -> Bool { rows[id]?.isMembersOnly ?? false }

    mutating func removeValue(forKey id: UInt64) -> BlogIndex.Limited? {
        defer { self[id] = nil }
        return self[id]
    }

    /// The posts in a topic that everybody who may read the topic may read.
    /// - Parameter key: the key of the topic.
    func open(inTopic key: String) -> [UInt64] {
        var found: [UInt64] = []
        rows.forEach { id, row in
            if !Self.visibility(row).isClosed, topics[row.topic] == key { found.append(id) }
        }
        return found
    }
}
