import BlogStore
import Testing
import TupleSpace
import ZoneInfo

@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("Weekly events")
struct WeeklyEventTests {
    @Test("The next date keeps its local time, notifies the group, and is never in the past")
    func nextDate() async throws {
        try await TestRehearsal.use { (club) async throws in
            #expect(try await club.dates(after: .hours(2)) == ["2026-03-24T19:00"])
            #expect(try await club.dates(after: .hours(4)) == ["2026-03-31T19:00"])
            #expect(try await club.blog.events.next(of: club.bob)?.start.offsetMinutes == 120)
            // A form from before the next date still has its tick.
            try await club.change(as: club.carol) { $0.isWeekly = true }
            #expect(try await club.dates(after: .days(30)) == ["2026-04-28T19:00"])
            #expect(club.told(of: .groupNews) == ["bob", "bob", "bob", "mallory", "mallory", "mallory"])
            #expect(club.toldOfEnd.isEmpty && club.told(of: .eventChange).isEmpty)
        }
    }

    @Test("Of two servers that have read the same date, one posts the next")
    func once() async throws {
        try await TestRehearsal.use { (club) async throws in
            club.go(to: club.start + .days(1))
            let slow = try await SeriesHandover(from: club.id, club.blog.posts, club.blog.database.permit())
            try await club.dates(after: .days(1))
            let next = try #require(try await club.blog.events.agenda(of: club.bob).first)
            try await #require(slow).pass(to: next.plan)
            #expect(try await club.dates(after: .days(1)).count == 1)
            #expect(club.toldOfEnd.isEmpty)
        }
    }

    @Test("Moving, cancelling or restoring a date leaves the later weeks alone", arguments: ["move", "cancel", "undo"])
    func oneDate(way: String) async throws {
        try await TestRehearsal.use { (club) async throws in
            switch way {
            case "move":
                for hours in [1, 50] {
                    try await club.change(as: club.bob) {
                        ($0.start, $0.place) = (EventTime(club.start + .hours(hours), offsetMinutes: 60), "Church")
                    }
                }
            case "cancel": try await club.blog.events.setCancelled(true, club.id, as: club.bob)
            default:
                try await club.blog.posts.remove(club.id, canUndo: true, as: club.carol)
                try await club.blog.posts.restore(club.id, as: club.carol)
            }
            #expect(try await club.dates(after: .hours(4)).last == "2026-03-31T19:00")
            let next = try await club.blog.events.agenda(of: club.bob).last?.plan
            #expect(next?.occasion.place == "Hall" && next?.isCancelled == false && club.toldOfEnd.isEmpty)
        }
    }

    @Test("An owner ends a series without news of a move, but only its author begins one")
    func switching() async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.change(as: club.bob) { $0.isWeekly = false }
            #expect(club.toldOfEnd == ["carol"] && club.told(of: .eventChange).isEmpty)
            #expect(try await club.dates(after: .days(1)).isEmpty)
            await expectProblem(.notAllowed) { try await club.change(as: club.bob) { $0.isWeekly = true } }
            try await club.change(as: club.carol) { $0.isWeekly = true }
            #expect(try await club.dates(after: .days(1)).count == 1)
        }
    }

    @Test("No series ends in silence", arguments: ["deleted", "left", "suspension", "account", "group"])
    func ending(way: String) async throws {
        try await TestRehearsal.use { (club) async throws in
            let blog = club.blog
            switch way {
            case "deleted": try await blog.posts.remove(club.id, as: club.carol)
            case "left": try await blog.groups.leave(club.group, as: club.carol)
            case "suspension": _ = try await blog.accounts.change("carol", byOperator: "a test", standing: .suspended)
            case "account": try await blog.accounts.deleteAccount(of: club.carol, password: TestMicroblog.password)
            default: try await blog.groups.delete(club.group, by: .operator("a test"))
            }
            #expect(try await club.dates(after: .days(1)).isEmpty)
            #expect(club.toldOfEnd.contains(way == "group" ? "carol" : "bob"))
            #expect(blog.index.read { $0.events.series(dueAt: .distantFuture, limit: 1) }.isEmpty)
        }
    }

    @Test(
        "A skipped or repeated time does not shift later weeks",
        arguments: [("2024-03-24", [60, 120]), ("2024-10-20", [120, 60])])
    func clocks(day: String, offsets: [Int]) throws {
        let zone = try ZoneTables.system.zone("Europe/Berlin")
        let start = try #require(zone.times(showing: "\(day)T02:30")?.first)
        var date = Occasion(start: start, end: nil, zone: zone.name, place: "", isWeekly: true)
        for offset in offsets {
            date = zone.repeating(date, after: date.lastMoment)
            #expect(date.start.clock == "02:30" && date.start.offsetMinutes == offset)
        }
    }
}
