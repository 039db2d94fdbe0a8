@testable import BlogActions
import BlogIndexing
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import StarlingCollections
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Notifications")
struct NotificationTests {
    private typealias Notification = BlogNotification
    private static let day: UInt64 = 86_400_000 << 16

    @Test("notifications of one kind about one post on one day form a group, which a page does not split")
    func groups() {
        let day = Self.day
        let all = [
            Notification(id: NotificationID(rawValue: 3 * day + 3), kind: .favourite, from: "a", post: 7),
            Notification(id: NotificationID(rawValue: 3 * day + 2), kind: .mention, from: "a", post: 8),
            Notification(id: NotificationID(rawValue: 3 * day + 1), kind: .favourite, from: "b", post: 7),
            Notification(id: NotificationID(rawValue: 2 * day + 2), kind: .favourite, from: "c", post: 7),
            Notification(id: NotificationID(rawValue: 2 * day + 1), kind: .favourite, from: "c", post: 9),
        ]
        func page(_ notifications: [Notification], _ limit: Int, _ kinds: Set<NotificationKind>) -> [[UInt64]] {
            var grouper = NotificationGrouper(limit: limit, together: kinds)
            _ = notifications.allSatisfy { grouper.add($0) }
            return grouper.groups.map { $0.group.members.map(\.id.rawValue) }
        }
        #expect(
            page(all, 9, NotificationKind.grouped) == [
                [3 * day + 3, 3 * day + 1], [3 * day + 2], [2 * day + 2], [2 * day + 1],
            ])
        #expect(page(all, 2, NotificationKind.grouped) == [[3 * day + 3, 3 * day + 1], [3 * day + 2]])
        // Upwards, the page ends with the newest.
        #expect(page(all.reversed(), 2, NotificationKind.grouped) == [[2 * day + 2], [2 * day + 1]])
        #expect(page(all, 9, []).count == 5)
        #expect(all[1].groupKey() == "ungrouped-\(3 * day + 2)")
    }

    @Test("boosters are notified of an edit, and subscribers of a new post")
    func newKinds() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            let wish = PersonalRecord(.followOptions, by: "carol", [.string("bob"), .map(["notify": .bool(true)])])
            _ = try await test.raw("carol").write(Tuple(wish.fields), to: "own", key: nil)
            try await eventually("the wish is known") { blog.index.read { !$0.followers.watchers(of: "bob").isEmpty } }
            let post = try await blog.posts.post(.init(message: "one"), as: bob)
            try await blog.posts.mark(post, .boost, true, as: carol)
            try await blog.posts.edit(post, "two", PostDetails(), as: bob)
            // A reply to somebody else is half a conversation.
            let other = try await blog.posts.post(.init(message: "x"), as: try await test.signIn("mallory"))
            _ = try await blog.posts.post(.init(message: "y", inReplyTo: other), as: bob)
            let told = try await blog.notifications.notifications(of: carol, StatusPage())
            #expect(told.map(\.notification.kind) == [.update, .status])
            #expect(told.map(\.status?.original.post.message) == ["two", "two"])
            // Another server, which reads everything at once, says the same.
            let second = Microblog(store: test.store)
            try await test.following(second) {
                let there = try await second.notifications.notifications(of: carol, StatusPage())
                #expect(there.map(\.notification) == told.map(\.notification))
            }
            // Another setting about him changes nothing. A removed follower, and a user who undoes a boost, are no
            // longer notified.
            func expectTold(_ kinds: [NotificationKind]) async throws {
                let next = Microblog(store: test.store)
                try await test.following(next) {
                    for server in [blog, next] {
                        let there = try await server.notifications.notifications(of: carol, StatusPage()).map(
                            \.notification.kind)
                        #expect(there == kinds)
                    }
                }
            }
            var followOptions = blog.relationships.followOptions(of: "carol", about: "bob")
            followOptions.hidesBoosts = true
            try await blog.relationships.setFollowOptions(followOptions, about: "bob", as: carol)
            try await expectTold([.update, .status])
            try await blog.relationships.removeFollower("carol", as: bob)
            _ = try await blog.posts.post(.init(message: "three"), as: bob)
            try await expectTold([.update])
            try await blog.posts.mark(post, .boost, false, as: carol)
            try await expectTold([])
        }
    }

    @Test("a new moderator finds the open reports, at each server")
    func newModerator() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let report = try await blog.moderation.report("mallory", [], category: "spam", comment: "", as: bob)
            #expect(try await blog.notifications.notifications(of: carol, StatusPage()).isEmpty)
            _ = try await blog.accounts.change("carol", byOperator: "a test", role: .moderator)
            let moderator = try await test.signIn("carol")
            let next = Microblog(store: test.store)
            try await test.following(next) {
                for server in [blog, next] {
                    let told = try await server.notifications.notifications(of: moderator, StatusPage()).map(
                        \.notification.id)
                    #expect(told == [NotificationID(report)])
                }
            }
        }
    }

    @Test("an edit notifies the users whom it adds, and the parent's author stays notified, at each server")
    func namedLater() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hello"), as: bob)
            let read = try await blog.posts.post(.init(message: "@carol look"), as: bob)
            let answer = try await blog.posts.post(.init(message: "@bob yes", inReplyTo: read), as: carol)
            for message in ["hello all", "hello @carol", "hello, @carol"] {
                try await blog.posts.edit(post, message, PostDetails(), as: bob)
            }
            try await blog.posts.edit(answer, "yes", PostDetails(), as: carol)
            let next = Microblog(store: test.store)
            try await test.following(next) {
                for server in [blog, next] {
                    let new = try await server.notifications.notifications(
                        of: carol, StatusPage(sinceID: read))
                    #expect(new.map(\.status?.id) == [post])
                    #expect(try await server.notifications.notifications(of: carol, StatusPage()).count == 2)
                    #expect(
                        try await server.notifications.notifications(of: bob, StatusPage()).map(\.status?.id) == [
                            answer
                        ])
                }
            }
            try await blog.posts.edit(post, "hello", PostDetails(), as: bob)
            #expect(try await blog.notifications.notifications(of: carol, StatusPage()).map(\.status?.id) == [read])
        }
    }

    @Test("a user who blocks somebody gets no live notification about replies to them")
    func ownViews() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let first = try await blog.posts.post(.init(message: "hi"), as: bob)
            let answer = try await blog.posts.post(
                .init(message: "ho", inReplyTo: first), as: try await test.signIn("mallory"))
            #expect(!blog.notifications.hasOwnView(of: answer, "carol"))
            try await blog.relationships.relate("bob", .block, true, as: try await test.signIn("carol"))
            #expect(blog.notifications.hasOwnView(of: answer, "carol"))
            #expect(try await blog.timelines.status(answer, for: "carol").original.post.readerState[.isParentGone])
        }
    }

    @Test("each change notifies the people whom it concerns once, unless they mute the sender")
    func news() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            var changes = blog.view.changes().makeAsyncIterator()
            let first = try await blog.posts.post(.init(message: "hi"), as: carol)
            let answer = try await blog.posts.post(.init(message: "@carol @Carol @alice ho", inReplyTo: first), as: bob)
            try await blog.posts.edit(answer, "@carol @mallory ho", PostDetails(), as: bob)
            try await blog.relationships.relate("bob", .mute, true, as: carol)
            try await blog.posts.mark(first, .favourite, true, as: bob)
            try await blog.relationships.relate("carol", .follow, true, as: try await test.signIn("alice"))
            var told: [String] = []
            while told.last != "carol: follow", let batch = await changes.next() {
                for change in batch {
                    for (name, notice) in await blog.notifications.notices(causedBy: change) {
                        told.append("\(name): \(notice.notification.kind)")
                    }
                }
            }
            // By then alice is not named any more, and carol has muted bob, also for what he did before.
            #expect(told == ["mallory: mention", "carol: follow"], "\(told)")
        }
    }

    @Test("a notification policy holds back strangers' notifications until the user accepts or dismisses them")
    func policy() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let mallory = try await test.signIn("mallory")
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            var policy = NotificationPolicy()
            policy.actions = [.notFollowing: .filter, .limitedAccounts: .drop]
            try await blog.notifications.setNotificationPolicy(policy, of: carol)
            #expect(blog.notifications.notificationPolicy(of: carol) == policy)
            func told() async throws -> [AccountName] {
                try await blog.notifications.notifications(of: carol, StatusPage()).map(\.account.name)
            }
            let post = try await blog.posts.post(.init(message: "hi"), as: carol)
            for user in [bob, mallory] { try await blog.posts.mark(post, .favourite, true, as: user) }
            #expect(try await told() == ["bob"])
            var requests = try await blog.notifications.notificationRequests(of: carol)
            #expect(requests.map(\.account.name) == ["mallory"] && requests.first?.lastStatus?.id == post)

            try await blog.notifications.answerRequests(of: requests.map(\.account.id), isHeard: false, as: carol)
            requests = try await blog.notifications.notificationRequests(of: carol)
            #expect(requests.isEmpty)
            _ = try await blog.posts.post(.init(message: "@carol listen"), as: mallory)
            requests = try await blog.notifications.notificationRequests(of: carol)
            #expect(requests.map(\.notifications.count) == [1])
            try await blog.notifications.answerRequests(of: requests.map(\.account.id), isHeard: true, as: carol)
            #expect(try await told() == ["mallory", "mallory", "bob"])
            await expectProblem(.notFound) {
                try await blog.notifications.answerRequests(of: [mallory.account.id], isHeard: true, as: carol)
            }
            policy.actions[.notFollowers] = .drop
            try await blog.notifications.setNotificationPolicy(policy, of: carol)
            // Earlier notifications stay. From now on, she hears only from the people whom she accepted.
            for user in [bob, mallory] { try await blog.posts.mark(post, .boost, true, as: user) }
            #expect(try await told() == ["mallory", "mallory", "mallory", "bob"])
        }
    }

    @Test("a read marker updates the unread count, and a lagging server cannot overwrite a newer marker")
    func markers() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hi"), as: carol)
            func unread() async -> Int {
                await blog.notifications.unread.count(of: carol, only: .init(), upTo: 9)
            }
            for user in [bob, try await test.signIn("mallory")] {
                try await blog.posts.mark(post, .favourite, true, as: user)
            }
            #expect(await unread() == 2)
            let kinds = NotificationKind.grouped
            #expect(
                await blog.notifications.unread.count(
                    of: carol, only: .init(), together: kinds, upTo: 9) == 1)
            let newest = try #require(
                try await blog.notifications.notifications(of: carol, StatusPage()).first?.notification.id)
            // As a browser knows it.
            let marker = try await blog.notifications.setMarker(
                .notifications, to: TupleID(UInt64(Double(newest.rawValue))), as: carol)
            #expect(marker.lastRead == newest.tuple && marker.version == 1)
            #expect(await unread() == 0)
            #expect(try await blog.notifications.setMarker(.home, to: 7, as: carol).version == 1)
            #expect(try await blog.notifications.setMarker(.home, to: 5, as: carol).version == 2)
            #expect(blog.notifications.markers(of: carol)[.home]?.lastRead == 5)

            let last = Marker.record(of: "bob", .home, 1, version: .max)
            _ = try await test.raw("bob").write(Tuple(last.fields), to: BlogSpaces.own, key: nil)
            try await eventually("it is heard of") { blog.notifications.markers(of: bob)[.home] != nil }
            #expect(try await blog.notifications.setMarker(.home, to: 2, as: bob).lastRead == 2)

            // A server that hears of it only after it tried once.
            let behind = Microblog(store: test.store)
            try await test.following(behind) {}
            try await eventually("it hears nothing more") { !behind.index.isServing }
            let first = try await blog.notifications.setMarker(.home, to: 9, as: carol)
            await expectProblem(.conflict) {
                _ = try await behind.notifications.setMarker(.home, to: 8, as: carol) {
                    try await test.following(behind) {
                        try await eventually("it has heard of it") {
                            behind.notifications.markers(of: carol)[.home] == first
                        }
                    }
                }
            }
            #expect(
                behind.notifications.markers(of: carol)[.home] == first
                    && blog.notifications.markers(of: carol)[.home] == first)
        }
    }

    @Test("notifications that a filter hides are not counted as unread")
    func hidden() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            for word in ["tea", "rain"] { _ = try await blog.posts.post(.init(message: "@carol \(word)"), as: bob) }
            try await blog.relationships.relate("carol", .follow, true, as: bob)
            func unread(_ kinds: Set<NotificationKind>? = nil) async -> Int {
                await blog.notifications.unread.count(
                    of: carol, only: .init(), together: kinds, upTo: 9)
            }
            #expect(await unread() == 3)
            var filter = PostFilter(title: "Tea", places: [.notifications])
            (filter.action, filter.words) = (.hide, [.init("tea", isWhole: true)])
            _ = try await blog.timelines.add(filter, as: carol)
            #expect(
                try await [unread(), unread([]), blog.notifications.notifications(of: carol, StatusPage()).count] == [
                    2, 2, 2,
                ])
            // Nor is there an empty page, after which apps would look no further.
            _ = try await blog.posts.post(.init(message: "@carol more tea"), as: bob)
            let page = try await blog.notifications.notificationGroups(
                of: carol, only: .init(), together: NotificationKind.grouped, StatusPage(limit: 1))
            #expect(page.groups.map { $0.group.members[0].kind } == [.follow])
        }
    }

    @Test("a report that another moderator has resolved notifies nobody, however late the server learns of it")
    func resolvedAMomentAgo() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let store = LateStore(test.store, late: BlogSpaces.reports)
            let other = Microblog(store: store)
            try await test.following(other, store) {
                let report = try await blog.moderation.report("mallory", [], category: "spam", comment: "", as: bob)
                func told() async throws -> [Int] {
                    let groups = try await other.notifications.notificationGroups(
                        of: alice, only: .init(), together: NotificationKind.grouped, StatusPage()
                    ).groups
                    return [groups.count, try await other.notifications.notifications(of: alice, StatusPage()).count]
                }
                try await eventually("it is told") { try await told() == [1, 1] }
                store.gate.open(false)
                try await blog.moderation.resolve(report: report, by: alice)
                #expect(try await told() == [0, 0])
                #expect(other.moderation.openReports(for: alice) == 1)
            }
        }
    }

    @Test("a muted user's new post is not streamed, however late the server learns of the mute")
    func mutedAMomentAgo() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            let store = LateStore(test.store, late: BlogSpaces.own)
            let other = Microblog(store: store)
            try await test.following(other, store) {
                let earlier = try await blog.posts.post(.init(message: "hello"), as: bob)
                try await other.database.catchUp(.local)
                #expect(other.timelines.isAtHome(earlier, by: "bob", for: "carol"))
                store.gate.open(false)
                try await blog.relationships.relate("bob", .mute, true, as: carol)
                let post = try await blog.posts.post(.init(message: "hi"), as: bob)
                #expect(other.index.read { $0.posts[post] == nil }, "the post does not overtake the mute")
                store.gate.open(true)
                try await eventually("it is there") { other.index.read { $0.posts[post] != nil } }
                #expect(!other.timelines.isAtHome(post, by: "bob", for: "carol"))
            }
        }
    }
}
