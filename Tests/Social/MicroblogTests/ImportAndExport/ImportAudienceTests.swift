import BlogStore
import Testing
import TupleSpace

@testable import AccountArchives
@testable import Microblog
@testable import MicroblogFixtures

@Suite("The readers of imported posts")
struct ImportAudienceTests: ArchiveSuite {
    let picture: [UInt8]

    init() throws { picture = try samplePicture("transparent.png") }

    private func count(by name: AccountName, for reader: Reader?, _ blog: Microblog) async throws -> Int {
        try await blog.timelines.statuses(.by(name), StatusPage(limit: 5), for: reader).statuses.count
    }

    private func tweets(protectedBy history: String) throws -> [UInt8] {
        let files = """
            def change(action, day): return {'protectedHistory': {'protectedAt': f'2020-01-0{day}T00:00:00.000Z', 'action': action}}
            tweet = {'tweet': {'id_str': '1', 'full_text': 'a secret', 'created_at': 'Wed Oct 10 20:19:24 +0000 2018'}}
            files = {
                'data/tweets.js': 'window.YTD.tweets.part0 = ' + json.dumps([tweet]),
                'data/protected-history.js': 'window.YTD.protected_history.part0 = ' + json.dumps(\(history))}

            """
        return try made(by: files + Self.zip)
    }

    @Test("Public posts stay on a site for members", arguments: [SiteAccess.open, .members])
    func usualAudience(access: SiteAccess) async throws {
        let bytes = try made(by: Self.mastodon + Self.zip)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            try await blog.access.set(access, by: .operator("a test"))
            try await blog.database.catchUp(.linearizable)
            #expect(try await bring(bytes, to: blog, as: carol).posts == 2)
            #expect(try await count(by: "carol", for: .member("bob"), blog) == 2)
            #expect(try await count(by: "carol", for: nil, blog) == (access == .open ? 2 : 0))
        }
    }

    @Test(
        "The tweets of a protected account are for approved followers",
        arguments: [
            ("[]", false), ("[change('Protect', 1)]", true), ("[change('Protect', 2), change('Unprotect', 1)]", true),
            ("[change('Unprotect', 2), change('Protect', 1)]", false), ("'damaged'", true),
        ])
    func protectedTweets(history: String, isProtected: Bool) async throws {
        let bytes = try tweets(protectedBy: history)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            #expect(try await bring(bytes, to: blog, as: carol).posts == 1)
            #expect(try await count(by: "carol", for: .member("bob"), blog) == (isProtected ? 0 : 1))
            #expect(blog.accounts.preferences(of: "carol").approvesFollowers == isProtected)
        }
    }

    @Test("A protected account's tweets wait until its owner has decided about the present followers")
    func presentFollowers() async throws {
        let bytes = try tweets(protectedBy: "[change('Protect', 1)]")
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            try await blog.relationships.follow("carol", nil, as: try await test.signIn("bob"))
            await expectProblem(.conflict) { _ = try await bring(bytes, to: blog, as: carol) }
            #expect(try await count(by: "carol", for: .member("bob"), blog) == 0)
            var preferences = blog.accounts.preferences(of: "carol")
            preferences.approvesFollowers = true
            try await blog.accounts.set(preferences, as: carol)
            #expect(try await bring(bytes, to: blog, as: carol).posts == 1)
            #expect(try await count(by: "carol", for: .member("bob"), blog) == 1)
        }
    }

    @Test("A tweet from before 2019 tells whether its author was protected")
    func earlyTweets() throws {
        let file = """
            Grailbird.data.tweets_2012_01 = [{"text": "a secret", "created_at": "2012-01-03 12:22:33 +0000", "user": {"protected": true}}]
            """
        var reader = AccountFileReader(address: "https://starling.example")
        try reader.add(Array(file.utf8))
        try reader.end(fileName: "2012_01.js")
        #expect(reader.export.posts.map(\.visibility) == [.private])
        #expect(reader.export.personal.preferences.approvesFollowers)
    }
}
