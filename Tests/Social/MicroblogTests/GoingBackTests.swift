import Localization
import TestIDs
@testable import BlogActions
import BlogIndexing
@testable import BlogModel
@testable import BlogOperations
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("The state that a restore reaches")
struct GoingBackTests {
    private func group(_ id: GroupID, at blog: Microblog) async throws -> TopicState {
        try await blog.database.catchUp(.linearizable)
        return try #require(blog.index.read { $0.groups[id] })
    }

    @Test("A group comes whole from the later state, also from the file of release 0.4.0", arguments: [false, true])
    func succession(isFile: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let copy = try await TestBackup(of: choir.test.store)
            try await choir.groups.add(["mallory"], to: choir.id, by: choir.owner)
            try await choir.groups.setOwner("mallory", true, of: choir.id, by: choir.owner)
            try await choir.groups.leave(choir.id, as: choir.bob)
            let band = try await choir.groups.create(GroupSettings(title: "Band"), by: .user(choir.carol))
            let check = { (blog: Microblog) async throws in
                let (old, new) = (try await group(choir.id, at: blog), try await group(band, at: blog))
                #expect(old.owners == ["mallory"] && Set(old.members.names) == ["carol", "mallory"])
                #expect(new.owners == ["carol"] && new.label.title == "Band")
                let named = try await blog.restoring.undoneActions().filter { $0.kind == .topicRights }.map(\.detail)
                #expect(named.sorted() == ["Band", "Choir"])
            }
            guard isFile else { return try await copy.goBack(from: choir.blog, check) }
            let file = try await choir.blog.restoring.latestState().encoded(choir.blog.database.clusterSecret())
            try await copy.restore(later: file, check)
        }
    }

    @Test("A deleted group is back with its members and posts, while a post that was deleted stays hidden")
    func deletedGroup() async throws {
        try await TestChoir.use { (choir) async throws in
            let (post, mistake) = (
                try await choir.post("!choir a", as: choir.bob), try await choir.post("!choir b", as: choir.bob)
            )
            let copy = try await TestBackup(of: choir.test.store)
            try await choir.blog.posts.delete(mistake, as: choir.bob)
            try await choir.groups.delete(choir.id, by: choir.owner)
            #expect(!choir.readers(post).contains("carol"))
            try await copy.goBack(from: choir.blog) { (blog) async throws in
                let back = try await group(choir.id, at: blog)
                #expect(back.isGroup && back.owners == ["bob"] && back.label.title == "Choir")
                #expect(choir.readers(post, at: blog) == "bob carol")
                #expect(try await blog.timelines.statuses([mistake], for: choir.carol.reader).isEmpty)
                #expect(try await blog.restoring.undoneActions().map(\.kind) == [.deletedPosts, .deletedGroup])
            }
        }
    }

    @Test("A coming event is as it was last, with its answers", arguments: [false, true])
    func event(isMoved: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let blog = choir.blog
            func plan(inDays days: UInt64) -> EventPlan {
                let start = EventTime(WallTime(dayNumber: blog.clock.now.dayNumber + days), offsetMinutes: 0)
                return EventPlan(Occasion(start: start, end: nil, zone: "UTC", place: "Hall", isWeekly: false))
            }
            var draft = Draft(message: "Concert", topic: choir.id.topic)
            draft.details.question = .event(plan(inDays: 9))
            let id = try await blog.posts.post(draft, as: choir.bob)
            _ = try await blog.posts.vote([EventAnswer.coming.rawValue], in: id, as: choir.carol)
            let copy = try await TestBackup(of: choir.test.store)
            if isMoved { try await blog.events.change(id, to: plan(inDays: 12), saying: nil, as: choir.bob) }
            _ = try await blog.posts.vote([EventAnswer.maybe.rawValue], in: id, as: choir.bob)
            if !isMoved { try await blog.events.setCancelled(true, id, as: choir.bob) }
            let last = try await blog.events.event(id, for: choir.bob.reader)
            try await copy.goBack(from: blog) { (restored) async throws in
                try await restored.database.catchUp(.linearizable)
                let event = try await restored.events.event(id, for: choir.bob.reader)
                let names = restored.events.names(answering: event, for: choir.bob).map { $0.map(\.name) }
                #expect(event.plan == last.plan && names == [isMoved ? [] : ["carol"], ["bob"], []])
                #expect(try await !restored.restoring.undoneActions().contains { $0.kind == .editedPosts })
            }
        }
    }

    @Test(
        "The end of the log opens by itself, with its invitations, only if it is recent and has no gap",
        arguments: [(59, nil), (61, nil), (0, "a gap")] as [(UInt64, String?)])
    func endOfLog(minutes: UInt64, gap: String?) async throws {
        try await TestMicroblog.use { test in
            let (alice, bob) = (try await test.signIn("alice"), try await test.signIn("bob"))
            let code = try await test.microblog.accounts.invite(as: .user, by: alice)
            let time = test.microblog.clock.now - .minutes(minutes)
            let push = PostponedPush(of: "bob", to: TupleID(1), NotificationID(TupleID(2)), due: time + .hours(2))
            let claim = test.microblog.notifications.claim(toPush: push.notification, to: push.subscription)
            #expect(try await claim.take(for: .seconds(600)))
            #expect(try await test.microblog.notifications.postpone(push, after: claim))
            let reach = RestoreReach(stateTime: time, knownUntil: time, gap: gap)
            let note = RestoreNote(reach: reach, isEndOfLog: true, later: [])
            try await TestBackup(of: test.store).restore(later: note.encoded) { blog in
                let (stage, entrance) = (try await blog.restoring.stage(), try? await blog.accounts.entrance(by: code))
                #expect(stage == (minutes == 59 ? nil : .awaitsAdmin) && (entrance != nil) == (minutes == 59))
                let pushes = try await blog.notifications.postponedPushes(dueBy: time + .days(1))
                #expect(pushes.count == (minutes == 59 ? 1 : 0))
                #expect(try await blog.restoring.lastRestore()?.reach == reach)
                let shown = try await blog.notifications.notifications(of: bob, StatusPage(limit: 5))
                let texts = shown.compactMap { blog.notifications.accountNotice($0.notification)?.phrase.description }
                #expect(texts.count == 1 && texts[0].contains(Decision.text(ofTime: time).dropLast(4)))
            }
        }
    }

    @Test("Times are in UTC unless they name another offset")
    func times() {
        let time = RestoreGoal.time(WallTime(seconds: 1_798_192_800))
        for text in [
            "2026-12-25 10:00", "2026-12-25T10:00:00Z", " 2026-12-25 10:00 UTC", "2026-12-25 11:30 +01:30",
            "2026-12-25 05:00-0500",
        ] {
            #expect(RestoreGoal(until: text) == time, "\(text)")
        }
        for text in [
            "", "10:00", "2026-12-25", "2026-02-30 10:00", "2026-12-25 24:30", "25.12.2026 10:00", "1969-12-25 10:00",
        ] {
            #expect(RestoreGoal(until: text) == nil, "\(text)")
        }
    }
}
