import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Invitations")
struct InvitationTests {
    @Test("an invitation admits exactly its number of people, even concurrently, and counts its uses")
    func many() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let made = try await blog.accounts.invite(Invitation(places: 4, note: " the choir "), days: 30, by: alice)
            let code = try #require(made.code)
            try await withThrowingTaskGroup(of: Void.self) { group in
                for name in ["dan", "eve", "fay", "gus"] as [AccountName] {
                    group.addTask {
                        _ = try await blog.accounts.signUp(
                            name: name, password: TestMicroblog.password, invitation: code)
                    }
                }
                try await group.waitForAll()
            }
            await expectProblem(.notAllowed) {
                _ = try await blog.accounts.signUp(name: "hal", password: TestMicroblog.password, invitation: code)
            }
            let shown = try #require(try await blog.accounts.invitations(for: alice).first)
            #expect(shown.used == 4 && shown.places == 4 && shown.note == "the choir" && shown.code == nil)
            #expect(!blog.accounts.isGood(shown))
        }
    }

    @Test("an invitation ends when it is revoked, or when its creator may no longer invite")
    func ended() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            _ = try await blog.accounts.setRole(.moderator, of: "bob", by: alice)
            let bob = try await test.signIn("bob")
            let first = try await blog.accounts.invite(Invitation(places: 9), by: bob)
            let second = try await blog.accounts.invite(Invitation(places: 9), by: bob)
            // Others' are for admins to see.
            _ = try await blog.accounts.invite(as: .user, by: alice)
            let own = try await blog.accounts.invitations(for: bob)
            #expect(own.map(\.digest) == [second.digest, first.digest])
            #expect(try await blog.accounts.invitations(for: alice).count == 3)
            try await blog.accounts.takeBack(invitation: try #require(own.first).id, by: bob)
            for (name, invitation, isGood) in [("dan", second, false), ("eve", first, true)]
                as [(AccountName, Invitation, Bool)]
            {
                let made = try? await blog.accounts.signUp(
                    name: name, password: TestMicroblog.password, invitation: invitation.code)
                #expect((made != nil) == isGood, "\(name)")
            }
            _ = try await blog.accounts.setStanding(.suspended, of: "bob", by: alice)
            await expectProblem(.notAllowed) {
                _ = try await blog.accounts.signUp(
                    name: "fay", password: TestMicroblog.password, invitation: first.code)
            }
        }
    }

    @Test("an invitation from an earlier release, which stored only a digest, admits one person")
    func former() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let code = "a-code-of-some-length"
            let fields = [Secret.digest(code).text, "user", "alice"].map { Value.string($0) }
            _ = try await test.raw("starling-server").write(Tuple(fields), to: "invitations", key: nil)
            let shown = try #require(try await blog.accounts.invitations(for: alice).first)
            #expect(shown.code == nil && shown.places == 1 && blog.accounts.isGood(shown))
            _ = try await blog.accounts.signUp(name: "dan", password: TestMicroblog.password, invitation: code)
            await expectProblem(.notAllowed) {
                _ = try await blog.accounts.signUp(name: "eve", password: TestMicroblog.password, invitation: code)
            }
        }
    }

    @Test("an invalid number of uses, duration or note is refused")
    func limits() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            for (wish, days) in [
                (Invitation(places: 0), 7), (Invitation(places: 1_001), 7), (Invitation(as: .admin, places: 2), 7),
                (Invitation(), 0), (Invitation(), 366), (Invitation(note: String(repeating: "x", count: 101)), 7),
            ] {
                await expectProblem(.invalid, "\(wish) \(days)") {
                    _ = try await blog.accounts.invite(wish, days: days, by: alice)
                }
            }
        }
    }
}
