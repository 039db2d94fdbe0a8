import BlogEvents
import BlogStore
import IndexRuntime
import StarlingCollections
import Testing
import TupleSpace

@testable import BlogActions
@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("An event's one news post")
struct QuickChangeTests {
    /// Counts the posts that have notified mallory.
    private struct Phone {
        let club: TestRehearsal
        private(set) var rung: Set<NotificationID> = []

        mutating func look() {
            let all = club.blog.index.read { $0.notificationFeed.notifications(of: "mallory") }
            rung.formUnion(all.filter { $0.kind == .eventChange }.map(\.id))
        }
    }

    @Test("Quick moves notify once, and once more with the last state", arguments: [false, true])
    func moves(deletesNews: Bool) async throws {
        try await TestRehearsal.use { club in
            var phone = Phone(club: club)
            for number in 1...8 {
                if deletesNews, number == 2 { try await club.blog.posts.remove(club.news()[0], as: club.carol) }
                try await club.change(as: club.carol) { $0.place = "Room \(number)" }
                phone.look()
                let texts = try await club.blog.timelines.statuses(club.news(), for: "mallory").map(
                    \.original.post.message)
                #expect(texts.count == 1 && texts[0].hasSuffix("Room \(number)") && phone.rung.count == 1)
            }
            await expectProblem(.invalid) { try await club.blog.posts.remove(club.news()[0], as: club.carol) }
            for _ in 0..<2 {
                try await club.endPause()
                phone.look()
                #expect(try await club.heard(by: "mallory").map { $0.suffix(6) } == ["Room 8"] && phone.rung.count == 2)
            }
            #expect(try await club.blog.database.readAll(NewsPause.template(), from: BlogSpaces.settings).isEmpty)
        }
    }

    @Test("Only the first cancellation and its undoing go at once", arguments: [false, true])
    func cancellations(byDeleting: Bool) async throws {
        try await TestRehearsal.use { club in
            let blog = club.blog
            var (phone, counts) = (Phone(club: club), [Int]())
            try await club.change(as: club.carol) { $0.place = "Church" }
            phone.look()
            for isCancelled in [true, false, true, false, true] {
                switch (byDeleting, isCancelled) {
                case (true, true): try await blog.posts.remove(club.id, canUndo: true, as: club.carol)
                case (true, false): try await blog.posts.restore(club.id, as: club.carol)
                case (false, _): try await blog.events.setCancelled(isCancelled, club.id, as: club.carol)
                }
                phone.look()
                counts.append(phone.rung.count)
            }
            try await club.endPause()
            phone.look()
            #expect(counts + [phone.rung.count] == [2, 3, 3, 3, 3, 4])
            #expect(try await club.heard(by: "mallory").map { $0.prefix(20) } == ["Cancelled: Rehearsal"])
        }
    }

    @Test("An owner's first change goes at once, but two people cannot take turns")
    func twoPeople() async throws {
        try await TestRehearsal.use { club in
            var phone = Phone(club: club)
            for number in 1...8 {
                try await club.change(as: number.isMultiple(of: 2) ? club.bob : club.carol) {
                    $0.place = "Room \(number)"
                }
                phone.look()
                #expect(phone.rung.count == min(number, 2) && club.news().count == 1)
            }
            try await club.endPause()
            #expect(try await club.heard(by: "mallory").map { $0.suffix(6) } == ["Room 8"])
        }
    }

    @Test("Quick edits of the words reach phones twice, and the news gets the last title")
    func words() async throws {
        try await TestRehearsal.use { club in
            let blog = club.blog
            try await club.change(as: club.carol) { $0.place = "Church" }
            try await club.answer(.coming, as: club.mallory)
            try await club.endPause()
            let feed = blog.index.changeFeed.listen {
                if case .notified("mallory", let one) = $0 {
                    one.kind == .update || one.kind == .mention
                } else {
                    false
                }
            }
            for number in 1...5 { try await blog.posts.edit(club.id, "Code \(number)", PostDetails(), as: club.carol) }
            #expect(try await club.heard(by: "mallory").map { $0.prefix(13) } == ["Moved: Code 5"])
            try await club.endPause()
            _ = try await blog.posts.post(Draft(message: "@mallory The end"), as: club.bob)
            var reported: [BlogNotification] = []
            for await changes in feed {
                for case .notified(_, let one) in changes { reported.append(one) }
                if reported.last?.kind == .mention { break }
            }
            let last = blog.index.read { $0.claims.newestEdits(of: club.id, upTo: 1) }
            #expect(reported.map(\.kind) == [.update, .update, .mention] && [reported[1].id.tuple] == last)
        }
    }

    @Test("A later move is no longer part of the quick changes, even if their pause is still stored")
    func afterPause() async throws {
        try await TestRehearsal.use { club in
            for isCancelled in [true, false] {
                try await club.blog.events.setCancelled(isCancelled, club.id, as: club.carol)
            }
            club.go(to: club.blog.clock.now + .days(1))
            try await club.change(as: club.carol) { $0.place = "Church" }
            #expect(try await club.heard(by: "mallory").map { $0.prefix(6) } == ["Moved:"])
        }
    }

    @Test("A quick second move keeps the request to answer again")
    func asksAgain() async throws {
        try await TestRehearsal.use { club in
            try await club.change(as: club.carol) { $0.start = EventTime(club.start + .days(1), offsetMinutes: 60) }
            try await club.change(as: club.carol) { $0.place = "Church" }
            #expect(
                try await club.heard(by: "mallory").map { $0.hasSuffix("Church\n\nPlease answer again.") } == [true])
        }
    }

    @Test(
        "The title and the place go with a removed event",
        arguments: ["owner", "moderator", "account"], [false, true])
    func removal(by way: String, isCancelled: Bool) async throws {
        try await TestRehearsal.use { club in
            let blog = club.blog
            try await club.change(as: club.bob) { $0.place = "Church" }
            if isCancelled { try await blog.events.setCancelled(true, club.id, as: club.bob) }
            func texts() async throws -> String {
                try await blog.timelines.statuses(.group(club.group), StatusPage(limit: 9), for: "mallory").statuses
                    .filter { $0.id != club.id }.map(\.original.post.message).joined()
            }
            #expect(try await texts().contains("Rehearsal"))
            switch way {
            case "owner": try await blog.posts.remove(club.id, as: club.bob)
            case "moderator":
                _ = try await blog.moderation.report("carol", [club.id], category: "spam", comment: "", as: club.bob)
                try await blog.posts.delete(club.id, as: club.test.signIn("alice"))
            default: try await blog.accounts.deleteAccount(of: club.carol, password: TestMicroblog.password)
            }
            let left = try await texts()
            #expect(!left.contains("Rehearsal") && !left.contains("Church"))
            let told = club.told(of: .eventChange) + club.told(of: .eventGone)
            #expect(told.contains("mallory"))
        }
    }
}
