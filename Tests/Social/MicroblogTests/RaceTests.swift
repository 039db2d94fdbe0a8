import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import TupleSpace
import Waiting

/// An action must fail if its precondition changes before it commits.
@Suite("At the same moment")
struct RaceTests {
    private func tokens(_ test: TestMicroblog) async throws -> [TokenRecord] {
        try await test.store.acting(as: .operator).tokens().tokens
    }

    @Test("a password that is reset while it is being checked is refused")
    func reset() async throws {
        try await TestMicroblog.use { test in
            let (blog, moment) = test.interrupted()
            var (password, number) = (TestMicroblog.password, 0)
            func expectRefused(
                _ kind: BlogError.Kind, _ what: Comment, _ attempt: (SignedInUser, String) async throws -> Void
            ) async throws {
                let alice = try await test.microblog.sessions.signIn(name: "alice", password: password, application: "")
                    .user
                number += 1
                let next = "\(number) horses of another colour"
                moment.set(afterReading: BlogSpaces.credentials) {
                    _ = try await test.microblog.sessions.resetPassword(of: "alice", to: next, byOperator: "a test")
                }
                await expectProblem(kind, what) { try await attempt(alice, password) }
                password = next
            }
            try await expectRefused(.notAllowed, "a browser") {
                _ = try await blog.sessions.signIn(name: "alice", password: $1, application: "")
            }
            try await expectRefused(.notAllowed, "a key") {
                _ = try await blog.sessions.makeKey(name: "alice", password: $1, application: "")
            }
            // These need the session, too, which ends with the password.
            try await expectRefused(.signedOut, "a cluster's action") {
                try await blog.sessions.identity.allow(
                    "cluster-remove", about: "b", by: $0, blog.sessions.checkPassword($1, of: "alice"))
            }
            try await expectRefused(.signedOut, "another password") {
                _ = try await blog.sessions.changePassword(of: $0, from: $1, to: "what a thief would like")
            }
            #expect(try await tokens(test).isEmpty)
            // The admin has the last word.
            _ = try await test.microblog.sessions.signIn(name: "alice", password: password, application: "")
        }
    }

    @Test("creating an API key fails if its owner's role changes meanwhile")
    func role() async throws {
        try await TestMicroblog.use { test in
            _ = try await test.microblog.accounts.change("bob", byOperator: "a test", role: .moderator)
            let (blog, moment) = test.interrupted()
            moment.set(afterReading: BlogSpaces.accounts) {
                _ = try await test.microblog.accounts.change("bob", byOperator: "a test", role: .user)
            }
            await expectProblem(.notAllowed) {
                _ = try await blog.sessions.makeKey(name: "bob", password: TestMicroblog.password, application: "")
            }
            #expect(try await tokens(test).isEmpty)
            let key = try await blog.sessions.makeKey(name: "bob", password: TestMicroblog.password, application: "")
            #expect(try await tokens(test).map(\.digest) == [key.user.session.digest])
        }
    }

    @Test("redeeming an authorization code fails if the user signs out everywhere meanwhile")
    func code() async throws {
        try await TestMicroblog.use { test in
            let wish = ApplicationGrant(
                client: "c", application: "an app", redirect: "app://x", scopes: .all, challenge: "")
            let code = try await test.microblog.sessions.grant(wish, by: try await test.signIn("bob"))
            let (blog, moment) = test.interrupted()
            moment.set(afterReading: BlogSpaces.accounts) {
                _ = try await test.microblog.moderation.signOut("bob", by: test.signIn("alice"))
            }
            await expectProblem(.notAllowed) {
                _ = try await blog.sessions.redeem(
                    code, client: "c", redirect: "app://x", verifier: nil, hasShownSecret: true)
            }
            let sessions = Template.strings(nil, "bob", nil, nil, nil, nil)
            #expect(try await test.raw(BlogSpaces.server).count(sessions, in: BlogSpaces.sessions).count == 0)
        }
    }

    @Test("an edit or deletion fails if the user is signed out while the post is looked up")
    func posts() async throws {
        try await TestMicroblog.use { test in
            let id = try await test.microblog.posts.post(.init(message: "mine"), as: try await test.signIn("bob"))
            let (blog, moment) = test.interrupted()
            let acts: [(SignedInUser) async throws -> Void] = [
                { _ = try await blog.posts.delete(id, as: $0) },
                { try await blog.posts.edit(id, "yours", PostDetails(), as: $0) },
            ]
            try await test.following(blog) {
                for act in acts {
                    let bob = try await test.signIn("bob")
                    moment.set(afterReading: BlogSpaces.posts) { try await test.microblog.sessions.signOut(bob) }
                    await expectProblem(.signedOut) { try await act(bob) }
                    #expect(try await test.microblog.timelines.status(id, for: nil).original.post.message == "mine")
                }
            }
        }
    }

    @Test("a profile update does not undo changes that another device made to other fields")
    func profile() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var (named, noted) = (bob.account.profile, bob.account.profile)
            (named.displayName, noted.note) = ("Bob", "I like tea")
            _ = try await blog.accounts.update(named, of: bob)
            let profile = try await blog.accounts.update(noted, of: bob).profile
            #expect(profile.displayName == "Bob" && profile.note == "I like tea")
        }
    }

    @Test(
        "a deletion wins over a concurrent edit, whichever commits first"
    )
    func changedAndDeleted() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let (other, moment) = test.interrupted()
            var warned = PostDetails()
            warned.warning = "Spiders"
            // A warning moves a post into another space.
            for details in [PostDetails(), warned] {
                try await test.following(other) {
                    let first = try await blog.posts.post(.init(message: "one"), as: bob)
                    try await eventually("the other has it") {
                        try await other.timelines.status(first, for: nil).id == first
                    }
                    moment.set(afterReading: BlogSpaces.posts) {
                        try await blog.posts.edit(first, "changed", details, as: bob)
                    }
                    _ = try await other.posts.delete(first, as: bob)
                    try await eventually("it is gone") { await blog.isGone(first) }

                    let second = try await blog.posts.post(.init(message: "two"), as: bob)
                    try await eventually("the other has it") {
                        try await other.timelines.status(second, for: nil).id == second
                    }
                    moment.set(afterReading: BlogSpaces.posts) { _ = try await blog.posts.delete(second, as: bob) }
                    await expectProblem(.notFound) { try await other.posts.edit(second, "late", details, as: bob) }
                    #expect(await blog.isGone(second))
                }
            }
        }
    }

    @Test("two concurrent edits of a post both appear in its history")
    func changedTwice() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let (other, moment) = test.interrupted()
            try await test.following(other) {
                let id = try await blog.posts.post(.init(message: "one"), as: bob)
                try await eventually("the other has it") { try await other.timelines.status(id, for: nil).id == id }
                moment.set(afterReading: BlogSpaces.posts) {
                    try await blog.posts.edit(id, "two", PostDetails(), as: bob)
                }
                try await other.posts.edit(id, "three", PostDetails(), as: bob)
                try await eventually("all is heard of") {
                    try await blog.timelines.history(of: id, for: nil).map(\.message) == ["one", "two", "three"]
                }
            }
        }
    }

    @Test("a suspended user is signed out even if the server crashes right after the suspension commits")
    func suspendedMidway() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let secret = try await blog.sessions.signIn(name: "bob", password: TestMicroblog.password, application: "")
                .secret
            #expect(try await blog.sessions.user(showing: secret)?.name == "bob")
            let (other, moment) = test.interrupted()
            let isOver = Mutex(false)
            moment.refuse { operation in
                if isOver.withLock({ $0 }) { return Failure(.noLeader, "it has ended") }
                if case .statement = operation { isOver.withLock { $0 = true } }
                return nil
            }
            _ = try await other.accounts.setStanding(.suspended, of: "bob", by: alice)
            try await eventually("nobody is signed in") { try await blog.sessions.user(showing: secret) == nil }
        }
    }

    @Test("an edit or deletion affects only the intended one of several identical posts")
    func twins() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var ids: [TupleID] = []
            for _ in 0..<3 { ids.append(try await blog.posts.post(.init(message: "same"), as: bob)) }
            _ = try await blog.posts.delete(ids[1], as: bob)
            try await blog.posts.edit(ids[2], "other", PostDetails(), as: bob)
            let posts = try await blog.timelines.statuses(.everything, StatusPage(), for: nil).statuses
            #expect(posts.map(\.id) == [ids[2], ids[0]])
            #expect(posts.map(\.original.post.message) == ["other", "same"])
            #expect(try await blog.timelines.history(of: ids[2], for: nil).map(\.message) == ["same", "other"])
        }
    }

    @Test("a cluster secret that was read during setup is replaced, and does not stay cached")
    func secret() async throws {
        let test = TestMicroblog()
        let (blog, moment) = test.interrupted()
        moment.set(afterReading: BlogSpaces.settings) {
            _ = try await test.microblog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        }
        let old = try await blog.database.clusterSecret()
        let new = try await test.microblog.database.clusterSecret()
        #expect(try await blog.database.clusterSecret() == new && old != new)
    }

    @Test("a server learns when another server replaces the cluster's secret")
    func secretHeard() async throws {
        let test = TestMicroblog()
        let following = Task { await test.microblog.run() }
        defer { following.cancel() }
        try await eventually("the index is there") { test.microblog.index.isServing }
        let old = try await test.microblog.database.clusterSecret()
        let other = test.interrupted().microblog
        _ = try await other.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
        let new = try await other.database.clusterSecret()
        try await eventually("it has heard") { try await test.microblog.database.clusterSecret() == new }
        #expect(old != new)
    }
}

extension Microblog {
    fileprivate func isGone(_ id: TupleID) async -> Bool { (try? await timelines.status(id, for: nil)) == nil }
}
