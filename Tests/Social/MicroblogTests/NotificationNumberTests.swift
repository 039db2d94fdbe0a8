@testable import BlogActions
@testable import BlogIndexing
@testable import BlogModel
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("The numbers by which apps know notifications")
struct NotificationNumberTests {
    private typealias Notification = BlogNotification
    /// 2026-03-04, 12:00 UTC.
    private static let noon: UInt64 = 1_772_625_600_000

    /// Gives the body a place where everything happens in one second, in which all others have liked a post by carol.
    private func useOneSecond(_ body: (TestMicroblog, TupleID) async throws -> Void) async throws {
        try await TestMicroblog.use(clock: ClusterClock { Self.noon }) { test in
            let carol = try await test.signIn("carol")
            let post = try await test.microblog.posts.post(.init(message: "hi"), as: carol)
            for name in ["alice", "bob", "mallory"] as [AccountName] {
                try await test.microblog.posts.mark(post, .favourite, true, as: try await test.signIn(name))
            }
            try await body(test, post)
        }
    }

    /// Carol's numbers by the people who caused the notifications.
    private func numbers(_ blog: Microblog) async -> [AccountName: UInt64] {
        let numbers = await blog.notifications.numbers(of: "carol")
        let notifications = blog.index.read { Array($0.notificationFeed.notifications(of: "carol")) }
        return Dictionary(uniqueKeysWithValues: notifications.map { ($0.from, numbers.number(of: $0.id)) })
    }

    @Test("fit into 32 bits, differ within a second, and are in the order of the notifications")
    func order() async throws {
        try await useOneSecond { test, _ in
            let found = await numbers(test.microblog)
            let second = (Self.noon - 1_577_836_800_000) / 1_000
            #expect(found == ["alice": second, "bob": second + 1, "mallory": second + 2])
            #expect(Int32(exactly: second) != nil)
        }
    }

    @Test("stay the same when another notification is withdrawn, also at a server that starts later")
    func withdrawn() async throws {
        try await useOneSecond { test, post in
            let (blog, first) = (test.microblog, await numbers(test.microblog))
            try await blog.posts.mark(post, .favourite, false, as: try await test.signIn("alice"))
            let next = Microblog(store: test.store)
            try await test.following(next) {
                for server in [blog, next] {
                    let now = await numbers(server)
                    #expect(now["bob"] == first["bob"] && now["mallory"] == first["mallory"] && now.count == 2)
                }
            }
            // An app may still show the number of the like that was withdrawn.
            try await blog.posts.mark(post, .favourite, true, as: try await test.signIn("alice"))
            let last = try #require(await numbers(blog)["alice"])
            #expect(!first.values.contains(last))
        }
    }

    @Test("are the same at two servers that are asked at once")
    func atOnce() async throws {
        try await useOneSecond { test, _ in
            let next = Microblog(store: test.store)
            try await test.following(next) {
                async let one = numbers(test.microblog)
                async let other = numbers(next)
                let both = await [one, other]
                #expect(both[0] == both[1] && Set(both[0].values).count == 3)
            }
        }
    }

    @Test("do not change when a poll ends late")
    func polls() async throws {
        try await useOneSecond { test, _ in
            let (blog, first) = (test.microblog, await numbers(test.microblog))
            let id = blog.index.read { ($0.notificationFeed.notifications(of: "carol").first?.id ?? 0).previous }
            blog.index.change {
                $0.notifier.notify("carol", Notification(id: id, kind: .poll, from: "carol", post: nil))
            }
            var now = await numbers(blog)
            let poll = now.removeValue(forKey: "carol")
            #expect(now == first && poll.map(first.values.contains) == false)
        }
    }

    @Test("are the next free ones if very many come at once")
    func burst() {
        var person = BlogIndex.Person(name: "carol")
        // A thousand in one second, and one in each second after that.
        let times = Array(repeating: Self.noon, count: 1_000) + (1...1_000).map { Self.noon + $0 * 1_000 }
        for (number, time) in zip(UInt64(0)..., times) {
            _ = person.notifications.insert(
                .init(id: NotificationID(rawValue: time << 16 | number), kind: .favourite, from: 0, post: 1))
        }
        let (all, new) = person.notificationNumbers
        let first = NotificationNumbers.second(of: NotificationID(rawValue: Self.noon << 16))
        #expect(all.entries.map(\.number) == (0..<2_000).map { first + $0 } && new.count == 1_999)
    }

    @Test("find the same page as the ids that earlier releases gave to apps")
    func pages() {
        let ids = (1...3).map { NotificationID(rawValue: (Self.noon + $0 * 10_000) << 16) }
        let numbers = NotificationNumbers(
            entries: ids.map { .init(id: $0, number: NotificationNumbers.second(of: $0)) })
        let middle = numbers.number(of: ids[1])
        for known in [middle, ids[1].rawValue] {
            #expect(numbers.id(of: known) == ids[1] && numbers.lastID(upTo: known) == ids[1])
            #expect(numbers.ids(StatusPage(maxID: TupleID(known))).maxID == ids[1].tuple)
            let page = numbers.ids(StatusPage(minID: TupleID(known)))
            #expect(page.minID == ids[1].tuple && page.maxID == ids[2].tuple + 1)
        }
        #expect(numbers.name(ofGroup: "ungrouped-\(ids[1])") == "ungrouped-\(middle)")
        #expect(numbers.key(ofGroup: "ungrouped-\(middle)") == "ungrouped-\(ids[1])")
        #expect(numbers.key(ofGroup: "favourite-7-1") == "favourite-7-1")
        // The notification with this number is gone.
        #expect(numbers.id(of: middle + 5) == nil && numbers.lastID(upTo: middle + 5) == ids[1])
        #expect(numbers.ids(StatusPage(maxID: TupleID(middle + 5))).maxID == ids[2].tuple)
        // All notifications came later.
        #expect(numbers.number(of: numbers.lastID(upTo: middle - 100)) == middle - 100)
        #expect(
            (middle...middle + 9).contains(numbers.number(of: NotificationID(rawValue: ids[1].rawValue + 5_000 << 16))))
    }

    @Test("dismiss a notification also by the rounded id that a browser has kept from an earlier release")
    func rounded() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "@carol hello"), as: try await test.signIn("bob"))
            // Ids end in 16 bits that are mostly zero, so a double holds them. Those of polls do not.
            blog.index.change { state in
                state.notifier.notify(
                    "carol", Notification(id: NotificationID(post + 9), kind: .follow, from: "bob", post: nil))
            }
            let rounded = TupleID(UInt64(Double(post.rawValue + 9)))
            #expect(rounded != post + 9)
            func left() -> [TupleID] {
                blog.index.read { Array($0.notificationFeed.notifications(of: "carol")) }.map(\.id.tuple)
            }
            try await blog.notifications.dismissNotification(NotificationID(rounded), of: carol)
            #expect(left() == [post])
            try await blog.notifications.dismissNotification(NotificationID(post), of: carol)
            #expect(left().isEmpty)
        }
    }

    @Test("mark the same notifications as read if a server of an earlier release stored them")
    func formerMarkers() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            func unread() async -> Int { await blog.notifications.unread.count(of: carol, upTo: 9) }
            _ = try await blog.posts.post(.init(message: "@carol one"), as: try await test.signIn("bob"))
            #expect(await unread() == 1)
            let number = try #require(await numbers(blog)["bob"])
            // Some apps sent a part of an id, which may mean a time to come.
            for last in [1, number + 1_000_000_000, number] {
                let marker = Marker.record(of: "carol", .notifications, TupleID(last), version: 1)
                let written = try await test.raw("carol").write(Tuple(marker.fields), to: BlogSpaces.own, key: nil)
                try await eventually("the marker is known") {
                    blog.notifications.markers(of: carol)[.notifications]?.tuple == written.id
                }
                #expect(await unread() == (last == 1 ? 1 : 0))
            }
            _ = try await blog.notifications.setMarker(.notifications, to: 7, as: carol)
        }
    }
}
