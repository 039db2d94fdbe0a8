@testable import BlogIndexing
@testable import BlogModel
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import TestZones
import Testing
import TupleSpace
import ZoneInfo

@Suite("Events")
struct EventTests {
    private final class Time: Sendable {
        let milliseconds = Mutex<UInt64>(1_772_625_600_000)
    }

    /// Alice has posted a regatta in 90 days.
    private struct Club {
        let test: TestMicroblog
        let time: Time
        let alice, bob, carol: SignedInUser
        var plan: EventPlan
        var id = TupleID.zero
        var blog: Microblog { test.microblog }

        func post(in topic: String? = nil) async throws -> TupleID {
            var draft = Draft(message: "Regatta\n\nBring oars.", topic: topic)
            draft.details.question = .event(plan)
            return try await blog.posts.post(draft, as: alice)
        }

        func answer(_ answer: EventAnswer, as user: SignedInUser) async throws {
            _ = try await blog.posts.vote([answer.rawValue], in: id, as: user)
        }

        func go(before lead: TimeSpan) {
            time.milliseconds.withLock { $0 = (plan.start.moment - lead).milliseconds }
            blog.index.endPolls(upTo: plan.start.moment - lead)
        }

        /// Posts the event again, in the zone of `TestZones`, as release 0.4.0 stores it.
        mutating func postInZone() async throws {
            plan.occasion.zone = TestZones.name
            id = try await post()
        }

        /// - Returns: whether a server with these rules has found anything to correct.
        @discardableResult
        mutating func correct(by rule: String, version: String = "2026f") async throws -> Bool {
            let zones = try TestZones(rule, version: version)
            defer { withExtendedLifetime(zones) {} }
            let corrector = EventCorrector(posts: blog.posts, tables: zones.tables)
            guard corrector.search() else { return false }
            await corrector.correct(try await blog.database.permit())
            plan = try await blog.events.event(id, for: nil).plan
            return true
        }

        func names(for reader: Reader) async throws -> [[AccountName]] {
            let event = try await blog.events.event(id, for: reader)
            return blog.index.read { $0.events.names(in: event.id, for: reader.name, upTo: .max) }.map {
                $0.map(\.name)
            }
        }

        func notifications(_ kind: NotificationKind, _ user: SignedInUser, at server: Microblog? = nil)
            -> [NotificationID]
        {
            (server ?? blog).index.read { $0.notificationFeed.notifications(of: user.reader) }
                .filter { $0.kind == kind }.map(\.id)
        }
    }

    private func use(_ body: (inout Club) async throws -> Void) async throws {
        let time = Time()
        try await TestMicroblog.use(clock: ClusterClock { time.milliseconds.withLock { $0 } }) { test in
            let start = EventTime(test.microblog.clock.now + .days(90), offsetMinutes: 0)
            var club = try await Club(
                test: test, time: time, alice: test.signIn("alice"), bob: test.signIn("bob"),
                carol: test.signIn("carol"),
                plan: EventPlan(Occasion(start: start, end: nil, zone: "UTC", place: "Boathouse", isWeekly: false)))
            club.id = try await club.post()
            try await body(&club)
        }
    }

    @Test("show names to members only, and take changes of answers until they begin")
    func answers() async throws {
        try await use { club in
            try await club.answer(.coming, as: club.alice)
            for answer in [EventAnswer.coming, .maybe, .maybe] { try await club.answer(answer, as: club.bob) }
            #expect(try await club.names(for: club.carol.reader) == [["alice"], ["bob"], []])
            club.go(before: .zero)
            await expectProblem(.invalid) { try await club.answer(.coming, as: club.bob) }
            #expect(club.notifications(.poll, club.alice).isEmpty)
        }
    }

    @Test("remind each person once, also after a late or changed answer, and the same at a new server")
    func reminders() async throws {
        try await use { club in
            try await club.answer(.coming, as: club.bob)
            try await club.answer(.maybe, as: club.alice)
            club.go(before: .hours(25))
            #expect(club.notifications(.eventReminder, club.bob).isEmpty)
            club.go(before: .hours(23))
            let first = club.notifications(.eventReminder, club.bob)
            #expect(first.count == 1)
            for answer in [EventAnswer.notComing, .coming] { try await club.answer(answer, as: club.bob) }
            try await club.answer(.coming, as: club.carol)
            try await club.blog.events.change(club.id, to: club.plan, saying: "Big regatta", as: club.alice)
            club.go(before: .zero)
            let next = Microblog(store: club.test.store)
            try await club.test.following(next) {
                next.index.endPolls(upTo: club.plan.start.moment)
                for server in [club.blog, next] {
                    #expect(club.notifications(.eventReminder, club.bob, at: server) == first)
                    #expect(club.notifications(.eventReminder, club.carol, at: server).count == 1)
                    #expect(club.notifications(.eventReminder, club.alice, at: server).isEmpty)
                    #expect(club.notifications(.update, club.bob, at: server).count == 1)
                }
            }
        }
    }

    @Test(
        "ask again when they move to another day, and remind at the new time unless cancelled",
        arguments: [false, true])
    func changes(isCancelled: Bool) async throws {
        try await use { club in
            try await club.answer(.coming, as: club.bob)
            try await club.answer(.notComing, as: club.carol)
            club.plan.occasion.start = EventTime(club.plan.start.moment + .days(7), offsetMinutes: 0)
            await expectProblem(.notAllowed) { try await club.blog.events.setCancelled(true, club.id, as: club.bob) }
            try await club.blog.events.setCancelled(isCancelled, club.id, as: club.alice)
            try await club.blog.events.change(club.id, to: club.plan, saying: "Regatta", as: club.alice)
            #expect(
                club.notifications(.eventChange, club.bob).count == 1
                    && club.notifications(.eventChange, club.carol).count == 1)
            #expect(try await club.names(for: club.bob.reader) == [[], [], []])
            if !isCancelled {
                try await club.answer(.coming, as: club.bob)
                #expect(try await club.names(for: club.bob.reader) == [["bob"], [], []])
            }
            club.go(before: .days(2))
            #expect(club.notifications(.eventReminder, club.bob).isEmpty)
            club.go(before: .zero)
            #expect(club.notifications(.eventReminder, club.bob).count == (isCancelled ? 0 : 1))
        }
    }

    @Test("tell those who are coming of a deletion, and of its undoing")
    func deletion() async throws {
        try await use { club in
            try await club.answer(.coming, as: club.bob)
            try await club.blog.posts.delete(club.id, canUndo: true, as: club.alice)
            let deleted = club.notifications(.eventChange, club.bob)
            try await club.blog.posts.restore(club.id, as: club.alice)
            let restored = club.notifications(.eventChange, club.bob)
            #expect(deleted.count == 1 && restored.count == 1 && restored != deleted)
            club.go(before: .zero)
            #expect(club.notifications(.eventReminder, club.bob).count == 1)
        }
    }

    @Test("tell those who have answered that they went with their author's account")
    func deletedAuthor() async throws {
        try await use { club in
            var draft = Draft(message: "Picnic")
            draft.details.question = .event(club.plan)
            club.id = try await club.blog.posts.post(draft, as: club.carol)
            try await club.answer(.coming, as: club.bob)
            try await club.answer(.notComing, as: club.alice)
            try await club.blog.accounts.deleteAccount(of: club.carol, password: TestMicroblog.password)
            #expect(club.notifications(.eventGone, club.bob).count == 1)
            #expect(club.notifications(.eventGone, club.alice).count == 1)
        }
    }

    @Test("never come from a secret poll, by an edit or by a program, and never become one")
    func secrets() async throws {
        try await use { club in
            let blog = club.blog
            var (draft, named) = (Draft(message: "Regatta?"), PostDetails())
            named.question = .event(club.plan)
            draft.details.question = .poll(
                try Poll(
                    options: ["Coming", "Maybe", "Not coming"], lasting: 600, from: blog.clock.now))
            let poll = try await blog.posts.post(draft, as: club.alice)
            _ = try await blog.posts.vote([0], in: poll, as: club.bob)
            await expectProblem(.invalid) { try await blog.posts.edit(poll, "Regatta", named, as: club.alice) }
            let forged = Fact(Fact.details(by: "alice", post: poll, named).fields)
            #expect(forged?.fields == Fact.details(by: "alice", post: poll, PostDetails()).fields)
            try await blog.posts.edit(club.id, "Regatta?", draft.details, as: club.alice)
            #expect(try await blog.events.event(club.id, for: nil).plan == club.plan)
        }
    }

    @Test("are listed in their group until they are over, and leave out its former members")
    func formerMembers() async throws {
        try await use { club in
            let blog = club.blog
            let group = try await blog.groups.create(GroupSettings(title: "Eight"), by: .user(club.alice))
            try await blog.groups.add(["bob", "carol"], to: group, by: .user(club.alice))
            club.id = try await club.post(in: group.topic)
            for user in [club.alice, club.bob, club.carol] { try await club.answer(.coming, as: user) }
            for user in [club.bob, club.alice] { try await blog.groups.leave(group, as: user) }
            #expect(try await club.names(for: club.carol.reader) == [["carol"], [], []])
            await expectProblem(.notFound) { _ = try await club.names(for: club.alice.reader) }
            #expect(try await blog.events.next(inTopic: group.topic, for: club.carol.reader).map(\.id) == [club.id])
            #expect(try await blog.events.next(inTopic: group.topic, for: club.bob.reader).isEmpty)
            club.go(before: .zero)
            let reminders = [club.alice, club.bob, club.carol].map { club.notifications(.eventReminder, $0).count }
            #expect(reminders == [0, 0, 1])
            club.time.milliseconds.withLock { $0 = club.plan.lastMoment.milliseconds + 1 }
            #expect(try await blog.events.next(inTopic: group.topic, for: club.carol.reader).isEmpty)
            #expect(try await club.names(for: club.alice.reader) == [[], [], []])
        }
    }

    @Test(
        "keep their local time by the newest rules, without an edit, and remind once", arguments: [-1, 1],
        [1_600, 1_470, 1_410])
    func newRules(hours: Int, minutesLeft: Int) async throws {
        try await use { club in
            // An equal event must not get the other one's correction.
            for _ in 0..<2 { try await club.postInZone() }
            try await club.answer(.coming, as: club.bob)
            club.go(before: .minutes(minutesLeft))
            let (local, sent) = (club.plan.start.local, club.notifications(.eventReminder, club.bob))
            try await club.correct(by: "NEW\(-hours)")
            #expect(club.plan.start == EventTime(local: local, offsetMinutes: 60 * hours))
            #expect(try await club.correct(by: "OLD0", version: "2025b") == false)
            #expect(try await club.correct(by: "NEW\(-hours)") == false)
            #expect(try await club.blog.events.event(club.id, for: nil).post.edited == nil)
            #expect(club.test.actions.take().last == .edit(club.id))
            club.go(before: .hours(22))
            let reminders = club.notifications(.eventReminder, club.bob)
            #expect(reminders.count == 1 && reminders.starts(with: sent))
            club.go(before: .minutes(1))
            try await club.answer(.maybe, as: club.carol)
            club.go(before: .zero)
            await expectProblem(.invalid) { try await club.answer(.coming, as: club.carol) }
            let next = Microblog(store: club.test.store)
            try await club.test.following(next) {
                next.index.endPolls(upTo: club.plan.start.moment)
                for server in [club.blog, next] {
                    #expect(club.notifications(.eventReminder, club.bob, at: server) == reminders)
                    #expect(club.notifications(.update, club.bob, at: server).isEmpty)
                }
            }
        }
    }

    @Test("keep their answers if they have begun by the new rules, and stay as they are once they have ended")
    func begunByNewRules() async throws {
        try await use { club in
            try await club.postInZone()
            club.go(before: .minutes(10))
            try await club.answer(.coming, as: club.bob)
            #expect(try await club.correct(by: "NEW-1"))
            #expect(try await club.names(for: club.carol.reader) == [["bob"], [], []])
            club.time.milliseconds.withLock { $0 = club.plan.lastMoment.milliseconds }
            #expect(try await club.correct(by: "NEW-2", version: "2026g") == false)
        }
    }

    @Test(
        "keep a local time that new rules skip or repeat",
        arguments: ["STD1DST,J153/11:30,J300", "STD2DST,J60,J153/12:30"])
    func unclearByNewRules(rule: String) async throws {
        try await use { club in
            try await club.postInZone()
            try await club.correct(by: rule)
            #expect(club.plan.start.localText == "2026-06-02T12:00" && club.plan.start.offsetMinutes == -60)
            #expect(try await club.correct(by: rule) == false)
        }
    }

    @Test("know the times that clocks skip or repeat")
    func zones() {
        func offsets(_ zone: String, _ time: String) -> [Int]? {
            try? ZoneTables.system.zone(ofEvent: zone).times(showing: time)?.map(\.offsetMinutes)
        }
        #expect(offsets("Europe/Berlin", "2024-03-31T01:59") == [60])
        #expect(offsets("Europe/Berlin", "2024-03-31T02:00") == [])
        #expect(offsets("Europe/Berlin", "2024-03-31T03:00") == [120])
        #expect(offsets("America/New_York", "2024-11-03T01:30") == [-240, -300])
        #expect(offsets("Australia/Lord_Howe", "2024-04-07T01:45") == [660, 630])
        #expect(offsets("UTC", "2024-02-30T12:00") == nil && offsets("Mars/Olympus", "2024-02-03T12:00") == nil)
    }
}
