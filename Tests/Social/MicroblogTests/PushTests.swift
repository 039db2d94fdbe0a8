import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Who gets push notifications")
struct PushTests {
    private func subscription(of user: SignedInUser) -> PushSubscription {
        PushSubscription(
            session: user.session.digest, endpoint: "https://push.example/\(user.session.digest)", key: [4],
            secret: [5],
            isStandard: true, alerts: ["mention"], policy: .followed, token: [6], origin: "https://starling.example")
    }

    private func signIn(_ test: TestMicroblog, _ name: AccountName, scopes: String = "read push") async throws
        -> SignedInUser
    {
        let grant = ApplicationGrant(
            client: "c", application: "an app", redirect: "app://x", scopes: Scopes(scopes), challenge: "")
        let code = try await test.microblog.sessions.grant(grant, by: test.signIn(name))
        return try await test.microblog.sessions.redeem(
            code, client: "c", redirect: "app://x", verifier: nil, hasShownSecret: true
        ).user
    }

    @Test("an application has one subscription, which goes with its session")
    func lifetime() async throws {
        try await TestMicroblog.use { test in
            let user = try await signIn(test, "bob")
            let blog = test.microblog
            var wanted = subscription(of: user)
            try await blog.notifications.push(wanted, of: user)
            #expect(blog.notifications.pushSubscription(of: user) == wanted)
            wanted.alerts = []
            try await blog.notifications.push(wanted, of: user)
            #expect(blog.notifications.pushSubscription(of: user) == wanted)
            try await eventually("the index knows the session, too") {
                blog.notifications.pushSubscriptions(of: "bob").map(\.subscription) == [wanted]
            }
            try await blog.notifications.push(nil, of: user)
            #expect(blog.notifications.pushSubscription(of: user) == nil)

            try await blog.notifications.push(wanted, of: user)
            try await blog.sessions.signOut(user)
            #expect(blog.notifications.pushSubscriptions(of: "bob").isEmpty)
            let left = try await test.raw("bob").count(Template(Array(repeating: .any, count: 4)), in: BlogSpaces.own)
            #expect(left.count == 0)
            await expectProblem(.signedOut) { try await blog.notifications.push(wanted, of: user) }
        }
    }

    @Test("an application that signs in again is notified once")
    func again() async throws {
        try await TestMicroblog.use { test in
            let (old, new) = (try await signIn(test, "bob"), try await signIn(test, "bob"))
            let notifications = test.microblog.notifications
            try await notifications.push(subscription(of: old), of: old)
            try await eventually("the index knows the first") { notifications.pushSubscriptions(of: "bob").count == 1 }
            var same = subscription(of: new)
            same.endpoint = subscription(of: old).endpoint
            try await notifications.push(same, of: new)
            try await eventually("only the second counts") {
                notifications.pushSubscriptions(of: "bob").map(\.subscription) == [same]
            }
        }
    }

    /// A device that signed in twice while servers did not compare endpoints, as in release aa2d04d7. Both subscriptions are stored.
    private func signInTwice(_ test: TestMicroblog) async throws -> (old: SignedInUser, new: SignedInUser) {
        let (old, new) = (try await signIn(test, "bob"), try await signIn(test, "bob"))
        for user in [old, new] {
            var same = subscription(of: user)
            same.endpoint = "https://push.example/phone"
            _ = try await test.raw("bob").write(Tuple(same.record(of: "bob").fields), to: BlogSpaces.own, key: nil)
        }
        try await eventually("the index has both, and no others") {
            let records = test.microblog.index.read { $0.people.records(.push, of: "bob") }
            let sessions = records.values.compactMap { PushSubscription($0)?.session }
            return sessions.count == 2 && Set(sessions) == [old.session.digest, new.session.digest]
        }
        return (old, new)
    }

    @Test("the latest subscription of a device counts, and no earlier one after its end")
    func earlierSignIn() async throws {
        try await TestMicroblog.use { test in
            let notifications = test.microblog.notifications
            func expect(_ users: [SignedInUser]) async throws {
                try await eventually("\(users.count) sessions are notified") {
                    let subscriptions = notifications.pushSubscriptions(of: "bob").map(\.subscription)
                    return subscriptions.map(\.session) == users.map(\.session.digest)
                }
            }
            var (old, new) = try await signInTwice(test)
            try await expect([new])
            // Apps end their former session after they have signed in again.
            try await test.microblog.sessions.signOut(old)
            try await expect([new])
            try await test.microblog.sessions.signOut(new)

            (old, new) = try await signInTwice(test)
            try await test.microblog.sessions.signOut(new)
            try await expect([])

            (_, new) = try await signInTwice(test)
            try await notifications.push(nil, of: new)
            try await expect([])

            _ = try await signInTwice(test)
            let latest = try #require(notifications.pushSubscriptions(of: "bob").first)
            try await notifications.endPush(latest.id, of: "bob")
            try await expect([])
        }
    }

    @Test("all accounts in one browser are notified, though they have the same endpoint")
    func accountsOfOneBrowser() async throws {
        try await TestMicroblog.use { test in
            for name in ["bob", "carol"] as [AccountName] {
                let user = try await signIn(test, name)
                var same = subscription(of: user)
                same.endpoint = "https://push.example/browser"
                try await test.microblog.notifications.push(same, of: user)
            }
            for name in ["bob", "carol"] as [AccountName] {
                try await eventually("\(name) is notified") {
                    test.microblog.notifications.pushSubscriptions(of: name).count == 1
                }
            }
        }
    }

    @Test("servers agree on a mention that an edit added, whatever they learn first")
    func sharedID() {
        let byPost = BlogNotification(id: 5, kind: .mention, from: "bob", post: 5)
        let byEdit = BlogNotification(id: 9, kind: .mention, from: "bob", post: 5)
        #expect(byPost.sharedID == byEdit.sharedID)
        let likes = [7, 8].map { BlogNotification(id: $0, kind: .favourite, from: "bob", post: 5).sharedID }
        #expect(likes == [7, 8])
    }

    @Test("subscriptions in raw tuples count only for the user's own sessions with the push scope")
    func forgeries() async throws {
        try await TestMicroblog.use { test in
            let (bob, reader) = (try await signIn(test, "bob"), try await signIn(test, "mallory", scopes: "read"))
            for user in [bob, reader] {
                let fields = subscription(of: user).record(of: "mallory").fields
                _ = try await test.raw("mallory").write(Tuple(fields), to: BlogSpaces.own, key: nil)
            }
            let mallory = try await signIn(test, "mallory")
            for _ in 0..<3 {
                let fields = subscription(of: mallory).record(of: "mallory").fields
                _ = try await test.raw("mallory").write(Tuple(fields), to: BlogSpaces.own, key: nil)
            }
            var long = subscription(of: mallory)
            long.endpoint += String(repeating: "x", count: 5_000)
            _ = try await test.raw("mallory").write(
                Tuple(long.record(of: "mallory").fields), to: BlogSpaces.own, key: nil)
            try await eventually("the index has them") {
                test.microblog.index.read { $0.people.records(.push, of: "mallory").count == 6 }
            }
            try await eventually("only one counts") {
                test.microblog.notifications.pushSubscriptions(of: "mallory").map(\.subscription) == [
                    subscription(of: mallory)
                ]
            }
        }
    }

    @Test("a new phone replaces the subscription that was made longest ago")
    func limit() async throws {
        try await TestMicroblog.use { test in
            var users: [SignedInUser] = []
            func subscribe(_ user: SignedInUser) async throws {
                try await test.microblog.notifications.push(subscription(of: user), of: user)
                users.removeAll { $0 == user }
                users.append(user)
                let latest = users.suffix(BlogLimits.pushSubscriptions).reversed().map(\.session.digest)
                try await eventually("the index knows the latest") {
                    test.microblog.notifications.pushSubscriptions(of: "bob").map(\.subscription.session) == latest
                }
            }
            for _ in 0..<BlogLimits.pushSubscriptions { try await subscribe(try await signIn(test, "bob")) }
            // It runs, and says so.
            try await subscribe(users[0])
            try await subscribe(try await signIn(test, "bob"))
            #expect(test.microblog.notifications.pushSubscription(of: users[0]) == nil)
            #expect(
                test.microblog.index.read { $0.people.records(.push, of: "bob").count } == BlogLimits.pushSubscriptions)
        }
    }
}
