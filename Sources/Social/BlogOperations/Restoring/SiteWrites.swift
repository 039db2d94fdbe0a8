import BlogModel
import RecordCoding
import TupleSpace

/// The tuples of a state that people or programs wrote, without those that a site writes while nobody uses it.
///
/// A tuple keeps its id in a restore, and later tuples have higher ids whatever the clocks say. So the highest id that two states of a site share
/// shows where their histories have parted.
package struct SiteWrites: Sendable {
    private static let siteSpaces = Set(Records.all.map(\.space))
    /// An admin causes these entries just by looking at a restored site.
    private static let ignoredAudit: Set = ["sign-in", "restore the site", "reopen the site"]
    private static let choices: Set = [FactKind.block.rawValue, FactKind.mute.rawValue, FactKind.bookmark.rawValue]

    private var ids: Set<TupleID> = []
    /// The posts and the programs' tuples that have no lease. If one is gone, somebody has removed it.
    private var lasting: [TupleID] = []
    /// The newest post, or tuple of a program.
    private var lastContent = TupleID.zero
    /// The newest write, without the changes that a restore has repeated.
    private var last = TupleID.zero
    /// Whether the history began with a restore or a rollback, and has had no write since.
    package private(set) var isUnused = false

    package init() {}

    /// Add the tuples in the order of their ids.
    package mutating func add(_ stored: StoredTuple, in space: String, isLeased: Bool) {
        if space == BlogSpaces.settings, let origin = SiteOrigin(stored.tuple.fields) {
            // A restore writes this tuple last. It writes no posts, but repeats suspensions and blocks.
            if origin.rolledBack == nil { last = lastContent }
            isUnused = true
        }
        let isContent =
            space == BlogSpaces.posts || !Self.siteSpaces.contains(space)
            || space == BlogSpaces.limited && PostTuple.layout.matches(stored.tuple.fields)
        guard isContent || Self.isByPeople(stored, in: space) else { return }
        ids.insert(stored.id)
        (last, isUnused) = (stored.id, false)
        guard isContent else { return }
        lastContent = stored.id
        if !isLeased { lasting.append(stored.id) }
    }

    private static func isByPeople(_ stored: StoredTuple, in space: String) -> Bool {
        switch space {
        case BlogSpaces.accounts, BlogSpaces.limited, BlogSpaces.relations, BlogSpaces.reports, BlogSpaces.topics: true
        case BlogSpaces.credentials: PasswordRecord.layout.matches(stored.tuple.fields)
        case BlogSpaces.own: choices.contains(stored.tuple.fields.first?.text ?? "")
        case BlogSpaces.audit: !ignoredAudit.contains(AuditRecord(stored)?.what ?? "")
        default: false
        }
    }

    /// Whether this state has a write or a deletion that another state of the site lacks.
    package func hasChanges(beyond other: SiteWrites) -> Bool {
        let shared = ids.lazy.filter { other.ids.contains($0) }.max() ?? .zero
        return last > shared || other.lasting.contains { $0 <= shared && !ids.contains($0) }
    }
}
