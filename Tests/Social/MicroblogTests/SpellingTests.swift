import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Spellings of one name")
struct SpellingTests {
    @Test(
        "have the same key if they differ only in case, Unicode form or invisible characters",
        arguments: [
            ["tea", "Tea", "TEA", "ＴＥＡ", "te\u{ad}a", "tea\u{200b}", "\u{1D42D}ea"],
            ["caf\u{e9}", "cafe\u{301}", "CAF\u{c9}"],
            ["istanbul", "\u{130}stanbul", "I\u{307}stanbul", "i\u{307}stanbul", "ISTANBUL"],
            ["\u{131}\u{15F}\u{131}k", "I\u{15E}IK"], ["Fu\u{DF}ball", "FUSSBALL", "FU\u{1E9E}BALL"],
            ["\u{3BF}\u{3B4}\u{3CC}\u{3C2}", "\u{39F}\u{394}\u{38C}\u{3A3}"], ["ｶﾞｲﾄﾞ", "ガイド"],
            ["\u{D55C}", "\u{1112}\u{1161}\u{11AB}"], ["می\u{200C}خواهم", "میخواهم"],
        ])
    func same(names: [String]) {
        let keys = names.map { Array(Spelling.key($0).utf8) }
        #expect(Set(keys).count == 1)
        // So that policies find a right under it.
        for key in names.map(Spelling.key) { #expect(CaseFolding.fold(key).utf8.elementsEqual(key.utf8)) }
        for name in names {
            #expect(Spelling.written(Spelling.all(ofTopic: name))?.utf8.elementsEqual(name.utf8) == true)
        }
    }

    @Test(
        "do not share a key with other names",
        arguments: [("cafe", "caf\u{e9}"), ("tea", "teas"), ("花", "華"), ("\u{200b}", "")])
    func different(names: (String, String)) { #expect(Spelling.key(names.0) != Spelling.key(names.1)) }

    @Test("A private topic is private under each of its spellings")
    func closed() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            for names in [
                ["\u{130}stanbul", "istanbul", "ISTANBUL", "i\u{307}stanbul"], ["tea", "\u{FF34}ea", "te\u{200d}a"],
                ["Fu\u{DF}ball", "fussball"],
            ] {
                try await blog.site.change(names[0], .isPrivate(true), by: "a test")
                try await blog.site.change(names[names.count - 1], .reader("carol", true), by: "a test")
                for name in names {
                    for draft in [Draft(message: "secret", topic: name), .init(message: "#\(name) secret")] {
                        let id = try await blog.posts.post(draft, as: bob)
                        await expectProblem(.notFound) { _ = try await blog.timelines.status(id, for: "mallory") }
                        #expect(try await blog.timelines.status(id, for: "carol").original.post.topic.text == names[0])
                    }
                }
                #expect(try await test.raw("mallory").count(Timeline.everyone.template, in: "blog").count == 0)
                await #expect(throws: BlogError.topicStaysPrivate) {
                    try await blog.site.change(names[1], .isPrivate(false), by: "a test")
                }
            }
        }
    }

    @Test("A topic that is followed under one spelling can be unfollowed under another")
    func followed() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            try await blog.relationships.follow(topic: "\u{130}zmir", true, as: bob)
            #expect(blog.timelines.topic("izmir", for: "bob", now: 0).isFollowed)
            try await blog.relationships.follow(topic: "izmir", false, as: bob)
            #expect(!blog.timelines.topic("\u{130}zmir", for: "bob", now: 0).isFollowed)
        }
    }

    @Test("A hashtag is spelled as in its oldest remaining post, also in a new index")
    func oldestSpelling() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let spellings = ["Apple", "apple", "APPLE", "Apple", "aPPle", "apple"]
            var posts: [TupleID] = []
            for (place, name) in spellings.enumerated() {
                let draft = place % 2 == 0 ? Draft(message: "#\(name) #applE") : Draft(message: "hi", topic: name)
                posts.append(try await blog.posts.post(draft, as: bob))
            }
            for (post, name) in zip(posts, spellings) {
                let rebuilt = Microblog(store: test.store)
                try await test.following(rebuilt) {
                    for server in [blog, rebuilt] { #expect(server.index.read { $0.topics["apple"]?.name } == name) }
                }
                _ = try await blog.posts.delete(post, as: bob)
            }
        }
    }

    @Test("People are found by any spelling of their name, and an invisible display name counts as empty")
    func people() async throws {
        #expect(
            ["\u{130}lker", " \u{FF20}ILKER ", "ilker\u{200b}"].map(AccountName.init).allSatisfy { $0.key == "ilker" })
        for (given, plain) in [
            (" ", ""), ("\u{200b}\u{3164}", ""), ("\u{2800}\u{FE0F}", ""), (" Ann \u{200f}", "Ann"),
            ("\u{202e}nnA", "nnA"), ("Ann B.", "Ann B."), ("#ann", "#ann"),
        ] { #expect(PostRules.plain(title: given) == plain) }
        // As earlier programs took it.
        var profile = Profile()
        profile.displayName = "\u{3164} "
        #expect(Account(id: TupleID(1), name: "bob", profile: profile).displayName == nil)
        try await TestMicroblog.use { test in
            let bob = try await test.signIn("bob")
            #expect(try await test.microblog.accounts.update(profile, of: bob).profile.displayName == "")
            profile.displayName = "Dr. \u{130}nci 山田太郎"
            _ = try await test.microblog.accounts.update(profile, of: bob)
            for text in ["bo", "@BOB@b.example", "inci", "dr. inci", "太郎", "山"] {
                #expect(
                    test.microblog.timelines.accounts(like: text, limit: 9, for: nil).map(\.name) == ["bob"], "\(text)")
            }
            #expect(test.microblog.timelines.accounts(like: "nci", limit: 9, for: nil).isEmpty)
        }
    }
}
