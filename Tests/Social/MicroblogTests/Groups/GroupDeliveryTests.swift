import BlogIndexing
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import RecordCoding
import Testing
import TupleSpace

@Suite("What groups deliver")
struct GroupDeliveryTests {
    /// Alice, the admin, owns an open group with bob and carol.
    private struct Club {
        let test: TestMicroblog
        let alice, bob, carol: SignedInUser
        let choir: GroupID
        var blog: Microblog { test.microblog }
        var news: GroupNews { blog.notifications.groups }

        @discardableResult
        func post(_ text: String = "We sing", in group: GroupID? = nil, as user: SignedInUser) async throws -> TupleID {
            var draft = Draft(message: text)
            draft.topic = (group ?? choir).topic
            return try await blog.posts.post(draft, as: user)
        }

        func home(of name: AccountName) async throws -> [TupleID] {
            try await blog.timelines.statuses(.home, StatusPage(limit: 20), for: .member(name)).statuses.map(\.id)
                .reversed()
        }

        /// A user's unread notifications, oldest first. A new index must have the same.
        func told(_ name: AccountName) async throws -> [BlogNotification] {
            let known = try await blog.notifications.unread.all(of: .member(name), only: .init())
            let other = Microblog(store: test.store)
            try await test.following(other) {
                let rebuilt = try await other.notifications.unread.all(of: .member(name), only: .init())
                #expect(rebuilt == known)
            }
            return known
        }

        func posts(toldTo name: AccountName) async throws -> [TupleID] { try await told(name).compactMap(\.post) }
        func kinds(toldTo name: AccountName) async throws -> [NotificationKind] { try await told(name).map(\.kind) }
    }

    private func withClub(_ body: (Club) async throws -> Void) async throws {
        try await TestMicroblog.use { test in
            let (alice, groups) = (try await test.signIn("alice"), test.microblog.groups)
            let choir = try await groups.create(GroupSettings(title: "Choir", isOpen: true), by: .user(alice))
            let club = Club(
                test: test, alice: alice, bob: try await test.signIn("bob"), carol: try await test.signIn("carol"),
                choir: choir)
            for user in [club.bob, club.carol] { try await groups.join(choir, as: user) }
            try await body(club)
        }
    }

    @Test(
        "A post appears and notifies once, also with a follow, the bell, a mention and an edit, and not after leaving")
    func once() async throws {
        try await withClub { club in
            var options = FollowOptions()
            options.wantsNotifications = true
            try await club.blog.relationships.relate("alice", .follow, true, as: club.bob)
            try await club.blog.database.commit(
                BlogTransaction([options.record(of: "alice", by: "bob", notifiesSince: nil).written]))
            let posts = [try await club.post(as: club.alice), try await club.post("@bob too", as: club.alice)]
            try await club.blog.posts.edit(posts[0], "We hum", PostDetails(), as: club.alice)
            #expect(try await club.home(of: "bob") == posts)
            #expect(try await club.kinds(toldTo: "bob") == [.groupNews, .mention])
            #expect(club.blog.timelines.isAtHome(posts[0], by: "alice", for: "carol"))
            #expect(try await club.home(of: "mallory") == [])

            try await club.blog.groups.leave(club.choir, as: club.bob)
            try await club.post(as: club.alice)
            #expect(try await club.home(of: "bob") == [])
            #expect(try await club.kinds(toldTo: "bob") == [.mention])
        }
    }

    @Test("Mutes and blocks hold on Home, in counts and in notifications", arguments: [Relation.mute, .block])
    func hidden(by relation: Relation) async throws {
        try await withClub { club in
            try await club.blog.relationships.relate("carol", relation, true, as: club.bob)
            let shown = try await club.post(as: club.alice)
            try await club.post(as: club.carol)
            #expect(try await club.home(of: "bob") == [shown])
            #expect(try await club.posts(toldTo: "bob") == [shown])
            #expect(club.news.unread(in: club.choir, of: "bob") == 1)
        }
    }

    @Test("A reply is on the members' Home, and notifies only the person whom it answers")
    func replies() async throws {
        try await withClub { club in
            let post = try await club.post(as: club.alice)
            let reply = try await club.blog.posts.post(Draft(message: "When?", inReplyTo: post), as: club.carol)
            #expect(try await club.home(of: "bob") == [post, reply])
            #expect(try await club.posts(toldTo: "bob") == [post])
            #expect(club.blog.index.read { $0.person("bob")?.notifications.count } == 1)
            #expect(try await club.kinds(toldTo: "alice") == [.mention])
        }
    }

    @Test("An app's Home does not repeat a group's post for a boost")
    func boosts() async throws {
        try await withClub { club in
            try await club.blog.relationships.relate("carol", .follow, true, as: club.bob)
            let post = try await club.post(as: club.alice)
            try await club.blog.database.set(.boost(by: "carol", post: post, author: "alice"), true, as: club.carol)
            let home = try await club.blog.timelines.statuses(.homeInApps, StatusPage(limit: 5), for: .member("bob"))
            #expect(home.statuses.map(\.id) == [post])
        }
    }

    @Test("A choice of notifications counts for later posts")
    func choices() async throws {
        try await withClub { club in
            var expected: [TupleID] = []
            for (alerts, count) in [(GroupAlerts.nothing, 0), (.owners, 1), (.all, 2), (.all, 2)] {
                try await club.news.setAlerts(alerts, in: club.choir, as: club.bob)
                let posts = [try await club.post(as: club.alice), try await club.post(as: club.carol)]
                expected += posts.prefix(count)
                #expect(try await club.posts(toldTo: "bob") == expected)
                #expect(club.news.alerts(in: club.choir, of: "bob") == alerts)
            }
            await expectProblem(.notFound) {
                try await club.news.setAlerts(.all, in: club.choir, as: club.test.signIn("mallory"))
            }
        }
    }

    @Test("Seeing a post lowers its group's count, and reads its notification")
    func unread() async throws {
        try await withClub { club in
            let (first, second) = (try await club.post(as: club.alice), try await club.post(as: club.carol))
            try await club.post(as: club.bob)
            #expect(club.news.unread(in: club.choir, of: "bob") == 2)
            try await club.blog.notifications.reading.see([second, .max], as: club.bob)
            #expect(try await club.posts(toldTo: "bob") == [first])
            #expect(club.news.unread(in: club.choir, of: "bob") == 1 && club.news.unreadGroups(of: "bob") == 1)
            await club.blog.notifications.reading.open([first], as: club.bob)
            #expect(club.news.unreadGroups(of: "bob") == 0)
            let last = try await club.post(as: club.carol)
            #expect(club.news.unreadGroups(of: "bob") == 1)
            _ = try await club.blog.posts.delete(last, as: club.carol)
            #expect(club.news.unreadGroups(of: "bob") == 0)
        }
    }

    @Test("An app's marker of Home reads a group's posts, but a page's place and the page of notifications do not")
    func markers() async throws {
        try await withClub { club in
            let service = club.blog.notifications
            func missed() async throws -> [TupleID] {
                try await service.unread.all(of: .member("bob"), only: .init(for: .mail)).compactMap(\.post)
            }
            let (first, second) = (try await club.post(as: club.carol), try await club.post(as: club.carol))
            await service.unread.readAll(upTo: NotificationID(second), as: club.bob)
            try await service.reading.see([], at: second, as: club.bob)
            #expect(try await missed() == [first, second])
            _ = try await service.reading.seeHome(upTo: first, as: club.bob)
            #expect(try await missed() == [second])
            _ = try await service.reading.seeHome(upTo: TupleID(UInt64(Int64.max)), as: club.bob)
            let later = try await club.post(as: club.carol)
            #expect(try await missed() == [later])
            #expect(club.news.unread(in: club.choir, of: "bob") == 1)
        }
    }

    @Test("Somebody who is added is told so, and not of earlier posts")
    func added() async throws {
        try await withClub { club in
            try await club.post(as: club.alice)
            try await club.blog.groups.add(["mallory"], to: club.choir, by: .user(club.alice))
            #expect(try await club.kinds(toldTo: "mallory") == [.addedToGroup])
            try await club.blog.groups.remove("mallory", from: club.choir, by: .user(club.alice))
            #expect(try await club.kinds(toldTo: "mallory") == [])
        }
    }

    @Test("The announcement of an admin who has left All members is a post, too, and notifies each member once")
    func announcementByOtherAdmin() async throws {
        try await withClub { club in
            try await club.blog.groups.leave(.everybody, as: club.alice)
            try await club.news.setAlerts(.all, in: .everybody, as: club.carol)
            try await club.blog.announcements.publish("We meet @bob", by: .user(club.alice))
            let id = try #require(club.blog.announcements.current(for: nil).first).announcement.id
            #expect(try await club.blog.timelines.status(id, for: "mallory").account.name == "alice")
            #expect(try await club.kinds(toldTo: "mallory") == [.announcement])
            #expect(try await club.kinds(toldTo: "carol") == [.announcement])
            #expect(try await club.kinds(toldTo: "bob") == [.mention])
            #expect(try await club.kinds(toldTo: "alice") == [])
        }
    }

    @Test("An announcement that an earlier release stored without a post can be edited and deleted")
    func storedAnnouncement() async throws {
        try await withClub { club in
            let (service, stored) = (
                club.blog.announcements, Announcement(text: "We meet", updated: club.blog.clock.now)
            )
            let id = try await club.test.raw(BlogSpaces.server).write(
                Tuple(stored.fields), to: BlogSpaces.settings, key: nil
            ).id
            try await service.edit(id, text: "We sing", by: .user(club.alice))
            #expect(service.current(for: "bob").map(\.announcement.text) == ["We sing"])
            try await service.delete(id, by: .user(club.alice))
            #expect(service.current(for: "bob").isEmpty)
        }
    }

    @Test("Announcements and admins' posts notify everybody who wants that, and is in the group at the time")
    func everybody() async throws {
        try await withClub { club in
            try await club.news.setAlerts(.nothing, in: .everybody, as: club.carol)
            try await club.blog.groups.leave(.everybody, as: club.bob)
            try await club.blog.announcements.publish("We meet", by: .user(club.alice))
            for user in [club.alice, club.carol] { try await club.post(in: .everybody, as: user) }
            try await club.blog.groups.join(.everybody, as: club.bob)
            #expect(try await club.kinds(toldTo: "mallory") == [.groupNews, .groupNews])
            for user in [club.alice, club.bob, club.carol] { #expect(try await club.kinds(toldTo: user.name) == []) }
        }
    }

    @Test("The announcements and private topics of an earlier release notify nobody")
    func upgrade() async throws {
        try await withClub { club in
            let board = GroupID(topic: "board")
            let steps = GroupSteps(TopicState(board))
            var old = steps.set(TopicRight.isPrivate, nil, true)
            for user in [club.alice, club.bob] { old += steps.set(TopicRight.reader, user.name, true) }
            old.append(.write(Announcement(text: "Old", updated: .epoch).fields, to: BlogSpaces.settings))
            try await club.blog.database.commit(BlogTransaction(old))
            try await club.post(in: board, as: club.alice)
            // The server's own task may have written the mark before that post.
            try await club.blog.database.takeAll(TopicNewsMark.layout.template(), BlogSpaces.settings)
            await club.news.beginTopicNewsAfterUpgrade()
            let new = try await club.post(in: board, as: club.alice)
            #expect(try await club.told("bob").map(\.id.tuple) == [new])
            #expect(club.news.unread(in: board, of: "bob") == 1)
            #expect(try await club.home(of: "bob").count == 2)
        }
    }

    @Test("An invitation fills a newcomer's Home, while its host may add people")
    func invitation() async throws {
        try await withClub { club in
            let (accounts, groups) = (club.blog.accounts, club.blog.groups)
            let board = try await groups.create(GroupSettings(title: "Board"), by: .user(club.alice))
            var posts: [TupleID] = []
            for group in [.everybody, club.choir, board] {
                posts.append(try await club.post(in: group, as: club.alice))
            }
            let draft = Invitation(places: 2, groups: [club.choir, board])
            let code = try await accounts.invite(draft, by: club.alice).code
            _ = try await accounts.signUp(name: "dora", password: TestMicroblog.password, invitation: code)
            #expect(try await club.home(of: "dora") == posts)
            #expect(try await club.kinds(toldTo: "dora") == [])

            try await groups.leave(board, as: club.alice)
            _ = try await accounts.signUp(name: "emil", password: TestMicroblog.password, invitation: code)
            #expect(try await club.home(of: "emil") == Array(posts.prefix(2)))
            await expectProblem(.invalid) { _ = try await accounts.invite(draft, by: club.alice) }
        }
    }
}
