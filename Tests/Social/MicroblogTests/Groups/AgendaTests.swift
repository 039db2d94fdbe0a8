import BlogStore
import Testing
import TupleSpace

@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("Agendas and missing answers")
struct AgendaTests {
    @Test("People without an answer are reminded once, also at a new server, and never of a past event")
    func reminders() async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.answer(.notComing, as: club.carol)
            club.go(to: club.start - .hours(23))
            #expect(club.told(of: .eventReminder) == ["bob", "mallory"])
            try await club.answer(.coming, as: club.bob)
            for (time, names) in [(club.start, ["bob", "mallory"]), (club.start + .days(1), ["bob"])] {
                club.go(to: time)
                let next = Microblog(store: club.test.store)
                try await club.test.following(next) {
                    next.index.endPolls(upTo: time)
                    for blog in [club.blog, next] {
                        #expect(club.told(of: .eventReminder, at: blog).map(\.text) == names)
                    }
                }
            }
        }
    }

    @Test("People who want quiet are reminded only if they are coming")
    func quiet() async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.blog.notifications.groups.setAlerts(.nothing, in: club.group, as: club.bob)
            try await club.blog.relationships.mute("carol", hearsThem: false, seconds: nil, as: club.mallory)
            club.go(to: club.start - .hours(23))
            try await club.answer(.coming, as: club.bob)
            #expect(club.told(of: .eventReminder) == ["carol"])
            club.go(to: club.start)
            #expect(club.told(of: .eventReminder) == ["bob", "carol"])
        }
    }

    @Test("An answer for another day is none, and people get time before they are reminded")
    func askedAgain() async throws {
        try await TestRehearsal.use { (club) async throws in
            let (event, start) = (
                try await club.blog.events.event(club.id, for: club.bob.reader), club.blog.clock.now + .hours(25)
            )
            try await club.answer(.notComing, as: club.bob)
            #expect(club.blog.events.unanswered(event, for: club.bob).map(\.name) == ["carol", "mallory"])
            try await club.change(as: club.carol) { $0.start = EventTime(start, offsetMinutes: 60) }
            #expect(club.blog.events.unanswered(event, for: club.bob).count == 3)
            club.go(to: start - .hours(2))
            #expect(club.told(of: .eventReminder).isEmpty)
            club.go(to: start)
            #expect(club.told(of: .eventReminder) == ["bob", "carol", "mallory"])
        }
    }

    @Test("An event of several days takes answers until its end")
    func camp() async throws {
        try await TestRehearsal.use { (club) async throws in
            try await club.change(as: club.carol) { $0.end = EventTime(club.start + .days(3), offsetMinutes: 60) }
            club.go(to: club.start + .days(2))
            try await club.answer(.coming, as: club.bob)
            #expect(try await club.blog.events.event(club.id, for: club.bob.reader).post.results?.ownChoices == [0])
            club.go(to: club.start + .days(3))
            await expectProblem(.invalid) { try await club.answer(.maybe, as: club.bob) }
        }
    }

    @Test("The next dates include later weeks, without those that are cancelled")
    func nextDates() async throws {
        try await TestRehearsal.use { (club) async throws in
            let events = club.blog.events
            let plan = try await events.event(club.id, for: club.bob.reader).plan
            func days() async throws -> [UInt64] {
                try await events.nextDates(of: club.bob, limit: 3).map { $0.start.day - plan.start.day }
            }
            #expect(try await days() == [0, 7, 14])
            var draft = Draft(message: "Concert", topic: club.group.topic)
            let start = EventTime(club.start + .days(9), offsetMinutes: 0)
            draft.details.question = .event(
                EventPlan(Occasion(start: start, end: nil, zone: "UTC", place: "", isWeekly: false)))
            _ = try await club.blog.posts.post(draft, as: club.carol)
            #expect(try await days() == [0, 7, 9])
            try await events.setCancelled(
                true, andLater: [plan.start.day + 7: true], club.id, because: "", as: club.carol)
            #expect(try await days() == [9, 14, 21])
            #expect(try await events.nextDates(of: club.bob, limit: 2).map(\.isCalculated) == [false, true])
        }
    }

    @Test("Home's event follows edits, answers and time")
    func home() async throws {
        try await TestRehearsal.use { (club) async throws in
            let events = club.blog.events
            #expect(try await events.next(of: club.bob)?.title == "Rehearsal")
            try await club.blog.posts.edit(club.id, "Concert", PostDetails(), as: club.carol)
            for user in [club.bob, club.carol] { #expect(try await events.next(of: user)?.title == "Concert") }
            try await club.answer(.notComing, as: club.bob)
            #expect(try await events.next(of: club.bob)?.start.moment == club.start + .days(7) - .hours(1))
            club.go(to: club.start + .days(1))
            #expect(try await events.next(of: club.carol)?.id == nil)
        }
    }

    @Test(
        "An agenda loses the events of a group that was left, and its address stops with a suspension",
        arguments: [false, true])
    func leaving(isOpen: Bool) async throws {
        try await TestRehearsal.use(isOpen: isOpen) { (club) async throws in
            let (blog, calendars) = (club.blog, club.blog.events.calendars)
            var draft = Draft(message: "Fair")
            draft.details.question = try await blog.events.event(club.id, for: club.bob.reader).post.details.question
            let fair = try await blog.posts.post(draft, as: club.bob)
            try await calendars.createAddress(as: club.mallory)
            let code = try #require(try await calendars.code(of: club.mallory))
            #expect(try await calendars.events(of: "mallory", code: code).map(\.id) == [club.id])
            for id in [club.id, fair] { _ = try await blog.posts.vote([0], in: id, as: club.mallory) }
            #expect(try await blog.events.next(of: club.mallory)?.id == club.id)
            try await blog.groups.leave(club.group, as: club.mallory)
            #expect(try await calendars.events(of: "mallory", code: code).map(\.id) == [fair])
            #expect(try await blog.events.next(of: club.mallory)?.id == fair)
            _ = try await blog.accounts.change("mallory", byOperator: "a test", standing: .suspended)
            await expectProblem(.notFound) { _ = try await calendars.events(of: "mallory", code: code) }
        }
    }
}
