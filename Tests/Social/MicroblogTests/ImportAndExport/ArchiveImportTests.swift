@testable import AccountArchives
import Foundation
import Localization
import Microblog
@testable import MicroblogFixtures
import Pictures
import Testing
import TupleJSON
import TupleSpace

@Suite("Archives from other services")
struct ArchiveImportTests: ArchiveSuite {
    let picture: [UInt8]

    init() throws { picture = try samplePicture("transparent.png") }

    @Test(
        "a Mastodon archive is imported from zip or tar, and a second import adds nothing",
        arguments: [
            (zip, ""), (zip, "archive-2026/"), (tar("w:gz", "USTAR"), ""), (tar("w:gz", "GNU"), "./"),
            (tar("w:gz", "PAX"), String(repeating: "long", count: 40) + "/"), (tar("w", "PAX"), ""),
        ])
    func mastodon(packing: String, folder: String) async throws {
        let bytes = try made(by: Self.mastodon + packing, folder: folder)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let first = try await bring(bytes, to: blog, as: carol)
            #expect(first.posts == 2, "\(first)")
            #expect(first.leftOut.reasons.contains { $0.text == "Videos and audio" && $0.count == 2 }, "\(first)")
            let posts = try await blog.exports.export(of: try await test.signIn("carol"))
            #expect(posts.posts.map(\.message) == ["a garden", PostRules.wordlessMessage])
            #expect(posts.posts.map(\.imageDescriptions) == [["roses"], ["roses"]])
            #expect(posts.profile.displayName == "Ann" && posts.profile.avatar != nil)
            #expect(posts.avatarDescription == "a face" && posts.posts[0].pictures.first?.focus?.text == "0.5,-0.5")
            let again = try await bring(bytes, to: blog, as: carol)
            #expect(again.posts == 0 && again.knownPosts == 2, "\(again)")
            #expect(
                try await blog.exports.export(of: carol).posts.flatMap(\.pictures) == posts.posts.flatMap(\.pictures))
        }
    }

    @Test("only the file with the posts can fail an archive, and formatting, filters and lists arrive and leave again")
    func otherFiles() async throws {
        let more = """
            post['object']['content'] = '<p><b>bold</b> <code>#define @x</code></p>'
            files['outbox.json'] = json.dumps({'@context': 'x', 'orderedItems': [post]}).encode()
            files['actor.json'] = b'{"name": '
            files['lists.csv'] = b'"Crew, A",bob\\n'
            files['custom_filters.json'] = json.dumps({'custom_filters': [
                {'title': 'T', 'context': ['home'], 'keywords_attributes': [{'keyword': 'end', 'whole_word': True}]}]}).encode()

            """
        let bytes = try made(by: Self.mastodon + more + Self.zip)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let result = try await bring(bytes, to: blog, as: carol)
            #expect(result.leftOut.reasons.contains { $0.text.hasPrefix("actor.json: ") }, "\(result)")
            // The options arrive although the list has made the follow already.
            var follows = AccountExport()
            follows.following = ["bob"]
            follows.followOptions["bob", default: FollowOptions()].hidesBoosts = true
            _ = try await blog.imports.importData(follows, as: carol)
            let export = try await blog.exports.export(of: carol)
            #expect(
                export.posts.map(\.message) == ["**bold** `#define @x`"]
                    && export.posts.allSatisfy(\.details.isMarkdown))
            #expect(export.personal.preferences.approvesFollowers && export.personal.filters.map(\.title) == ["T"])
            let lists = [AccountListFile.Kind.following, .lists].map {
                AccountListFile.text($0, of: export, handle: { "\($0)@a.example" }, address: \.id)
            }
            #expect(
                lists[0] == "Account address,Show boosts,Notify on new posts,Languages\nbob@a.example,false,false,\n")
            #expect(lists[1] == "\"Crew, A\",bob@a.example\n")
        }
    }

    @Test("a Twitter archive is imported with its profile and the pictures of its tweets")
    func twitter() async throws {
        let script = """
            tweet = {'tweet': {'id_str': '12', 'created_at': 'Wed Oct 10 20:19:24 +0000 2018', 'full_text': 'tea https://t.co/p',
                'extended_entities': {'media': [{'url': 'https://t.co/p', 'type': 'photo',
                    'media_url_https': 'https://pbs.twimg.com/media/ABC.png'}]}}}
            files = {'data/tweets.js': ('window.YTD.tweets.part0 = ' + json.dumps([tweet])).encode(),
                'data/account.js': b'window.YTD.account.part0 = [{"account":{"accountDisplayName":"Ann &amp; co"}}]',
                'data/profile.js': ('window.YTD.profile.part0 = ' + json.dumps([{'profile': {'description': {'bio': 'Tea.'},
                    'avatarMediaUrl': 'https://pbs.twimg.com/profile_images/345/a-b.png',
                    'headerMediaUrl': 'https://pbs.twimg.com/profile_banners/7/1500000000'}}])).encode(),
                'data/profile_media/7-a-b.png': picture, 'data/profile_media/7-1500000000.png': picture,
                'data/tweets_media/12-ABC.png': picture}

            """
        let bytes = try made(by: script + Self.zip)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            #expect(try await bring(bytes, to: blog, as: carol).posts == 1)
            let data = try await blog.exports.export(of: try await test.signIn("carol"))
            let post = try #require(data.posts.first)
            #expect(post.message == "tea" && post.pictures.count == 1)
            #expect(data.profile.displayName == "Ann & co" && data.profile.note == "Tea.")
            #expect(data.profile.avatar != nil && data.profile.header != nil)
        }
    }

    @Test("long tweets get their full text from a separate file, even a damaged one, and are not imported twice")
    func longTweets() async throws {
        let script = """
            words = ' '.join('word%d' % number for number in range(90))
            def script(name, entries): return ('window.YTD.%s.part0 = ' % name + json.dumps(entries)).encode()
            def tweet(id, text): return {'tweet': {'id_str': str(id), 'created_at': 'Fri Oct 13 14:58:%d +0000 2023' % id, 'full_text': text}}
            def note(second, text): return {'noteTweet': {'createdAt': '2023-10-13T14:58:%d.000Z' % second, 'core': {'text': text}}}
            files = {'data/tweets.js': script('tweets', [tweet(10, words[:260] + '…')]),
                'data/community-tweet.js': script('community_tweet', [tweet(20, 'b ' + words[:260] + '…')])}

            """
        let notes = """
            files['data/note-tweet.js'] = script('note_tweet', [note(20, 'b ' + words[:300])])
            files['data/note-tweet-part1.js'] = script('note_tweet', [note(10, words), {}])[:-1]

            """
        let (former, whole) = (try made(by: script + Self.zip), try made(by: script + notes + Self.zip))
        let words = (0..<90).map { "word\($0)" }.joined(separator: " ")
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let first = try await bring(whole, to: blog, as: carol)
            let messages = MessageSplitter().split(words) + ["b \(words.prefix(300))"]
            #expect(try await blog.exports.export(of: carol).posts.map(\.message) == messages)
            #expect(first.leftOut.reasons.map { $0.text.hasPrefix("data/note-tweet-part1.js: ") } == [true], "\(first)")
            let less = try await bring(former, to: blog, as: carol)
            #expect(less.posts == 0 && less.knownPosts == 2 && less.leftOut.isEmpty, "\(less)")
            #expect(try await bring(former, to: blog, as: bob).leftOut.reasons.map(\.count) == [2])
            let again = try await bring(whole, to: blog, as: bob)
            #expect(again.posts == 0 && again.knownPosts == 2, "\(again)")
            #expect(again.leftOut.reasons.contains { $0.count == 2 }, "\(again)")
        }
    }

    @Test("an unreadable picture's description goes into the post, or into the import report if the post is full")
    func unreadablePictures() async throws {
        let script = """
            def post(id, content, *names): return {'type': 'Create', 'object': {'id': str(id), 'content': content,
                'published': '2020-01-02T03:04:%02dZ' % id, 'to': ['https://www.w3.org/ns/activitystreams#Public'],
                'attachment': [{'type': 'Document', 'url': name + '.png', 'name': name} for name in names]}}
            posts = [post(1, 'spring', 'roses', 'tulips'), post(2, '', 'tulips'), post(3, 'x' * 495, 'tulips')]
            files = {'outbox.json': json.dumps({'@context': 'x', 'id': 'outbox.json', 'orderedItems': posts}).encode(),
                'roses.png': picture, 'tulips.png': b'nothing that anybody could look at'}

            """
        let bytes = try made(by: script + Self.zip)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            let first = try await bring(bytes, to: blog, as: carol)
            #expect(first.posts == 3 && first.leftOut.reasons.map(\.count) == [3], "\(first)")
            #expect(first.leftOut.reasons.first?.examples.sorted().last == "tulips.png: tulips", "\(first)")
            let posts = try await blog.exports.export(of: carol).posts
            #expect(
                posts.map(\.message) == [
                    "spring\n\u{1F5BC} tulips", "\u{1F5BC} tulips", String(repeating: "x", count: 495),
                ])
            #expect(posts.map(\.imageDescriptions) == [["roses"], [], []])
            let again = try await bring(bytes, to: blog, as: carol)
            #expect(again.posts == 0 && again.knownPosts == 3, "\(again)")
            #expect(try await blog.exports.export(of: carol).posts.count == 3)
        }
    }

    @Test("an archive adds no duplicates after an import of its outbox, and completes an interrupted import")
    func again() async throws {
        let bytes = try made(by: Self.mastodon + Self.zip)
        let outbox = try made(by: Self.mastodon + "output.write(files['outbox.json'])\n")
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            var reader = AccountFileReader(address: "https://starling.example")
            try reader.add(outbox)
            try reader.end(fileName: "outbox.json")
            #expect(try await blog.imports.importData(reader.export, as: carol).posts == 2)
            #expect(try await bring(bytes, to: blog, as: carol).posts == 0)
            // As if the file ended after the first post.
            var half = reader.export
            half.posts.removeLast()
            half.posts[0].pictures = []
            #expect(try await blog.imports.importData(half, as: bob).posts == 1)
            #expect(try await bring(bytes, to: blog, as: bob).posts == 1)
            #expect(try await blog.imports.importData(reader.export, as: bob).posts == 0)
        }
    }

    @Test("all CSV lists in an archive are imported")
    func lists() async throws {
        let files =
            "{'a/blocked_accounts.csv': b'mallory@starling.example', 'a/lists.csv': b'Choir,bob@starling.example'}"
        let bytes = try made(by: "files = \(files)\n" + Self.zip)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            #expect(try await bring(bytes, to: blog, as: carol).leftOut.isEmpty)
            let own = try await blog.exports.export(of: carol)
            #expect(
                own.blocked == ["mallory"] && own.following == ["bob"] && own.personal.lists.map(\.people) == [["bob"]])
        }
    }
}
