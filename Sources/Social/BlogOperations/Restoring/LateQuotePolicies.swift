import BlogIndexing
import BlogModel
import TupleSpace

/// Each member's newest entries in `LocalPosts.lateQuotePolicies`.
struct LateQuotePolicies: Sendable {
    /// The rows that are read under the index's lock in one go.
    private static let rowsAtOnce = 1_000

    private let perMember: Int
    /// The ids of the tuples, ascending.
    private(set) var listed: [AccountName: [TupleID]] = [:]
    /// For each member who has more, the newest id that is not listed.
    private(set) var unlisted: [AccountName: TupleID] = [:]
    private var next: TupleID = .zero

    init(perMember: Int = 5_000) { self.perMember = perMember }

    /// Once a member has exceeded the limit, this reads only new rows. So a flood is read once, and not for each state.
    mutating func update(from index: BlogIndex) {
        if unlisted.isEmpty { (listed, next) = ([:], .zero) }
        listed = listed.mapValues { ids in index.read { ids.filter($0.localPosts.hasLateQuotePolicy) } }
        while case let rows = rows(of: index), let last = rows.last {
            next = last.id.next
            for (owner, own) in Dictionary(grouping: rows, by: \.owner) {
                let ids = (listed[owner] ?? []) + own.map(\.id)
                listed[owner] = ids.suffix(perMember)
                if let newest = ids.dropLast(perMember).last { unlisted[owner] = newest }
            }
        }
    }

    private func rows(of index: BlogIndex) -> [(id: TupleID, owner: AccountName)] {
        index.read { $0.localPosts.lateQuotePolicies(Self.rowsAtOnce, from: next) }
    }
}
