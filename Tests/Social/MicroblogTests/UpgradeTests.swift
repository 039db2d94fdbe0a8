@testable import BlogModel
@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("With servers of the first releases in the cluster")
struct UpgradeTests {
    @Test("Secrets are not replaced at a lower or unknown feature level", arguments: [9, nil] as [UInt32?])
    func secrets(level: UInt32?) async throws {
        try await TestMicroblog.use { test in
            let command = Microblog(store: test.store, settings: .init(featureLevel: { level }))
            await expectProblem(.notReady) { _ = try await command.secrets.replace(byOperator: "olga") }
            let replaced = try await test.microblog.secrets.replace(byOperator: "olga")
            #expect(replaced.version == 2)
        }
    }

    @Test("Preferences that older servers do not know survive a change there")
    func preferences() async throws {
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            var preferences = Preferences()
            (preferences.quotePolicy, preferences.showsMedia, preferences.language) = (.nobody, false, "de")
            preferences.skippedSteps = [.picture]
            try await blog.accounts.set(preferences, as: carol)
            #expect(blog.accounts.preferences(of: "carol") == preferences)
            // Those replace the whole record.
            let own = test.raw("carol")
            let former = Template.strings("preferences", "carol", nil)
            #expect(try await own.takeAll(former, from: BlogSpaces.own, page: Page(limit: 9)).tuples.count == 1)
            let new = Tuple([.string("preferences"), .string("carol"), .map(["visibility": .string("unlisted")])])
            _ = try await own.write(new, to: BlogSpaces.own, key: nil)
            (preferences.visibility, preferences.language) = (.unlisted, nil)
            try await eventually("the change is known") { blog.accounts.preferences(of: "carol") == preferences }
            try await blog.accounts.set(Preferences(), as: carol)
            #expect(blog.accounts.preferences(of: "carol") == Preferences())
        }
    }

    @Test("Older servers do not publish a scheduled post whose quote or policy they would lose")
    func scheduled() throws {
        var draft = Draft(message: "hello")
        func entries() throws -> [Value.MapEntry] {
            let later = ScheduledPost(by: "carol", draft, at: 9_000)
            let record = later.record(by: "carol")
            #expect(ScheduledPost(record, id: TupleID(0)) == later)
            return try #require(record.values[1].entries)
        }
        #expect(try entries()["message"] == .string("hello"))
        draft.quotePolicy = .nobody
        #expect(try entries()["message"] == nil)
        (draft.quotePolicy, draft.quoted) = (.everybody, QuotedAddress(TupleID(7), url: "https://a.example/posts/7"))
        #expect(try entries()["message"] == nil)
    }

    @Test("Apps know notifications by the ids that older servers know, and by small numbers when the last one is gone")
    func notifications() async throws {
        try await TestMicroblog.use { test in
            let post = try await test.microblog.posts.post(
                .init(message: "@carol hello"), as: try await test.signIn("bob"))
            let level = Mutex<UInt32>(6)
            let other = Microblog(store: test.store, settings: .init(featureLevel: { level.withLock { $0 } }))
            try await test.following(other) {
                let former = await other.notifications.numbers(of: "carol")
                #expect(former.number(of: NotificationID(post)) == post.rawValue)
                #expect(former.name(ofGroup: "ungrouped-\(post)") == "ungrouped-\(post)")
                level.withLock { $0 = 7 }
                let numbers = await other.notifications.numbers(of: "carol")
                let number = numbers.number(of: NotificationID(post))
                #expect(number <= NotificationNumbers.highest)
                for known in [former, numbers] {
                    #expect(known.id(of: number)?.tuple == post && known.id(of: post.rawValue)?.tuple == post)
                }
            }
        }
    }
}
