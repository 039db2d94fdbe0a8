import BlogEvents
import BlogStore
import Testing
import TupleSpace

@testable import BlogActions
@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("Who hears of an event")
struct EventListenerTests {
    enum Tie: CaseIterable {
        case none, wantsAll, answered, mentioned, hasBell, joinedLater, byOwner, byFormerOwner

        var hears: Bool { self != .none && self != .joinedLater }
    }

    /// mallory wants only the owners' posts, unless the tie says otherwise.
    private func event(with tie: Tie, _ club: TestRehearsal) async throws -> TupleID {
        let (blog, owner) = (club.blog, Administrator.user(club.bob))
        if tie == .joinedLater { try await blog.groups.remove("mallory", from: club.group, by: owner) }
        if tie != .wantsAll, tie != .joinedLater {
            try await blog.notifications.groups.setAlerts(.owners, in: club.group, as: club.mallory)
        }
        if tie == .byOwner || tie == .byFormerOwner {
            try await blog.groups.setOwner("carol", true, of: club.group, by: owner)
        }
        if tie == .hasBell {
            try await blog.relationships.relate("carol", .follow, true, as: club.mallory)
            var options = FollowOptions()
            options.wantsNotifications = true
            try await blog.relationships.setFollowOptions(options, about: "carol", as: club.mallory)
        }
        let id = try await club.post(
            tie == .mentioned ? "Party with @mallory" : "Party", in: club.group.topic, as: club.carol)
        if tie == .answered { _ = try await blog.posts.vote([EventAnswer.coming.rawValue], in: id, as: club.mallory) }
        if tie == .joinedLater { try await blog.groups.add(["mallory"], to: club.group, by: owner) }
        if tie == .byFormerOwner { try await blog.groups.setOwner("carol", false, of: club.group, by: owner) }
        return id
    }

    @Test("The same people hear of its reminder, its move and its deletion", arguments: Tie.allCases)
    func listeners(tie: Tie) async throws {
        try await TestRehearsal.use { club in
            let (blog, id) = (club.blog, try await event(with: tie, club))
            club.go(to: club.start - .days(1))
            let reminders = blog.index.read { $0.notificationFeed.notifications(of: "mallory") }
            #expect(reminders.contains { $0.kind == .eventReminder && $0.post == id } == tie.hears)
            var plan = try await blog.events.event(id, for: "carol").plan
            plan.occasion.place = "Church"
            try await blog.events.change(id, to: plan, saying: nil, as: club.carol)
            #expect(try await club.heard(by: "mallory").map { $0.prefix(12) } == (tie.hears ? ["Moved: Party"] : []))
            try await blog.posts.remove(id, as: club.carol)
            #expect(
                try await club.heard(by: "mallory").map { $0.prefix(16) } == (tie.hears ? ["Cancelled: Party"] : []))
            #expect(club.news(of: id).map { club.reads($0, "mallory") } == [tie.hears])
            let next = Microblog(store: club.test.store)
            try await club.test.following(next) {
                #expect(club.told(of: .eventChange, at: next) == (tie.hears ? ["bob", "mallory"] : ["bob"]))
            }
        }
    }

    @Test("A deleted public event leaves its title only to those who have answered", arguments: [false, true])
    func publicEvent(isAnswered: Bool) async throws {
        try await TestRehearsal.use { club in
            let id = try await club.post("Surprise party", in: nil, as: club.carol)
            if isAnswered { _ = try await club.blog.posts.vote([0], in: id, as: club.bob) }
            try await club.blog.posts.remove(id, as: club.carol)
            let readers = club.news(of: id).map { post in
                (["alice", "bob", "carol", "mallory", nil] as [AccountName?]).filter { club.reads(post, $0) }
            }
            #expect(readers == (isAnswered ? [["bob", "carol"]] : []))
        }
    }

    @Test(
        "A re-draft withdraws the cancellation, but another event at the same time does not",
        arguments: [("Party", "deleted"), ("Quiz nihgt 1", "none"), ("Quiz nihgt 1", "another")])
    func redraft(title: String, source: String) async throws {
        let replaces = source == "deleted"
        try await TestRehearsal.use { club in
            let id = try await club.post("Quiz nihgt 1", in: nil, as: club.carol)
            _ = try await club.blog.posts.vote([0], in: id, as: club.bob)
            try await club.blog.posts.remove(id, as: club.carol)
            let former = ["deleted": id, "another": club.id][source]
            let copy = try await club.post(title, in: nil, replacing: former, as: club.carol)
            let heard = try await club.heard(by: "bob").map { $0.prefix { $0 != "," } }
            #expect(heard == [replaces ? "No longer cancelled: \(title)" : "Cancelled: Quiz nihgt 1"])
            try await club.endPause()
            try await club.blog.events.setCancelled(true, copy, as: club.carol)
            // Bob hears of the copy only if it is a re-draft. Otherwise, this is still the first cancellation.
            #expect(try await club.heard(by: "bob").count { $0.hasPrefix("Cancelled: \(title)") } == 1)
        }
    }

    @Test("Only an event's author withdraws its cancellation")
    func redraftByOther() async throws {
        try await TestRehearsal.use { club in
            try await club.answer(.coming, as: club.mallory)
            try await club.blog.posts.remove(club.id, as: club.carol)
            _ = try await club.post("Rehearsal", in: club.group.topic, replacing: club.id, as: club.bob)
            #expect(try await club.heard(by: "mallory").map { $0.prefix { $0 != "," } } == ["Cancelled: Rehearsal"])
        }
    }

    @Test("A re-draft also withdraws an owner's cancellation")
    func redraftOfCancelled() async throws {
        try await TestRehearsal.use { club in
            try await club.blog.events.setCancelled(true, club.id, as: club.bob)
            try await club.blog.posts.remove(club.id, as: club.carol)
            _ = try await club.post("Rehearsal", in: club.group.topic, replacing: club.id, as: club.carol)
            #expect(
                try await club.heard(by: "mallory").map { $0.prefix { $0 != "," } } == [
                    "No longer cancelled: Rehearsal"
                ])
        }
    }
}
