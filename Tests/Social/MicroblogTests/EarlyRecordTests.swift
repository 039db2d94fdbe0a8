@testable import BlogModel
@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Records in the form of the first releases")
struct EarlyRecordTests {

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

}
