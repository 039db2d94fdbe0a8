import BlogModel
import TupleSpace

/// Remembers the first events of readers, and the posts of those events, because most pages show some. Any change of an event must clear it.
///
/// It holds only candidates, so blocks and rights need not clear it.
final class KnownAgendas: IndexTable {
    typealias Candidate = (post: TupleID, isExpected: Bool, isWeekly: Bool)

    struct Agenda {
        let groups: [GroupPostTable.Number]
        let events: [Candidate]
        /// When the first of these events is over.
        let end: WallTime
    }

    /// A table starts again when it is full.
    static let limits: (readers: Int, eventsPerReader: Int, posts: Int) = (5_000, 100, 200)

    @exclusivity(unchecked) private(set) var agendas: [AccountName: Agenda] = [:]
    @exclusivity(unchecked) private(set) var posts: [TupleID: TitledEvent] = [:]
    /// Grows with each change of an event.
    @exclusivity(unchecked) private(set) var version = 0

    func remember(_ agenda: Agenda, of name: AccountName) {
        if agendas.count >= Self.limits.readers { agendas = [:] }
        agendas[name] = agenda
    }

    func remember(_ event: TitledEvent) {
        if posts.count >= Self.limits.posts { posts = [:] }
        posts[event.status.id] = event
    }

    func forget(_ name: AccountName) { agendas[name] = nil }
    func forgetAll() { (agendas, posts, version) = ([:], [:], version + 1) }
}

/// One of a reader's next events. Its status is that of any reader, and serves only to apply filters.
/// Its dates are its own, and then the later weeks that are not cancelled.
package typealias TitledEvent = (title: String, dates: [Occasion], status: Status)
