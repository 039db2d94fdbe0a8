import BlogIndexing
import BlogModel
import TupleSpace

/// Each member's newest entries in `LocalPosts.lateQuotePolicies`.
struct LateQuotePolicies: Sendable {
    /// The rows that are read under the index's lock in one go.
    private static let rowsAtOnce = 1_000

    /// The ids of the tuples, ascending.
    private(set) var listed: [AccountName: [TupleID]] = [:]
    /// For each member who has more, the newest id that is not listed.
    private(set) var unlisted: [AccountName: TupleID] = [:]

    init(in index: BlogIndex, perMember: Int) {
        var next = TupleID.zero
        while case let rows = index.read({ $0.localPosts.lateQuotePolicies(Self.rowsAtOnce, from: next) }),
            let last = rows.last
        {
            next = last.id.next
            for (owner, own) in Dictionary(grouping: rows, by: \.owner) {
                let ids = (listed[owner] ?? []) + own.map(\.id)
                listed[owner] = ids.suffix(perMember)
                if let newest = ids.dropLast(perMember).last { unlisted[owner] = newest }
            }
        }
    }

}
