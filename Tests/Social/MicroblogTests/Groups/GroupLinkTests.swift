import BlogIndexing
import BlogStore
import Localization
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("A group's links")
struct GroupLinkTests {
    private func notices(of name: AccountName, _ choir: TestChoir) -> [String] {
        choir.blog.index.read { $0.notificationFeed.notifications(of: .member(name)) }.compactMap {
            choir.blog.notifications.accountNotice($0)?.phrase.description
        }
    }

    /// alice becomes a second owner, and makes the group's link or an invitation to it.
    private func code(isInvitation: Bool, _ choir: TestChoir) async throws -> String {
        let accounts = choir.blog.accounts
        try await choir.groups.add(["alice"], to: choir.id, by: choir.owner)
        try await choir.groups.setOwner("alice", true, of: choir.id, by: choir.owner)
        if isInvitation {
            return try #require(
                try await accounts.invite(Invitation(places: 9, groups: [choir.id]), by: choir.alice).code)
        }
        try await accounts.groupLinks.create(for: choir.id, by: choir.alice)
        return try #require(try await accounts.groupLinks.links(of: choir.id, for: choir.bob).first?.code)
    }

    @Test("All owners hear of members and newcomers who join by one", arguments: [false, true])
    func joining(isInvitation: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let code = try await code(isInvitation: isInvitation, choir)
            _ = try await choir.blog.accounts.invitedMembers.join(by: code, as: choir.mallory)
            _ = try await choir.blog.accounts.signUp(name: "eve", password: TestMicroblog.password, invitation: code)
            try await choir.blog.database.catchUp(.linearizable)
            let expected = ["mallory", "eve"].map { "@\($0) has joined the group Choir by a link." }
            #expect(notices(of: "alice", choir) == expected && notices(of: "bob", choir) == expected)
            #expect(notices(of: "carol", choir).isEmpty)
        }
    }

    enum Exit: CaseIterable { case removal, suspension, departure, deletion }

    private func putOut(_ name: AccountName, by exit: Exit, _ choir: TestChoir) async throws {
        let staff = Administrator.operator("a test")
        switch exit {
        case .removal: try await choir.groups.remove(name, from: choir.id, by: staff)
        case .suspension: try await choir.blog.decisions.decide(Measure(.suspension), about: name, by: staff)
        case .departure: try await choir.blog.accounts.formerMembers.markAsLeft(name, by: staff)
        case .deletion: _ = try await choir.blog.accounts.deleteAccount(name, byOperator: "a test")
        }
    }

    private func joins(_ name: AccountName, by code: String, _ choir: TestChoir) async throws -> Bool {
        _ = try? await choir.blog.accounts.signUp(name: name, password: TestMicroblog.password, invitation: code)
        return try await choir.blog.database.topicState(choir.id).isMember(name)
    }

    @Test(
        "The group's link is replaced when a member is put out, and the old one says whom to ask",
        arguments: Exit.allCases)
    func replacement(exit: Exit) async throws {
        try await TestChoir.use { (choir) async throws in
            let (accounts, old) = (choir.blog.accounts, try await code(isInvitation: false, choir))
            try await putOut("carol", by: exit, choir)
            await #expect(
                throws: BlogError(
                    .notAllowed, "This link no longer works. Ask @\(AccountName("alice")) for a new one.")
            ) {
                try await accounts.check(invitation: old)
            }
            #expect(try await !joins("eve", by: old, choir))
            let new = try await accounts.groupLinks.links(of: choir.id, for: choir.bob).compactMap(\.code)
            #expect(notices(of: "bob", choir).contains { $0.hasPrefix("The group Choir has a new link") })
            #expect(try await joins("fay", by: #require(new.first), choir) && new.count == 1)
        }
    }

    @Test(
        "An invitation for several people ends, and its host is told",
        arguments: Exit.allCases)
    func invitation(exit: Exit) async throws {
        try await TestChoir.use { (choir) async throws in
            let shared = try await code(isInvitation: true, choir)
            let personal = try await choir.blog.accounts.invite(Invitation(groups: [choir.id]), by: choir.alice)
            try await putOut("carol", by: exit, choir)
            #expect(notices(of: "alice", choir).contains { $0.hasPrefix("An invitation of yours") })
            await expectProblem(.notAllowed) { try await choir.blog.accounts.check(invitation: shared) }
            #expect(try await joins("fay", by: #require(personal.code), choir))
        }
    }

    @Test("Another owner gets the link of a host who is put out", arguments: Exit.allCases)
    func host(exit: Exit) async throws {
        try await TestChoir.use { (choir) async throws in
            let links = choir.blog.accounts.groupLinks
            try await choir.groups.setOwner("carol", true, of: choir.id, by: choir.owner)
            try await links.create(for: choir.id, by: choir.carol)
            try await putOut("carol", by: exit, choir)
            let found = try await links.links(of: choir.id, for: choir.bob)
            #expect(found.map(\.host) == ["bob"] && found.allSatisfy { $0.code != nil && $0.isForMembers })
        }
    }

    @Test("A group whose only owner is suspended gets no link that nobody could see")
    func onlyOwner() async throws {
        try await TestChoir.use { (choir) async throws in
            let accounts = choir.blog.accounts
            try await accounts.groupLinks.create(for: choir.id, by: choir.bob)
            let old = try #require(try await accounts.groupLinks.links(of: choir.id, for: choir.bob).first?.code)
            try await putOut("bob", by: .suspension, choir)
            let refusal = await #expect(throws: BlogError.self) { try await accounts.check(invitation: old) }
            #expect(refusal?.phrase.description == "This link no longer works. Ask @alice for a new one.")
            #expect(notices(of: "carol", choir).isEmpty)
        }
    }

    @Test("Somebody who is suspended loses the invitation by which they came, and other links stay")
    func signUp() async throws {
        try await TestChoir.use { (choir) async throws in
            let (accounts, link) = (choir.blog.accounts, try await code(isInvitation: false, choir))
            let used = try #require(try await accounts.invite(Invitation(places: 9), by: choir.alice).code)
            _ = try await accounts.signUp(name: "eve", password: TestMicroblog.password, invitation: used)
            try await putOut("mallory", by: .suspension, choir)
            try await accounts.check(invitation: used)
            try await putOut("eve", by: .suspension, choir)
            await expectProblem(.notAllowed) { try await accounts.check(invitation: used) }
            try await accounts.check(invitation: link)
        }
    }

    @Test("A removal by release 0.6.0, which replaced no link, ends the link too", arguments: [false, true])
    func earlierRemoval(isInvitation: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let code = try await code(isInvitation: isInvitation, choir)
            let steps = GroupSteps(try await choir.blog.database.topicState(choir.id)).dismiss("carol", as: .removed)
            try await choir.blog.database.commit(BlogTransaction(steps))
            #expect(try await !joins("eve", by: code, choir))
        }
    }
}
