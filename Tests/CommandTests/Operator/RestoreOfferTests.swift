import Microblog
import Raft
import Testing
import TupleSpace

@testable import starling

/// The state of a site, as its tuples.
private struct State {
    var tuples: [(stored: StoredTuple, space: String)] = []
    var cluster = "c1"
    /// The site's clock, in seconds.
    var now: UInt64 = 1_000
    var start: WallTime?

    private var time: WallTime { WallTime(seconds: now) }

    func writing(_ fields: [Value], to space: String, after seconds: UInt64 = 10) -> State {
        var next = self
        next.now += seconds
        // As in a real state, a clock that is behind does not lower the ids.
        let id = max(next.time.milliseconds << 16, (tuples.last?.stored.id.rawValue ?? 0) + next.time.milliseconds)
        next.tuples.append((StoredTuple(id: TupleID(id), tuple: Tuple(fields)), space))
        return next
    }

    func posting(_ text: String, topic: String = "news") -> State {
        writing(PostTuple.plain(user: "ada", topic: topic, message: text).fields, to: BlogSpaces.posts)
    }

    func auditing(_ what: String) -> State {
        writing([what, "ada", "", ""].map { Value.string($0) }, to: BlogSpaces.audit)
    }

    func deleting(_ text: String) -> State {
        var next = idling()
        next.tuples.removeAll { $0.stored.tuple.fields.last == .string(text) }
        return next
    }

    func idling() -> State { writing([.string("time")], to: BlogSpaces.settings) }

    /// - Parameter recordsStart: false for a restore by a release before 0.5.0.
    func restored(at clock: UInt64, recordsStart: Bool = true) -> State {
        var next = self
        (next.now, next.start) = (clock, recordsStart ? time : nil)
        var origin = SiteOrigin(cluster: cluster, restored: next.time)
        origin.reach = next.start.map { RestoreReach(stateTime: $0, knownUntil: $0) }
        // The restore repeats a suspension.
        return next.auditing("suspend").beginning(origin)
            .auditing("restore the site").auditing("sign-in").auditing("reopen the site")
    }

    func rolledBack(at clock: UInt64) -> State {
        var (next, origin) = (self, SiteOrigin(cluster: cluster, restored: .epoch))
        (next.now, next.start, origin.rolledBack) = (clock, nil, WallTime(seconds: clock))
        return next.beginning(origin)
    }

    private func beginning(_ origin: SiteOrigin) -> State {
        var next = self
        next.tuples.removeAll { SiteOrigin($0.stored.tuple.fields) != nil }
        return next.writing(origin.fields, to: BlogSpaces.settings)
    }

    func history(named name: String) -> HistoryComparison.History {
        var writes = SiteWrites()
        for (stored, space) in tuples { writes.add(stored, in: space, isLeased: space == BlogSpaces.audit) }
        let history = SiteHistory(of: cluster, settings: tuples.map(\.stored.tuple.fields))
        return .init(offer: RestoreOffer(history: history, backups: [name], time: time), start: start, writes: writes)
    }

    var summary: SiteSummary {
        var builder = SiteSummary.Builder()
        for (stored, space) in tuples { builder.add(stored, in: space) }
        return builder.finish(ClockCorrections())
    }
}

@Suite("The offers for a restore")
struct RestoreOfferTests {
    /// The clock of the restored site is right, or far behind.
    private static let clocks: [UInt64] = [5_003, 3]
    private let early = State().posting("one").posting("two")
    private var late: State { early.posting("three") }

    /// - Returns: the position of the state that needs no question.
    private func choice(_ states: State...) -> Int? {
        let histories = states.enumerated().map { $1.history(named: "\($0)") }
        let (forwards, backwards) = (HistoryComparison(histories), HistoryComparison(histories.reversed()))
        #expect(forwards.offers.choice == backwards.offers.choice)
        return forwards.offers.choice.flatMap { Int($0.backups[0]) }
    }

    @Test("A restore of everything continues the site, whatever happens then", arguments: clocks)
    func descent(clock: UInt64) {
        let second = late.restored(at: clock)
        #expect(choice(late, second.posting("four")) == 1)
        #expect(choice(late, second.deleting("three")) == 1)
        #expect(
            choice(late, second.posting("four"), second.posting("four").restored(at: clock + 101).posting("5")) == 2)
        #expect(choice(late, late.restored(at: clock, recordsStart: false).posting("four")) == 1)
        #expect(choice(late.idling(), second.posting("four")) == 1, "the old machine ran on without posts")
    }

    @Test("A test copy, a wrong restore or an image in which nobody wrote is never taken", arguments: clocks)
    func unused(clock: UInt64) {
        for copy in [early.restored(at: clock).idling(), early.rolledBack(at: clock)] {
            #expect(choice(late, copy) == 0)
            #expect(choice(early.idling(), copy) == 0)
            #expect(choice(early.auditing("suspend"), copy) == 0)
            #expect(choice(early.deleting("one"), copy) == 0)
            #expect(choice(early.deleting("two"), copy) != 1)
            #expect(choice(late, copy, late.restored(at: clock + 101).posting("four")) == 2)
        }
    }

    @Test("Nothing is chosen if each history has a change that the other lacks", arguments: clocks)
    func rivals(clock: UInt64) {
        for copy in [early.restored(at: clock), early.rolledBack(at: clock)] {
            let changed = [
                copy.posting("a test"), copy.deleting("one"), copy.auditing("suspend"),
                copy.writing([.string("a job")], to: "jobs"),
            ]
            for other in changed { #expect(choice(late, other) == nil) }
        }
        let twins = [clock, clock + 101].map { late.restored(at: $0).posting("four") }
        #expect(choice(late, twins[0], twins[1]) == nil)
    }

    @Test("A removal is a change, also that of the newest tuple that two histories share", arguments: clocks)
    func removals(clock: UInt64) {
        let following = early.writing(["follow", "ada", "bea"].map { Value.string($0) }, to: BlogSpaces.relations)
        for (site, removed) in [(early, "two"), (following, "bea"), (following.posting("more"), "bea")] {
            let copy = site.restored(at: clock)
            #expect(choice(site.idling(), copy.posting("a test")) == 1)
            #expect(choice(site.deleting(removed), copy.posting("a test")) == nil)
            #expect(choice(site.deleting(removed), site.rolledBack(at: clock).posting("a test")) == nil)
            #expect(choice(site.posting("three"), copy.deleting(removed)) == nil)
        }
    }

    @Test("Nothing is chosen between two sites, or beside a history that cannot be read")
    func unknown() {
        var other = State()
        other.cluster = "c2"
        #expect(choice(late, other) == nil)
        var copy = early.restored(at: 5_003).history(named: "copy")
        #expect(HistoryComparison([late.history(named: "site"), copy]).offers.choice != nil)
        copy.writes = nil
        #expect(HistoryComparison([late.history(named: "site"), copy]).offers.choice == nil)
    }

    @Test("An offer quotes the last post only if visitors could read it")
    func lastPost() {
        #expect(late.summary.lastPost == .init(time: WallTime(seconds: 1_030), author: "ada", text: "three"))
        #expect(early.posting("two\nlines").summary.lastPost?.text == "two lines")
        let message: [Value] = [
            .string("ada"), .string("news"), .string("a secret"), .int(0), .map(["visibility": .string("direct")]),
        ]
        let hidden = [
            early.writing(message, to: BlogSpaces.limited),
            late.writing(SiteAccess.closed.fields, to: BlogSpaces.settings),
            late.writing([.string(TopicRight.isPrivate), .string("news")], to: BlogSpaces.topics),
        ]
        for state in hidden {
            #expect(state.summary.lastPost == .init(time: WallTime(seconds: 1_030), author: "ada", text: nil))
        }
    }
}
