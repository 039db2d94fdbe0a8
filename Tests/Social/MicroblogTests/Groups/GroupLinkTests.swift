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

    @Test("After a removal, owners can end the links that the person may have", arguments: [false, true])
    func removal(isInvitation: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            let (accounts, code) = (choir.blog.accounts, try await code(isInvitation: isInvitation, choir))
            let links = accounts.groupLinks
            _ = try await accounts.invitedMembers.join(by: code, as: choir.mallory)
            #expect(try await !links.areKnownToRemovedMembers(of: choir.id, for: choir.bob))
            try await choir.groups.remove("mallory", from: choir.id, by: choir.owner)
            #expect(try await links.areKnownToRemovedMembers(of: choir.id, for: choir.bob))
            #expect(try await !links.areKnownToRemovedMembers(of: choir.id, for: choir.carol))
            await expectProblem(.notAllowed) {
                try await links.endLinks(knownToRemovedMembersOf: choir.id, by: choir.carol)
            }
            try await links.endLinks(knownToRemovedMembersOf: choir.id, by: choir.bob)
            _ = try? await accounts.signUp(name: "eve", password: TestMicroblog.password, invitation: code)
            #expect(try await !choir.blog.database.topicState(choir.id).isMember("eve"))
            try await links.create(for: choir.id, by: choir.bob)
            #expect(try await !links.areKnownToRemovedMembers(of: choir.id, for: choir.bob))
        }
    }
}
