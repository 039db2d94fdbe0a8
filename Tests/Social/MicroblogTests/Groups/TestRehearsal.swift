import BlogStore
import Synchronization
import TupleSpace

@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

/// bob owns a choir with carol and mallory. carol has posted a weekly rehearsal for Tuesday, 24 March 2026, 19:00 in Berlin.
/// That is in 20 days, and in the last week before summer time.
struct TestRehearsal {
    final class Time: Sendable {
        let milliseconds = Mutex<UInt64>(1_772_625_600_000)
    }

    let test: TestMicroblog
    let time: Time
    let group: GroupID
    let id: TupleID
    let start: WallTime
    let bob, carol, mallory: SignedInUser

    var blog: Microblog { test.microblog }

    static func use(isOpen: Bool = false, _ body: (TestRehearsal) async throws -> Void) async throws {
        let time = Time()
        try await TestMicroblog.use(clock: ClusterClock { time.milliseconds.withLock { $0 } }) { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.groups.setMembersMayCreate(true, by: .operator("a test"))
            let group = try await blog.groups.create(GroupSettings(title: "Choir", isOpen: isOpen), by: .user(bob))
            try await blog.groups.add(["carol", "mallory"], to: group, by: .user(bob))
            let start = EventTime(blog.clock.now + .days(20) + .hours(6), offsetMinutes: 60)
            var draft = Draft(message: "Rehearsal", topic: group.topic)
            draft.details.question = .event(
                EventPlan(Occasion(start: start, end: nil, zone: "Europe/Berlin", place: "Hall", isWeekly: true)))
            try await body(
                TestRehearsal(
                    test: test, time: time, group: group, id: blog.posts.post(draft, as: carol), start: start.moment,
                    bob: bob, carol: carol, mallory: test.signIn("mallory")))
        }
    }

    func go(to moment: WallTime) {
        time.milliseconds.withLock { $0 = moment.milliseconds }
        blog.index.endPolls(upTo: moment)
    }

    /// Runs the job so long after the first start.
    /// - Returns: the local starts in bob's agenda.
    @discardableResult
    func dates(after span: TimeSpan) async throws -> [String] {
        go(to: start + span)
        await WeeklyEvents(posts: blog.posts).postNextDates(try await blog.database.permit())
        return try await blog.events.agenda(of: bob).map(\.plan.start.localText)
    }

    func change(as user: SignedInUser, _ body: (inout Occasion) -> Void) async throws {
        var plan = try await blog.events.event(id, for: user.reader).plan
        body(&plan.occasion)
        try await blog.events.change(id, to: plan, saying: nil, as: user)
    }

    func answer(_ answer: EventAnswer, as user: SignedInUser) async throws {
        _ = try await blog.posts.vote([answer.rawValue], in: id, as: user)
    }

    /// One name for each notification that is also mailed.
    func told(of kind: NotificationKind, at server: Microblog? = nil) -> [AccountName] {
        (["alice", "bob", "carol", "mallory"] as [AccountName]).flatMap { name in
            (server ?? blog).index.read {
                $0.notificationFeed.notifications(of: .member(name), only: .init(for: .mail))
            }
            .filter { $0.kind == kind }.map { _ in name }
        }
    }

    /// Posts an event at the time of the rehearsal. Without a topic, it is public.
    func post(_ title: String, in topic: String?, replacing former: TupleID? = nil, as user: SignedInUser) async throws
        -> TupleID
    {
        var draft = Draft(message: title, topic: topic)
        let occasion = Occasion(
            start: EventTime(start, offsetMinutes: 60), end: nil, zone: "Europe/Berlin", place: "Hall", isWeekly: false)
        (draft.details.question, draft.replacedEvent) = (.event(EventPlan(occasion)), former)
        return try await blog.posts.post(draft, as: user)
    }

    func news(of event: TupleID? = nil) -> [TupleID] { blog.index.read { $0.limited.news(of: event ?? id) } }

    /// The texts of the news that a person's notifications show.
    func heard(by name: AccountName) async throws -> [String] {
        let posts = blog.index.read { $0.notificationFeed.notifications(of: .member(name)) }
            .filter { $0.kind == .eventChange }.compactMap(\.post)
        return try await blog.timelines.statuses(posts, for: .member(name)).map(\.original.post.message)
    }

    func reads(_ post: TupleID, _ name: AccountName?) -> Bool {
        blog.index.read { $0.access(for: name.map(Reader.member)).allows(post) }
    }

    func endPause() async throws {
        go(to: blog.clock.now + NewsPause.length)
        try await HeldNews(database: blog.database).release(try await blog.database.permit())
        try await blog.database.catchUp(.linearizable)
    }

    var toldOfEnd: [AccountName] {
        (["bob", "carol", "mallory"] as [AccountName]).filter { name in
            blog.index.read { $0.notificationFeed.notifications(of: .member(name)) }.contains {
                if case .event(.seriesEnded, _, _)? = blog.notifications.accountNotice($0) { true } else { false }
            }
        }
    }
}
