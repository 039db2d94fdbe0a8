import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Somebody who has left the site")
struct FormerMemberTests {
    private let staff = Administrator.operator("a test")

    private func leave(_ name: AccountName, _ blog: Microblog) async throws {
        try await blog.accounts.formerMembers.markAsLeft(name, by: staff)
        try await settle(blog)
    }

    private func bringBack(_ name: AccountName, _ blog: Microblog) async throws {
        try await blog.accounts.formerMembers.bringBack(name, by: staff)
        try await settle(blog)
    }

    private func settle(_ blog: Microblog) async throws {
        try await blog.groups.departures.settle()
        #expect(!blog.groups.departures.isDue)
    }

    private func members(of id: GroupID, _ blog: Microblog) async throws -> [String] {
        try await blog.groups.members(of: id).map { $0.account.name.text + ($0.isOwner ? " owns" : "") }
    }

    @Test("loses their sessions and groups, keeps their posts, and returns as an ordinary member")
    func leavingAndReturning() async throws {
        try await TestChoir.use { (choir) async throws in
            let blog = choir.blog
            let minutes = try await choir.post("!choir the minutes", as: choir.bob)
            try await leave("bob", blog)
            #expect(await !blog.sessions.isSignedIn(choir.bob))
            await expectProblem(.notAllowed) { _ = try await choir.test.signIn("bob") }
            #expect(try await members(of: choir.id, blog) == ["carol owns"])
            #expect(try await members(of: .everybody, blog) == ["alice owns", "carol", "mallory"])
            #expect(try choir.groups.group(.everybody, for: choir.carol).memberCount == 3)
            #expect(choir.readers(minutes).contains("carol"))
            let secret = try await choir.post("!choir the door code", as: choir.carol)
            #expect(choir.readers(secret) == "carol")

            try await bringBack("bob", blog)
            #expect(await !blog.sessions.isSignedIn(choir.bob))
            _ = try await choir.test.signIn("bob")
            #expect(try await members(of: choir.id, blog) == ["carol owns", "bob"])
            #expect(try await members(of: .everybody, blog).contains("bob"))
        }
    }

    @Test("no longer counts as coming to an event that all members may read")
    func answer() async throws {
        try await TestRehearsal.use(isOpen: true) { (club) async throws in
            func coming() async throws -> Int? {
                let event = try await club.blog.events.event(club.id, for: club.bob.reader)
                return event.post.results?.votes[EventAnswer.coming.rawValue]
            }
            try await club.answer(.coming, as: club.mallory)
            #expect(try await coming() == 1)
            try await leave("mallory", club.blog)
            #expect(try await coming() == 0)
            try await bringBack("mallory", club.blog)
            #expect(try await coming() == 1)
        }
    }

    @Test("does not return to a group that they had left, or from which an owner has removed them since")
    func otherChoices() async throws {
        try await TestChoir.use { (choir) async throws in
            try await choir.groups.leave(.everybody, as: choir.carol)
            try await leave("carol", choir.blog)
            try await choir.groups.remove("carol", from: choir.id, by: choir.owner)
            try await bringBack("carol", choir.blog)
            #expect(choir.groups.groups(of: try await choir.test.signIn("carol")).isEmpty)
        }
    }

    @Test("stays out of a deleted group that is brought back")
    func deletedGroup() async throws {
        try await TestChoir.use { (choir) async throws in
            try await choir.groups.delete(choir.id, by: choir.owner)
            try await leave("carol", choir.blog)
            try await choir.groups.deleted.bringBack(choir.id, by: staff)
            try await settle(choir.blog)
            #expect(try await members(of: choir.id, choir.blog) == ["bob owns"])
        }
    }

    @Test("cannot be added to a group, suspended or written to alone")
    func refusals() async throws {
        try await TestChoir.use { (choir) async throws in
            let (blog, refusal) = (choir.blog, BlogError.hasLeft("mallory"))
            try await leave("mallory", blog)
            await #expect(throws: refusal) { try await choir.groups.add(["mallory"], to: choir.id, by: choir.owner) }
            await #expect(throws: refusal) {
                try await blog.decisions.decide(Measure(.suspension), about: "mallory", by: staff)
            }
            await #expect(throws: refusal) { try await blog.decisions.lift(.suspension, of: "mallory", by: staff) }
            await #expect(throws: refusal) { try await choir.post("@mallory hello", .direct, as: choir.bob) }
            try await choir.post("@mallory @carol hello", .direct, as: choir.bob)
            try await bringBack("mallory", blog)
            try await choir.groups.add(["mallory"], to: choir.id, by: choir.owner)
        }
    }

    @Test("is marked only by another admin, and never the last admin")
    func rights() async throws {
        try await TestChoir.use { (choir) async throws in
            let former = choir.blog.accounts.formerMembers
            _ = try await choir.blog.accounts.change("bob", byOperator: "a test", role: .moderator)
            let moderator = Administrator.user(try await choir.test.signIn("bob"))
            await expectProblem(.notAllowed) { try await former.markAsLeft("carol", by: moderator) }
            for actor in [staff, .user(choir.alice)] {
                await expectProblem(.notAllowed) { try await former.markAsLeft("alice", by: actor) }
            }
            try await former.markAsLeft("carol", by: .user(choir.alice))
            await expectProblem(.notAllowed) { try await former.bringBack("carol", by: moderator) }
        }
    }

    @Test("stays suspended, and is active only once both have ended", arguments: [true, false])
    func suspension(isLiftedFirst: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let (blog, post) = (choir.blog, try await choir.post("hello", as: choir.carol))
            try await blog.decisions.decide(Measure(.suspension), about: "carol", by: staff)
            try await leave("carol", blog)
            #expect(choir.readers(post) == "carol")
            for lifts in [isLiftedFirst, !isLiftedFirst] {
                await expectProblem(.notAllowed) { _ = try await choir.test.signIn("carol") }
                if lifts {
                    try await blog.decisions.lift(.suspension, of: "carol", by: staff)
                } else {
                    try await bringBack("carol", blog)
                }
                #expect(choir.readers(post).contains("bob") == (lifts || isLiftedFirst))
            }
            _ = try await choir.test.signIn("carol")
        }
    }

    @Test("is both suspended and gone after a restore of an earlier backup")
    func suspensionRestored() async throws {
        try await TestChoir.use { (choir) async throws in
            let copy = try await TestBackup(of: choir.test.store)
            try await choir.blog.decisions.decide(Measure(.suspension), about: "carol", by: staff)
            try await leave("carol", choir.blog)
            try await copy.goBack(from: choir.blog) { (blog) async throws in
                let account = try await blog.database.currentAccount("carol")
                #expect(account?.standing == .suspended && account?.hasLeft == true)
            }
        }
    }

    @Test("is not marked while suspended, as long as a server of the previous release could not read that")
    func suspensionInUpgrade() async throws {
        try await TestMicroblog.use {
            $0.featureLevel = { Feature.previousRelease.level }
        } _: { test in
            try await test.microblog.decisions.decide(Measure(.suspension), about: "carol", by: staff)
            await expectProblem(.notReady) { try await leave("carol", test.microblog) }
            try await leave("bob", test.microblog)
        }
    }

    @Test("stays out after a restore of an earlier backup")
    func restore() async throws {
        try await TestChoir.use { (choir) async throws in
            let copy = try await TestBackup(of: choir.test.store)
            try await leave("carol", choir.blog)
            try await copy.goBack(from: choir.blog) { (blog) async throws in
                #expect(try await blog.database.currentAccount("carol")?.standing == .left)
                #expect(await !blog.sessions.isSignedIn(choir.carol))
                #expect(try await blog.restoring.undoneActions().contains { $0.kind == .departure })
                #expect(try await members(of: choir.id, blog) == ["bob owns"])
                try await bringBack("carol", blog)
                #expect(try await members(of: choir.id, blog) == ["bob owns", "carol"])
            }
        }
    }
}
