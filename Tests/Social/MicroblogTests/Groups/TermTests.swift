import BlogStore
import Testing
import TupleSpace

@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("A term of a weekly event")
struct TermTests {
    @Test("The agenda has twelve weeks at the usual local time, but only while the series can go on")
    func twelveWeeks() async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.change(as: club.bob) { $0.start = EventTime(club.start + .hours(1), offsetMinutes: 60) }
            let dates = try await club.term()
            #expect(dates.map(\.plan.start.clock) == ["20:00"] + Array(repeating: "19:00", count: 11))
            #expect(dates.last?.plan.start.localText == "2026-06-09T19:00" && dates.count(where: \.isCalculated) == 11)
            try await club.blog.groups.leave(club.group, as: club.carol)
            #expect(try await club.term().count == 1)
        }
    }

    @Test("People hear once of all ticked dates, and the site skips them", arguments: [false, true])
    func holidays(withNextDate: Bool) async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.setWeeks([1: true, 2: true], own: withNextDate ? true : nil, because: "Easter")
            let head =
                withNextDate
                ? "Cancelled: Rehearsal, Tuesday, Mar 24, 2026, 19:00\nEaster\n" : "Dates cancelled: Rehearsal"
            #expect(try await club.heard(by: "mallory") == [head + "\nCancelled: Mar 31, 2026 · Apr 7, 2026 (Easter)"])
            let before = try await club.term().dropFirst().map(\.plan.slot)
            #expect(try await club.dates(after: .hours(4)) == ["2026-04-14T19:00"])
            let after = try await club.term()
            #expect(after.prefix(3).map(\.plan.reason) == ["Easter", "Easter", ""] && after.count == 14)
            #expect(after.prefix(11).map(\.plan.slot) == before)
            await expectProblem(.conflict) { try await club.setWeeks([4: true]) }
        }
    }

    @Test("News that replaces other news repeats it, and that of a deletion has no reasons")
    func replacedNews() async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.setWeeks([1: true, 3: true], because: "Easter")
            try await club.endPause()
            try await club.blog.events.setCancelled(true, club.id, because: "Snow", as: club.bob)
            try await club.endPause()
            try await club.setWeeks([3: false])
            let expected = """
                Dates changed: Rehearsal
                No longer cancelled: Apr 14, 2026

                Announced earlier:
                Cancelled: Mar 31, 2026 (Easter)
                Cancelled: Rehearsal, Tuesday, Mar 24, 2026, 19:00
                Snow
                """
            #expect(try await club.heard(by: "mallory") == [expected])
            try await club.blog.posts.remove(club.id, as: club.carol)
            #expect(try await club.heard(by: "mallory") == ["Cancelled: Rehearsal, Tuesday, Mar 24, 2026, 19:00"])
        }
    }

    @Test("Dates come first until people have heard of them")
    func newDatesFirst() async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.setWeeks([1: true], because: "Easter")
            try await club.endPause()
            try await club.setWeeks([5: true])
            try await club.setWeeks([6: true])
            try await club.endPause()
            let expected = """
                Dates cancelled: Rehearsal
                Cancelled: Apr 28, 2026 · May 5, 2026

                Announced earlier:
                Cancelled: Mar 31, 2026 (Easter)
                """
            #expect(try await club.heard(by: "mallory") == [expected])
        }
    }

    @Test(
        "Owners hear at once that the later weeks have gone with their author, and only once", arguments: [false, true])
    func stalled(returns: Bool) async throws {
        try await TestRehearsal.use { (club) async throws in
            let (blog, members) = (club.blog, club.blog.accounts.formerMembers)
            func repeatsAfterJob() async throws -> Bool {
                try await blog.database.catchUp(.linearizable)
                let job = StalledSeries(posts: blog.posts)
                if job.search() { try await job.tell(blog.database.permit()) }
                try await blog.database.catchUp(.linearizable)
                return try await blog.events.event(club.id, for: club.bob.reader).plan.repeats
            }
            func notifications() -> [NotificationID] {
                blog.index.read { $0.notificationFeed.notifications(of: .member("bob")) }
                    .filter { $0.kind == .eventGone }.map(\.id)
            }
            #expect(try await repeatsAfterJob() && club.toldOfEnd.isEmpty)
            try await members.markAsLeft("carol", by: .operator("a test"))
            #expect(try await !repeatsAfterJob() && club.toldOfEnd == ["bob"])
            let told = notifications()
            if returns { try await members.bringBack("carol", by: .operator("a test")) }
            try await blog.database.catchUp(.linearizable)
            try await blog.groups.departures.settle()
            #expect(try await repeatsAfterJob() == returns)
            #expect(try await club.dates(after: .hours(4)) == (returns ? ["2026-03-31T19:00"] : []))
            #expect(notifications() == (returns ? [] : told))
        }
    }

    @Test("The heir of a group hears of a series that has stalled while the group had no owner")
    func stalledWithoutOwner() async throws {
        try await TestRehearsal.use { (club) async throws in
            let blog = club.blog
            for name in ["carol", "bob"] as [AccountName] {
                try await blog.accounts.formerMembers.markAsLeft(name, by: .operator("a test"))
            }
            for _ in 0..<2 {
                try await blog.database.catchUp(.linearizable)
                let job = StalledSeries(posts: blog.posts)
                if job.search() { try await job.tell(blog.database.permit()) }
                try await blog.groups.departures.settle()
            }
            try await blog.database.catchUp(.linearizable)
            #expect(club.toldOfEnd.contains("mallory"))
        }
    }

    @Test("Days off outlast a new usual time")
    func newUsualTime() async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.setWeeks([1: true])
            try await club.change(as: club.carol) {
                ($0.start, $0.isWeekly) = (EventTime(club.start + .hours(1), offsetMinutes: 60), false)
            }
            try await club.change(as: club.carol) { $0.isWeekly = true }
            #expect(try await club.dates(after: .hours(5)) == ["2026-04-07T20:00"])
        }
    }

    @Test("Only organizers cancel dates, within twelve weeks and with a short reason")
    func refusals() async throws {
        try await TestRehearsal.use { (club) async throws in
            await expectProblem(.notAllowed) { try await club.setWeeks([1: true], as: club.mallory) }
            for week: UInt64 in [0, 12] { await expectProblem(.invalid) { try await club.setWeeks([week: true]) } }
            try await club.blog.spam.changeRules(by: .operator("a test")) { $0.words = ["free coins"] }
            for reason in [String(repeating: "x", count: 201), "two\nlines", "free coins"] {
                await expectProblem(.invalid) { try await club.setWeeks([1: true], because: reason) }
            }
            for week: UInt64 in 1...11 {
                try await club.setWeeks([week: true], because: String(repeating: "🇸🇪", count: 198) + "\(week)")
            }
            #expect(try await club.dates(after: .hours(4)) == ["2026-06-16T19:00"])
        }
    }

    @Test("An organizer reminds the silent and the undecided, once a day, without an edit")
    func chasing() async throws {
        try await TestRehearsal.use { (club) async throws in
            let blog = club.blog
            func chase(as user: SignedInUser, after span: TimeSpan) async throws -> [AccountName] {
                club.go(to: blog.clock.now + span)
                try await blog.events.chase(club.id, as: user)
                club.go(to: blog.clock.now + .seconds(1))
                return club.told(of: .eventReminder)
            }
            try await club.answer(.maybe, as: club.carol)
            await expectProblem(.notAllowed) { _ = try await chase(as: club.mallory, after: .hours(1)) }
            #expect(try await chase(as: club.bob, after: .hours(1)) == ["carol", "mallory"])
            let next = Microblog(store: club.test.store)
            try await club.test.following(next) {
                next.index.endPolls(upTo: blog.clock.now)
                #expect(club.told(of: .eventReminder, at: next) == ["carol", "mallory"])
            }
            await expectProblem(.invalid) { _ = try await chase(as: club.carol, after: .hours(23)) }
            try await club.answer(.coming, as: club.mallory)
            #expect(try await chase(as: club.carol, after: .hours(1)) == ["bob"])
            #expect(try await blog.events.event(club.id, for: club.bob.reader).post.edited == nil)
            club.go(to: club.start - .hours(23))
            #expect(club.told(of: .eventReminder) == ["bob", "bob", "mallory"])
        }
    }
}

extension TestRehearsal {
    fileprivate func term() async throws -> [AgendaDate] {
        blog.events.dates(of: try await blog.events.agenda(of: bob))
    }

    /// - Parameter weeks: whether each is cancelled, by its distance from the first date.
    fileprivate func setWeeks(
        _ weeks: [UInt64: Bool], own: Bool? = nil, because reason: String = "", as user: SignedInUser? = nil
    ) async throws {
        let days = Dictionary(uniqueKeysWithValues: weeks.map { (start.dayNumber + 7 * $0.key, $0.value) })
        try await blog.events.setCancelled(own, andLater: days, id, because: reason, as: user ?? bob)
    }
}
