@testable import AccountArchives
@testable import BlogModel
import Federation
import Localization
@testable import Microblog
import RichText
import Testing
import TupleJSON
import WebBasics

/// Files as other services and this one hand them out, and as people save them.
@Suite("Files with a user's exported data")
struct AccountFileTests {
    /// In pieces that end anywhere.
    private func read(_ bytes: [UInt8], named name: String = "outbox.json") throws -> AccountFileReader {
        var reader = AccountFileReader(address: "https://starling.example")
        for start in stride(from: 0, to: bytes.count, by: 7) {
            try reader.add(Array(bytes[start..<min(start + 7, bytes.count)]))
        }
        try reader.end(fileName: name)
        return reader
    }

    private func read(_ text: String, named name: String = "outbox.json") throws -> AccountFileReader {
        try read(Array(text.utf8), named: name)
    }

    private func expectRefusal(_ file: String, named name: String = "outbox.json", _ words: String) {
        let error = #expect(throws: BlogError.self, "\(file.prefix(40))") { try read(file, named: name) }
        #expect(error?.description.contains(words) == true, "\(String(describing: error))")
        #expect(error?.description.hasPrefix("That file cannot be read: ") == true)
    }

    // MARK: - Mastodon

    private static func outbox(_ items: String...) -> String {
        """
        {"@context":"https://www.w3.org/ns/activitystreams","id":"outbox.json","type":"OrderedCollection",
        "totalItems":\(items.count),"orderedItems":[\(items.joined(separator: ","))]}
        """
    }

    private static func note(_ members: String) -> String {
        """
        {"id":"https://social.example/users/ann/statuses/1/activity","type":"Create","actor":"https://social.example/users/ann",
        "published":"2024-05-01T10:00:00Z","to":["https://www.w3.org/ns/activitystreams#Public"],
        "object":{"id":"https://social.example/users/ann/statuses/1","type":"Note",\(members)}}
        """
    }

    @Test("Mastodon's HTML becomes text: paragraphs, whole links, and people by their full names")
    func mastodonText() throws {
        let html = """
            <p>One &amp; two &lt;3<br />three</p><p><span class=\\"h-card\\"><a href=\\"https://other.example/@bob\\" class=\\"u-url mention\\">@<span>bob</span></a></span> \
            see <a href=\\"https://long.example/a/b?c=1&amp;d=2\\" rel=\\"nofollow\\"><span class=\\"invisible\\">https://</span><span class=\\"ellipsis\\">long.example/a</span><span class=\\"invisible\\">/b?c=1&amp;d=2</span></a> \
            <a href=\\"https://social.example/tags/tea\\" class=\\"mention hashtag\\" rel=\\"tag\\">#<span>tea</span></a> and @carol</p>
            """
        let post = try #require(try read(Self.outbox(Self.note("\"content\":\"\(html)\""))).export.posts.first)
        #expect(
            post.message == """
                One & two <3
                three

                @bob@other.example see https://long.example/a/b?c=1&d=2 #tea and @carol@social.example
                """)
        #expect(post.time?.milliseconds == 1_714_557_600_000)
    }

    @Test("limiting an export's visibility applies to its scheduled posts, too")
    func limiting() {
        var export = AccountExport()
        for visibility in Visibility.allCases {
            var post = AccountExport.Post(time: nil, message: "hello")
            post.visibility = visibility
            export.posts.append(post)
            export.scheduled.append(post)
        }
        export.limit(to: .followers())
        let wanted: [Visibility] = [.private, .private, .private, .direct]
        #expect(export.posts.map(\.visibility) == wanted && export.scheduled.map(\.visibility) == wanted)
    }

    @Test("other services write links with words, lists and quotes")
    func otherHTML() {
        #expect(
            HTMLText.text(
                of: "<blockquote>he said</blockquote><ul><li>a</li><li>b</li></ul><a href='https://a.example'>here</a>")
                == "> he said\n\n- a\n- b\n\nhere (https://a.example)")
        #expect(HTMLText.text(of: "1 < 2 &copy; &#x41;&#66; & more") == "1 < 2 © AB & more")
    }

    @Test("a Mastodon post keeps its warning, language, visibility and parent")
    func mastodonPost() throws {
        let file = Self.outbox(
            Self.note(
                """
                "summary":"the last chapter","sensitive":true,"contentMap":{"de":"<p>Der Gärtner</p>"},
                "to":["https://social.example/users/ann/followers"],"cc":[],"inReplyTo":"https://social.example/users/ann/statuses/0",
                "attachment":[{"type":"Document","mediaType":"image/png","url":"/a.png","name":"a garden"},{"type":"Document","name":null}]
                """),
            #"{"type":"Announce","object":"https://other.example/1","published":"2024-05-01T10:00:00Z"}"#)
        let reader = try read(file)
        let post = try #require(reader.export.posts.first)
        #expect(reader.export.posts.count == 1 && post.message == "Der Gärtner")
        #expect(post.details.warning == "the last chapter" && post.details.isSensitive && post.details.language == "de")
        #expect(post.visibility == .private && post.answers?.id == "https://social.example/users/ann/statuses/0")
        #expect(post.imageDescriptions == ["a garden", ""])
        #expect(reader.leftOut.reasons.map(\.text) == ["Boosts of other people’s posts"])
    }

    @Test(
        "a Mastodon post's visibility follows from its to and cc fields",
        arguments: [
            (
                #""to":["https://www.w3.org/ns/activitystreams#Public"],"cc":["https://a.example/ann/followers"]"#,
                Visibility.public
            ),
            (#""to":"as:Public""#, .public),
            (
                #""to":["https://a.example/ann/followers"],"cc":["https://www.w3.org/ns/activitystreams#Public"]"#,
                .unlisted
            ),
            (#""to":["https://a.example/ann/followers"],"cc":[]"#, .private),
            (#""to":["https://a.example/bob"],"cc":[]"#, .direct),
        ])
    func visibility(_ fields: String, _ expected: Visibility) throws {
        #expect(
            try read(Self.outbox(Self.note("\"content\":\"x\",\(fields)"))).export.posts.first?.visibility == expected)
    }

    @Test("posts without an audience are skipped, and a file with only such posts is refused")
    func unaddressed() throws {
        let note =
            #"{"type":"Create","published":"2024-05-01T10:00:00Z","object":{"type":"Note","content":"<p>Hello</p>"}}"#
        let error = #expect(throws: BlogError.self) { try read(Self.outbox(note, note)) }
        #expect(
            error?.description
                == "Nothing in this file can be imported. Posts that do not say who can read them: 2.")
        let reader = try read(Self.outbox(note, Self.note("\"content\":\"x\"")))
        #expect(reader.export.posts.map(\.message) == ["x"] && reader.leftOut.reasons.map(\.count) == [1])
    }

    @Test("a Mastodon profile is imported with its name, bio and fields")
    func actor() throws {
        let file = """
            {"@context":["https://www.w3.org/ns/activitystreams",{"toot":"http://joinmastodon.org/ns#"}],"type":"Person","name":"Ann",
            "summary":"<p>Tea &amp; rain</p>","attachment":[{"type":"PropertyValue","name":"Home","value":"<a href=\\"https://ann.example\\">ann.example</a>"}]}
            """
        let profile = try read(file, named: "actor.json").export.profile
        #expect(profile.displayName == "Ann" && profile.note == "Tea & rain")
        #expect(profile.fields == [.init(name: "Home", value: "https://ann.example")])
    }

    // MARK: - Twitter

    @Test("Twitter's posts have whole links, and call people by their full names")
    func twitter() throws {
        let file = """
            window.YTD.tweets.part0 = [ {"tweet":{"id_str":"12","created_at":"Wed Oct 10 20:19:24 +0000 2018","lang":"en",
            "full_text":"@bob look &gt; https://t.co/abcdefghij https://t.co/picture000","in_reply_to_status_id_str":"11","possibly_sensitive":true,
            "entities":{"urls":[{"url":"https://t.co/abcdefghij","expanded_url":"https://a.example/?b&lt"}]},
            "extended_entities":{"media":[{"url":"https://t.co/picture000","type":"photo"}]}}},
            {"tweet":{"id_str":"13","full_text":"RT @bob: mine","created_at":"Wed Oct 10 20:19:24 +0000 2018"}},
            {"tweet":{"id_str":"14","full_text":"\\ud83d cut","created_at":"Wed Oct 10 20:19:24 +0000 2018"}} ]
            """
        let reader = try read(file, named: "tweets.js")
        let post = try #require(reader.export.posts.first)
        #expect(reader.export.posts.count == 1 && post.message == "@bob@twitter.com look > https://a.example/?b&lt")
        #expect(post.id == "12" && post.answers?.id == "11" && post.time?.milliseconds == 1_539_202_764_000)
        #expect(post.details.isSensitive && post.details.language == "en" && post.imageDescriptions == [""])
        #expect(reader.leftOut.reasons.map(\.text) == ["Boosts of other people’s posts", "Damaged entries"])
    }

    private static let start = (1...40).map { "word\($0)" }.joined(separator: " ")

    private func tweet(_ text: String, _ second: Int, urls: String = "", media: String = "") -> String {
        """
        {"tweet":{"id_str":"\(second)","created_at":"Fri Oct 13 14:58:\(second) +0000 2023","full_text":"\(text)",
        "entities":{"urls":[\(urls)],"media":[\(media)]}}}
        """
    }

    private func note(_ text: String, _ second: Int, urls: String = "") -> String {
        """
        {"noteTweet":{"noteTweetId":"7","createdAt":"2023-10-13T14:58:\(second).000Z","lifecycle":{"name":"Active"},
        "core":{"text":"\(text)","urls":[\(urls)],"mentions":[]}}}
        """
    }

    /// As an archive's files, one after the other.
    private func read(_ notes: [String], _ tweets: [String]) throws -> AccountFileReader {
        var long = LongTweets()
        for (name, entries) in [("note_tweet", notes), ("tweets", tweets)] {
            var reader = AccountFileReader(address: "", retainedBytes: 0, long: long)
            try reader.add(Array("window.YTD.\(name).part0 = [ \(entries.joined(separator: ",")) ]".utf8))
            try reader.endPart(fileName: "\(name).js")
            if name == "tweets" { return reader }
            long = try #require(reader.long)
        }
        throw CancellationError()
    }

    @Test("Twitter's long posts are whole, with what they quote and whom they reply to")
    func longTweets() throws {
        let start = Self.start
        let link = #"{"url":"https://t.co/a","expanded_url":"https://twitter.com/bob/status/5"}"#
        let other = #"{"shortUrl":"https://t.co/other","expandedUrl":"https://a.example/b"}"#
        let reader = try read(
            [
                note("\(start) & the > end", 10), note("\(start) of an answer", 20),
                // In the same second, as threads are.
                note("1. \(start) https://t.co/other first", 30, urls: other), note("2. \(start) second", 30),
            ],
            [
                tweet(
                    "\(start) &amp;… https://t.co/a https://t.co/p", 10, urls: link,
                    media: #"{"url":"https://t.co/p","type":"photo"}"#), tweet("@bob @eve \(start)…", 21),
                tweet("2. \(start)…", 30), tweet("1. \(start) https://t.co/a…", 30, urls: link), tweet("1. word1", 30),
            ])
        #expect(
            reader.export.posts.map(\.message) == [
                "\(start) & the > end https://twitter.com/bob/status/5",
                "@bob@twitter.com @eve@twitter.com \(start) of an answer", "2. \(start) second",
                "1. \(start) https://a.example/b first", "1. word1",
            ])
        #expect(reader.export.posts[0].pictures.count == 1)
    }

    @Test("a long tweet stays truncated if its full text is missing or ambiguous")
    func cutTweets() throws {
        let start = Self.start
        let notes = [note("\(start) one", 10), note("\(start) two", 10), note("\(start) much later", 50), "{}"]
        let tweets = [tweet("\(start)…", 10), tweet("\(start)…", 30), tweet("I wonder…", 40)]
        for notes in [notes, []] {
            let reader = try read(notes, tweets)
            #expect(reader.export.posts.map(\.message) == ["\(start)…", "\(start)…", "I wonder…"])
            #expect(reader.export.posts.map(\.beginning) == ["\(start)…", "\(start)…", nil])
        }
        expectRefusal("window.YTD.note_tweet.part0 = [ \(notes[0]) ]", named: "note-tweet.js", "only data/tweets.js")
    }

    @Test("older Twitter archives are read", arguments: ["window.YTD.tweet.part0", "Grailbird.data.tweets_2012_01"])
    func oldTwitter(_ variable: String) throws {
        let file =
            "\(variable) = \n [ {\"id_str\":\"1\",\"text\":\"Hello\",\"created_at\":\"2012-01-03 12:22:33 +0000\"} ];\n"
        let post = try #require(try read(file, named: "2012_01.js").export.posts.first)
        #expect(post.message == "Hello" && post.time?.milliseconds == 1_325_593_353_000)
    }

    // MARK: - What is none

    @Test("an unsupported or malformed file is refused with the reason, or with the file to choose instead")
    func refusals() {
        expectRefusal("PK\u{3}\u{4}", named: "archive.zip", "choose one file from it: outbox.json")
        expectRefusal("window.YTD.deleted_tweets.part0 = [ ]", "not window.YTD.deleted_tweets.part0")
        expectRefusal("window.YTD.direct_messages.part0 = [ ]", "only data/tweets.js")
        expectRefusal("<!DOCTYPE html>", named: "Your archive.html", "files of this kind cannot be imported")
        expectRefusal("{}", "neither posts")
        expectRefusal("", "files of this kind cannot be imported")
        expectRefusal(#"{"posts":[{"message":"one"}"#, "ends in the middle")
        expectRefusal(#"{"posts":[{"message":"one"}]} {"#, "more after the end of its JSON")
        expectRefusal(#"{"posts":[{"message":"one"} {"message":"two"}]}"#, "entry 1 of posts")
        expectRefusal(#"{"posts":[{"message":"one"}}"#, "a closing bracket without an opening one")
        expectRefusal(#"{"posts":[{}]}"#, "post 1 has no message")
        expectRefusal(#"{"posts":"one"}"#, "posts is not an array")
        expectRefusal(
            #"{"posts":[{"message":"one","visibility":"secret"}]}"#, "the visibility of post 1 is not one of public")
        expectRefusal(#"{"following":[1]}"#, "something other than names")
    }

    // MARK: - Our own

    @Test("a Starling export is read back unchanged")
    func starling() throws {
        var export = AccountExport()
        export.profile.displayName = "Ann"
        export.profile.fields = [.init(name: "Home", value: "here")]
        var post = AccountExport.Post(
            time: WallTime(milliseconds: 1_700_000_000_007), topic: "tea", message: "Earl \"Grey\"\n[{,")
        post.id = "12"
        post.visibility = .direct
        post.audience = ["bob"]
        post.details.warning = "hot"
        post.details.isSensitive = true
        post.details.language = "en"
        post.imageDescriptions = ["a cup", ""]
        var options = FollowOptions()
        (options.wantsNotifications, options.hidesBoosts, options.languages) = (true, true, ["de"])
        (options.hearsMuted, options.mutedUntil) = (true, WallTime(milliseconds: 1_900_000_000_000))
        export.followOptions = ["bob": options]
        post.answers = .init(id: "11", user: "carol")
        export.posts = [post, .init(time: .epoch, topic: "rain", message: "x")]
        (export.following, export.muted, export.blocked, export.topics) = (["bob"], ["carol"], ["eve"], ["tea"])
        export.bookmarks = [.init(id: "3", user: "bob")]
        #expect(try read(export.json(of: "ann").bytes, named: "starling-ann.json").export == export)
        export.likes = [.init(id: "4", user: "bob")]
        let reader = try read(export.json(of: "ann").bytes)
        #expect(reader.leftOut.reasons.map(\.count) == [1])
    }

    @Test("UTF-16 is read, and the error for a Latin-1 file names that encoding", arguments: [false, true])
    func encodings(isBigEndian: Bool) throws {
        let text = #"{"topics":["thé"]}"#
        let bytes = ("\u{FEFF}" + text).utf16.flatMap { unit in [UInt8(unit >> 8), UInt8(unit & 0xFF)] }
        let file = isBigEndian ? bytes : stride(from: 0, to: bytes.count, by: 2).flatMap { [bytes[$0 + 1], bytes[$0]] }
        #expect(try read(file).export.topics == ["thé"])
        let latin = Array(text.unicodeScalars.map { UInt8($0.value) })
        let error = #expect(throws: BlogError.self) { try read(latin) }
        #expect(
            error?.description.contains(
                "entry 1 of topics, line 1, column 4 is not UTF-8: the file seems to be Latin-1") == true,
            "\(String(describing: error))")
    }

    @Test("files crafted to exhaust memory or time, or to crash the server, do no harm", .timeLimit(.minutes(5)))
    func hostile() throws {
        #expect(WrittenTime.milliseconds("2026-01-01T00:00:00+9223372036854775807") == nil)
        let links = Array(repeating: #"{"url":"a","expanded_url":"aa"}"#, count: 60).joined(separator: ",")
        let tweet = #"{"created_at":"Wed Oct 10 20:19:24 +0000 2018","full_text":"a","entities":{"urls":[\#(links)]}}"#
        #expect(
            try read("window.YTD.tweets.part0 = [\(tweet)]", named: "tweets.js").export.posts[0].message.utf8.count
                < 1_000)
        expectRefusal("{\"posts\":[{\"message\":\"" + String(repeating: "x", count: JSONPieces.pieceBytes), "bytes")
        // Each replies to itself, or to the next.
        let ring = (0..<20_000).map { number in
            var post = AccountExport.Post(time: WallTime(milliseconds: 1_600_000_000_000), message: "post \(number)")
            post.id = number < 10_000 ? "7" : String(number)
            post.answers = .init(id: number < 10_000 ? "7" : String(number + 1), user: "")
            return post
        }
        #expect(ImportPlan(ring, here: []).count == ring.count)
    }

    @Test("times are read in any zone, with and without a fraction")
    func times() {
        for text in ["2024-05-01T10:00:00Z", "2024-05-01T12:00:00+02:00", "2024-05-01T10:00:00.000Z"] {
            #expect(WrittenTime.milliseconds(text) == 1_714_557_600_000, "\(text)")
        }
        #expect(WrittenTime.milliseconds("2024-05-01T10:00:00.1234567Z") == 1_714_557_600_123)
        #expect(Timestamp.precise(milliseconds: 1_714_557_600_007) == "2024-05-01T10:00:00.007Z")
        for text in ["", "yesterday", "1950-01-01T00:00:00Z"] {
            #expect(WrittenTime.milliseconds(text) == nil, "\(text)")
        }
    }
}
