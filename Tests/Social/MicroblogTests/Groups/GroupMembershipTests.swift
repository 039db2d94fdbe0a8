import BlogIndexing
@testable import BlogOperations
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("The members and owners of groups")
struct GroupMembershipTests {
    @Test("Somebody who has left returns only by their own choice")
    func leaving() async throws {
        try await TestChoir.use { (choir) async throws in
            let post = try await choir.post("!choir", as: choir.bob)
            try await choir.groups.leave(choir.id, as: choir.carol)
            await expectProblem(.notFound) { try await choir.groups.join(choir.id, as: choir.carol) }
            try await choir.groups.remove("carol", from: choir.id, by: choir.owner)
            #expect(
                try await choir.groups.add(["carol", "mallory"], to: choir.id, by: .operator("a test")) == ["carol"])
            #expect(choir.readers(post) == "bob mallory")
            try await choir.groups.join(choir.id, as: choir.carol)
            #expect(choir.readers(try await choir.post("back", answers: post, as: choir.carol)) == "bob carol mallory")
        }
    }

    @Test("Only owners remove people and reserve posting, and both hold")
    func owners() async throws {
        try await TestChoir.use(isOpen: true) { (choir) async throws in
            let (groups, id) = (choir.groups, choir.id)
            try await groups.join(id, as: choir.mallory)
            await expectProblem(.notAllowed) { try await groups.remove("mallory", from: id, by: .user(choir.carol)) }
            try await groups.remove("mallory", from: id, by: choir.owner)
            await expectProblem(.notAllowed) { try await groups.join(id, as: choir.mallory) }
            try await groups.change(
                id, to: GroupSettings(title: "Choir", isOpen: true, onlyOwnersPost: true), by: choir.owner)
            let post = try await choir.post("!choir", as: choir.bob)
            await expectProblem(.notAllowed) { try await choir.post("!choir hi", as: choir.carol) }
            #expect(choir.readers(try await choir.post("hi", .private, answers: post, as: choir.carol)) == "bob carol")
            await expectProblem(.invalid) { try await groups.setOwner("bob", false, of: id, by: choir.owner) }
            try await groups.setOwner("carol", true, of: id, by: choir.owner)
            try await choir.post("hi", answers: post, as: choir.carol)
        }
    }

    @Test(
        "The longest-standing member follows the last owner, and a private group ends with its last member",
        arguments: [true, false])
    func lastOwner(isDeleted: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let (groups, id) = (choir.groups, choir.id)
            try await groups.add(["alice"], to: id, by: choir.owner)
            if isDeleted {
                try await choir.blog.accounts.deleteAccount(of: choir.bob, password: TestMicroblog.password)
            } else {
                try await groups.leave(id, as: choir.bob)
            }
            #expect(try await groups.members(of: id).filter(\.isOwner).map(\.account.name) == ["carol"])
            try await groups.setOwner("alice", true, of: id, by: .user(choir.carol))
            #expect(try groups.members(of: id, for: choir.alice).map(\.isOwner) == [true, true])
            for user in [choir.alice, choir.carol] { try await groups.leave(id, as: user) }
            #expect(try await groups.allGroups().map(\.id) == [.everybody])
        }
    }

    @Test("Members create groups only if an admin allows it, and deleting them makes no room for a flood")
    func creating() async throws {
        try await TestChoir.use { (choir) async throws in
            let (groups, tea) = (choir.groups, GroupSettings(title: "Tea"))
            for title in ["", " \u{200B}\n", "EveryBody!", String(repeating: "x", count: GroupLimits.titleLength + 1)] {
                await expectProblem(.invalid, "\(title)") {
                    _ = try await groups.create(GroupSettings(title: title), by: choir.owner)
                }
            }
            for _ in 1..<GroupLimits.foundedPerMember {
                try await groups.delete(groups.create(tea, by: choir.owner), by: choir.owner)
            }
            await expectProblem(.invalid) { _ = try await groups.create(tea, by: choir.owner) }
            try await groups.setMembersMayCreate(false, by: .user(choir.alice))
            await expectProblem(.notAllowed) { _ = try await groups.create(tea, by: .user(choir.carol)) }
            _ = try await groups.create(tea, by: .user(choir.alice))
        }
    }

    @Test("A private topic is a group, and its commands cannot break a group's promises")
    func privateTopics() async throws {
        try await TestChoir.use { (choir) async throws in
            let (site, groups, board) = (choir.blog.site, choir.groups, GroupID(topic: "Board"))
            for change in [TopicChange.isPrivate(true), .restricted(true), .reader("bob", true), .poster("bob", true)] {
                try await site.change("Board", change, by: "a test")
            }
            #expect(groups.groups(of: choir.bob).map(\.name) == ["!everybody", "#Board", "!choir"])
            try await groups.add(["carol"], to: board, by: .user(choir.alice))
            let post = try await choir.post("#board", as: choir.carol)
            var reply = Draft(message: "from an app", inReplyTo: post)
            reply.visibility = .private
            let answer = try await choir.blog.posts.post(reply, as: choir.carol)
            #expect(choir.readers(answer) == "bob carol")
            try await groups.leave(board, as: choir.carol)
            #expect(try await site.rights(of: "board").readers == ["bob"])
            try await site.change("board", .restricted(false), by: "a test")
            await expectProblem(.notAllowed) { try await choir.post("hi", topic: "board", as: choir.carol) }
            await expectProblem(.notAllowed) { try await choir.post("#board", as: choir.carol) }
            await expectProblem(.invalid) { try await site.change("board", .reader("carol", true), by: "a test") }
            try await groups.change(board, to: GroupSettings(title: "Council"), by: .user(choir.alice))
            try await site.change("board", .reader("bob", false), by: "a test")
            try await site.change("board", .poster("bob", false), by: "a test")
            await expectProblem(.notAllowed) { try await choir.post("!council", as: choir.bob) }
            try await groups.delete(board, by: .operator("a test"))
            await #expect(throws: BlogError.topicStaysPrivate) {
                try await site.change("board", .isPrivate(false), by: "a test")
            }
            #expect(choir.readers(post) == "carol")
        }
    }

    @Test("A restore opens no group, brings nobody back, and keeps those who have joined")
    func restore() async throws {
        try await TestChoir.use(isOpen: true) { (choir) async throws in
            let post = try await choir.post("!choir", as: choir.bob)
            let copy = try await TestBackup(of: choir.test.store)
            try await choir.groups.join(choir.id, as: choir.mallory)
            try await choir.groups.leave(choir.id, as: choir.carol)
            try await choir.groups.change(choir.id, to: GroupSettings(title: "Singers"), by: choir.owner)
            let later = try await choir.blog.restoring.latestState().encoded(choir.blog.database.clusterSecret())
            try await copy.restore(later: later) { (blog) async throws in
                #expect(try await blog.groups.add(["carol"], to: choir.id, by: .operator("a test")) == ["carol"])
                #expect(choir.readers(post, at: blog) == "bob mallory")
            }
        }
    }
}
