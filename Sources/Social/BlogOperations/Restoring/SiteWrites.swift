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

    private var ids: Set<TupleID> = []
    /// The tuples without a lease. If one is gone, somebody has removed it.
    private var lasting: [TupleID] = []
    /// The newest post, or tuple of a program.
    private var lastContent = TupleID.zero
    /// The newest write, without the changes that a restore has repeated.
    private var last = TupleID.zero
    /// The id of the tuple that the last restore or rollback wrote. Lower ids are from the history before it.
    private var origin = TupleID.zero
    /// The time of the state with which a restore began, by the clock that made that state's ids.
    private var start = WallTime.epoch
    /// Whether the history began with a restore or a rollback, and has had no write since.
    package private(set) var isUnused = false

    package init() {}

    /// Add the tuples in the order of their ids.
    package mutating func add(_ stored: StoredTuple, in space: String, isLeased: Bool) {
        if space == BlogSpaces.settings, let origin = SiteOrigin(stored.tuple.fields) {
            // A restore writes this tuple last. It writes no posts, but repeats suspensions and blocks.
            if origin.rolledBack == nil { (last, start) = (lastContent, origin.reach?.stateTime ?? .epoch) }
            (self.origin, isUnused) = (stored.id, true)
        }
        let isContent =
            space == BlogSpaces.posts || !Self.siteSpaces.contains(space)
            || space == BlogSpaces.limited && PostTuple.layout.matches(stored.tuple.fields)
        guard isContent || Self.isByPeople(stored, in: space) else { return }
        ids.insert(stored.id)
        (last, isUnused) = (stored.id, false)
        if isContent { lastContent = stored.id }
        if !isLeased { lasting.append(stored.id) }
    }

    private static func isByPeople(_ stored: StoredTuple, in space: String) -> Bool {
        switch space {
        case BlogSpaces.accounts, BlogSpaces.limited, BlogSpaces.relations, BlogSpaces.reports, BlogSpaces.topics: true
        case BlogSpaces.credentials: PasswordRecord.layout.matches(stored.tuple.fields)
        case BlogSpaces.own:
            switch Fact(stored.tuple.fields) {
            case .block?, .mute?, .bookmark?: true
            default: false
            }
        case BlogSpaces.audit: !ignoredAudit.contains(AuditRecord(stored)?.what ?? "")
        default: false
        }
    }

    /// Whether this state has a write or a deletion that another state of the site lacks.
    package func hasChanges(beyond other: SiteWrites) -> Bool {
        let shared = ids.lazy.filter { other.ids.contains($0) }.max() ?? .zero
        // A deletion of the newest shared tuples lowers that id. So also ask with which tuples each history began.
        func wasHere(_ id: TupleID) -> Bool {
            id <= shared || id.milliseconds <= start.milliseconds || id < other.origin && !isUnused
        }
        return last > shared || other.lasting.contains { wasHere($0) && !ids.contains($0) }
    }
}
