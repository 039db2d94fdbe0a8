import BlogIndexing
@testable import BlogModel
@testable import BlogSignIn
@testable import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

/// `Tests/Access` tries every action and credential on real servers. These are the cases that it cannot arrange.
@Suite("The end of an access")
struct AccessEndTests {
    private static let password = "quite another horse 99"

    private func key(_ test: TestMicroblog) async throws -> SignedInUser {
        try await test.microblog.sessions.makeKey(name: "bob", password: TestMicroblog.password, application: "").user
    }

    private func tokens(_ test: TestMicroblog) async throws -> [TokenDigest] {
        try await test.microblog.database.admin.allTokens().map(\.digest)
    }

    private func sessions(_ test: TestMicroblog) async throws -> Int {
        try await test.microblog.database.readAll(SessionRecord.template(of: "bob"), from: BlogSpaces.sessions).count
    }

    /// An operator recovers bob's account, and can commit nothing after the first transaction.
    private func recoverAndCrash(_ test: TestMicroblog) async throws {
        let (other, moment) = test.interrupted()
        let hasCrashed = Latch()
        moment.refuse { _ in
            defer { hasCrashed.set() }
            return hasCrashed.value ? Failure(.noLeader, "crashed") : nil
        }
        try await test.following(other) {
            try await other.sessions.resetPassword(of: "bob", to: Self.password, byOperator: "a test")
        }
    }

    @Test("needs no second commit for tokens, in any spelling of the name")
    func tokensAtOnce() async throws {
        try await TestMicroblog.use { test in
            let (bob, others) = (try await key(test), TokenRecord(digest: Secret().digest, user: "carol"))
            for token in [TokenRecord(digest: Secret().digest, user: "@Bob"), others] {
                _ = try await test.microblog.database.admin.setToken(token)
            }
            #expect(try await tokens(test).count == 3)
            try await recoverAndCrash(test)
            #expect(try await tokens(test) == [others.digest])
            #expect(await !test.microblog.sessions.isSignedIn(bob))
        }
    }

    @Test("removes the tokens first while a server of the previous release is a member")
    func tokensFirst() async throws {
        try await TestMicroblog.use(level: Feature.previousRelease.level) { test in
            _ = try await key(test)
            let store = InterruptedStore(test.store)
            store.interruption.refuse { if case .statement = $0 { Failure(.noLeader, "crashed") } else { nil } }
            let other = Microblog(store: store, settings: .init(featureLevel: { Feature.previousRelease.level }))
            await #expect(throws: Failure.self) {
                try await other.accounts.change("bob", byOperator: "a test", standing: .suspended)
            }
            #expect(try await sessions(test) == 1)
            #expect(try await tokens(test).isEmpty)
        }
    }

    @Test("leaves a token to a job if apply has not removed it")
    func tokensLater() async throws {
        try await TestMicroblog.use(level: Feature.previousRelease.level) { test in
            _ = try await key(test)
            try await recoverAndCrash(test)
            #expect(try await sessions(test) == 0)
            try await eventually("the token has ended") { try await tokens(test).isEmpty }
            let new = try await test.microblog.sessions.makeKey(name: "bob", password: Self.password, application: "")
            try await eventually("nothing is left") { !AccessCleanUp(database: test.microblog.database).isDue }
            #expect(try await tokens(test) == [new.user.session.digest])
        }
    }

    @Test("takes what an intruder makes after the credentials were read", arguments: [1, 3])
    func intruder(count: Int) async throws {
        try await TestMicroblog.use { test in
            let (other, moment) = test.interrupted()
            // The invitations are read after the sessions.
            moment.set(afterReading: BlogSpaces.invitations) {
                for _ in 0..<count { _ = try await key(test) }
                #expect(try await sessions(test) == count)
            }
            try await test.following(other) {
                try await other.sessions.resetPassword(of: "bob", to: Self.password, byOperator: "a test")
            }
            #expect(try await sessions(test) == 0)
            #expect(try await tokens(test).isEmpty)
        }
    }

    @Test("takes more sessions than one transaction has steps, and keeps the one that asks")
    func manySessions() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            _ = try await key(test)
            for kind in [SessionRecord.Kind.browser, .application] {
                let steps: [Transaction.Step] = (0..<700).map { _ in
                    let session = SessionRecord(digest: Secret().digest, name: "bob", kind: kind, application: "")
                    return .write(session.fields, to: BlogSpaces.sessions)
                }
                try await blog.database.commit(BlogTransaction(steps))
            }
            #expect(try await blog.sessions.signOutEverywhere(but: bob) == Revocation(sessions: 1_401))
            #expect(try await sessions(test) == 1)
            #expect(await blog.sessions.isSignedIn(bob))
            #expect(try await tokens(test).isEmpty)
        }
    }

    @Test("holds the posts that an intruder has scheduled, also after a crash")
    func scheduledPosts() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let time = blog.clock.now + .hours(1)
            let planted = try await blog.posts.schedule(Draft(message: "planted"), at: time, as: bob)
            try await recoverAndCrash(test)
            try await blog.posts.postScheduled(upTo: time)
            let owner = try await blog.sessions.signIn(name: "bob", password: Self.password, application: "").user
            try await eventually("the post is held") { try blog.posts.scheduledPost(planted.id, of: owner).isHeld }
            _ = try await blog.posts.schedule(Draft(message: "the owner's"), at: time, as: owner)
            try await blog.posts.postScheduled(upTo: time)
            #expect(blog.posts.scheduledPosts(StatusPage(limit: 9), of: owner).map(\.id) == [planted.id])
        }
    }

    @Test("holds the posts that a key has delayed, and leaves nothing else of the account to appear later")
    func delayedTuples() async throws {
        try await TestMicroblog.use { test in
            let (blog, server) = (test.microblog, test.raw(BlogSpaces.server))
            func delay(_ fields: [Value], in space: String = BlogSpaces.posts, as name: String = "bob") async throws {
                let step = Transaction.Step.writeHidden(
                    space: space, .init(fields), lease: .forever, until: .after(milliseconds: 600_000))
                _ = try await test.raw(name).run(Transaction([.init(.always, [step])]))
            }
            func post(_ text: String, by name: String = "bob") -> [Value] { [name, "tea", text].map(Value.string) }
            func texts() async throws -> [String] {
                try await blog.database.readAll(Timeline.everyone.template, from: BlogSpaces.posts)
                    .compactMap { Post($0)?.message }
            }
            _ = try await test.raw("bob").write(Tuple(post("reserved")), to: BlogSpaces.posts, key: nil)
            // Ids follow the wall clock. A post that is reserved in the millisecond of its writing counts as delayed.
            try await Task.sleep(for: .milliseconds(3))
            _ = try await test.raw("bob").perform(
                .reserve(
                    space: BlogSpaces.posts, template: Timeline.everyone.template, timeout: .none,
                    reservationMilliseconds: 600_000), key: nil)
            for _ in 1...2 { try await delay(post("planted")) }
            try await delay(post("by Carol", by: "carol"), as: "carol")
            let scheduled = ScheduledPost(by: "bob", Draft(message: "wrapped"), at: blog.clock.now + .hours(1))
            try await delay(scheduled.record(by: "bob").fields, in: BlogSpaces.own)

            try await recoverAndCrash(test)
            // The time of all these tuples comes before anybody has cleaned up.
            await test.store.pass(milliseconds: 600_000)
            try await delay(post("by the owner"))
            try await AccessCleanUp(database: blog.database).finish()
            #expect(try await texts() == ["reserved", "by Carol"])
            #expect(try await server.hidden(in: BlogSpaces.own).tuples.isEmpty)
            let owner = try await blog.sessions.signIn(name: "bob", password: Self.password, application: "").user
            try await eventually("the posts are held") {
                blog.posts.scheduledPosts(StatusPage(limit: 9), of: owner).filter(\.isHeld).map(\.draft.message)
                    .sorted()
                    == ["planted", "planted", "wrapped"]
            }
            await test.store.pass(milliseconds: 600_000)
            #expect(try await texts() == ["reserved", "by Carol", "by the owner"])
        }
    }

    @Test("by a pause lets scheduled posts wait until the account resumes")
    func pause() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let time = blog.clock.now + .hours(1)
            _ = try await blog.posts.schedule(Draft(message: "later"), at: time, as: bob)
            var visit = ProviderVisit(of: "bob", at: blog.clock.now)
            for (round, state) in [ProviderVisit.State.paused, .active].enumerated() {
                visit.state = state
                try await blog.database.commit(BlogTransaction(visit.replacement))
                try await blog.posts.postScheduled(upTo: time + .minutes(round))
                #expect(blog.posts.scheduledPosts(StatusPage(limit: 9), of: bob).count == 1 - round)
            }
        }
    }

    /// Stores the standing alone, as an earlier release does before it crashes.
    private func markAsLeft(_ account: Account, _ blog: Microblog) async throws {
        var (left, transaction) = (account, BlogTransaction(federating: .nothing))
        left.standing = .left
        transaction.replace(Account.template(named: account.name), in: BlogSpaces.accounts, with: left.fields)
        try await blog.database.commit(transaction)
    }

    @Test("is finished by a job if an earlier release has begun it")
    func begunEarlier() async throws {
        try await TestMicroblog.use { test in
            try await markAsLeft(key(test).account, test.microblog)
            try await eventually("the key has ended") { try await tokens(test).isEmpty }
            #expect(try await sessions(test) == 0)
        }
    }

    @Test("is not undone by a return, even if an earlier release has left credentials")
    func comeback() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.events.calendars.createAddress(as: bob)
            try await blog.sessions.signOut(bob)
            try await markAsLeft(bob.account, blog)
            #expect(try await blog.sessions.credentials.all(of: "bob").map(\.kind) == [.calendarAddress])
            try await blog.accounts.formerMembers.bringBack("bob", by: .operator("a test"))
            #expect(try await blog.sessions.credentials.all(of: "bob").isEmpty)
        }
    }
}
