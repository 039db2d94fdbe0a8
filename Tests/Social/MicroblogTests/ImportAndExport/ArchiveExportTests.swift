@testable import AccountArchives
import Blobs
import Federation
import Foundation
@testable import IndexFixtures
import InputFiles
import Localization
import Microblog
@testable import MicroblogFixtures
import Pictures
import Repository
import RichText
import Testing
import TupleJSON
import TupleSpace

@Suite("Archives that Starling writes")
struct ArchiveExportTests: ArchiveSuite {
    let picture: [UInt8]

    init() throws { picture = try samplePicture("transparent.png") }

    @Test("a Starling archive has the files and layout of a Mastodon archive")
    func forMastodonReaders() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let liked = try await blog.posts.post(Draft(message: "hello"), as: carol)
            for mark in [Mark.favourite, .bookmark] { _ = try await blog.posts.mark(liked, mark, true, as: bob) }
            var profile = bob.account.profile
            (profile.displayName, profile.note) = ("Bob", "I build")
            profile.avatar = try await blog.pictures.upload(picture, description: "", as: bob).id
            let account = try await blog.accounts.update(profile, of: bob)
            var draft = Draft(message: "look #tea", inReplyTo: liked)
            (draft.visibility, draft.details.warning, draft.details.language) = (.unlisted, "bright", "en")
            draft.details.attachments = [try await blog.pictures.upload(picture, description: "a dot", as: bob)]
            let post = try await blog.posts.post(draft, as: bob)
            var direct = Draft(message: "@carol for you")
            direct.visibility = .direct
            _ = try await blog.posts.post(direct, as: bob)
            var (outgoing, bytes) = (try await blog.exports.archive(of: account, Self.links), [UInt8]())
            while let piece = try await outgoing.next() { bytes += piece }
            let archive = try Archive(TemporaryFile(bytes, in: NSTemporaryDirectory())) { (file) throws(BlogError) in
                file
            }
            func json(_ name: String) throws -> JSON {
                var bytes: [UInt8] = []
                guard let entry = archive.entries[name] else { return .null }
                try archive.read(entry) { (piece) throws(BlogError) in bytes += piece }
                return try JSONParser.parse(bytes)
            }
            let items = try #require(try json("outbox.json")["orderedItems"]).elements
            #expect(items.compactMap { $0["id"]?.string }.first == "https://here.example/posts/\(post)/activity")
            var leftOut = SkippedItems()
            let posts = items.compactMap { MastodonFile.post($0, &leftOut) }
            #expect(posts.map(\.message) == ["look #tea", "@carol@here.example for you"] && leftOut.isEmpty)
            _ = try await blog.groups.create(GroupSettings(title: "Union"), owner: "bob", by: .operator("a test"))
            #expect(try await blog.exports.export(of: account).groups == ["Union"])
            var (admins, packed) = (try await blog.exports.archiveForAdmin(of: account, Self.links), [UInt8]())
            while let piece = try await admins.next() { packed += piece }
            let reduced = try Archive(TemporaryFile(packed, in: NSTemporaryDirectory())) { (file) throws(BlogError) in
                file
            }
            var all: [UInt8] = []
            for entry in reduced.entries.values {
                try reduced.read(entry) { (piece) throws(BlogError) in all += piece }
            }
            let text = String(decoding: all, as: UTF8.self)
            #expect(text.contains("look #tea") && !text.contains("for you"), "admins get no direct messages")
            #expect(!text.contains("Union"))
            #expect(posts.map(\.visibility) == [.unlisted, .direct] && posts[0].details.warning == "bright")
            #expect(posts[0].answers?.id == "https://here.example/posts/\(liked)" && posts[0].details.language == "en")
            let path = try #require(posts[0].pictures.first?.path)
            #expect(
                path.hasPrefix("/media_attachments/") && archive.entries[String(path.dropFirst())] != nil, "\(path)")
            let actor = try json("actor.json")
            #expect(actor["name"]?.string == "Bob" && actor["icon"]?["url"]?.string == "avatar.png")
            #expect(archive.entries["avatar.png"] != nil)
            for list in ["likes.json", "bookmarks.json"] {
                let addresses = try #require(try json(list)["orderedItems"]).elements.compactMap(\.string)
                #expect(addresses == ["https://here.example/posts/\(liked)"], "\(list)")
            }
        }
    }

    @Test("videos from a Twitter archive are converted, and survive an export and import")
    func videos() async throws {
        let clip = try SampleVideo.bytes(SampleVideo.clip + " -c:v mpeg4")
        let script = """
            import base64
            variants = [{"url": "https://v.example/pl/a.m3u8?tag=1"}, {"url": "https://v.example/720/b.mp4?tag=1"}]
            media = {"type": "video", "media_url_https": "https://v.example/c.jpg", "video_info": {"variants": variants}}
            tweet = {"id": "7", "full_text": "rowing", "created_at": "Wed Oct 10 20:19:24 +0000 2018", "extended_entities": {"media": [media]}}
            with zipfile.ZipFile(output := io.BytesIO(), "w") as archive:
                archive.writestr("data/tweets.js", "window.YTD.tweets.part0 = " + json.dumps([{"tweet": tweet}]))
                archive.writestr("data/tweets_media/7-b.mp4", base64.b64decode("\(Data(clip).base64EncodedString())"))

            """
        try await TestMicroblog.use({ $0.videos = VideoProcessor(launcher: nil) }) { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            #expect(try await bring(made(by: script), to: blog, as: bob).leftOut.isEmpty)
            var (archive, bytes) = (try await blog.exports.archive(of: bob, Self.links), [UInt8]())
            while let piece = try await archive.next() { bytes += piece }
            #expect(String(decoding: bytes, as: UTF8.self).contains(#""mediaType":"video/mp4""#))
            #expect(try await bring(bytes, to: blog, as: carol).posts == 1)
            let id = try #require(try await blog.exports.export(of: carol).posts.first?.pictures.first?.id)
            #expect(try await blog.pictures.picture(id, key: nil, for: nil)?.type == .mp4)
        }
    }

    @Test("a Starling archive is imported again with its pictures")
    func starling() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            var draft = Draft(message: "look")
            draft.details.attachments = [
                try await blog.pictures.upload(picture, description: "a dot", as: bob)
            ]
            _ = try await blog.posts.post(draft, as: bob)
            var (archive, bytes) = (try await blog.exports.archive(of: bob, Self.links), [UInt8]())
            while let piece = try await archive.next() { bytes += piece }
            #expect(try await bring(bytes, to: blog, as: carol).posts == 1)
            let own = try #require(try await blog.exports.export(of: carol).posts.first)
            #expect(own.message == "look" && own.imageDescriptions == ["a dot"])
            let id = try #require(own.pictures.first?.id)
            let kept = try #require(try await blog.pictures.picture(id, key: nil, for: "carol"))
            #expect(try await kept.content.bytes() == picture)
            // A second import does not duplicate it for either of them.
            #expect(try await bring(bytes, to: blog, as: bob).posts == 0)
            #expect(try await bring(bytes, to: blog, as: carol).posts == 0)
        }
    }

    @Test("scheduled posts keep their pictures in an archive, and only the descriptions in a single file")
    func later() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            var draft = Draft(message: "tomorrow")
            draft.details.attachments = [try await blog.pictures.upload(picture, description: "a dot", as: bob)]
            _ = try await blog.posts.schedule(draft, at: BlogClock().now + 86_400_000, as: bob)
            var (archive, bytes) = (try await blog.exports.archive(of: bob, Self.links), [UInt8]())
            while let piece = try await archive.next() { bytes += piece }
            for posts in [1, 0] { #expect(try await bring(bytes, to: blog, as: carol).posts == posts) }
            let later = blog.posts.scheduledPosts(StatusPage(), of: carol)
            #expect(later.map(\.draft.message) == ["tomorrow"])
            let image = try #require(later.first?.draft.details.attachments.first)
            #expect(image.description == "a dot")
            #expect(try await blog.pictures.picture(image.id, key: nil, for: "carol")?.content.bytes() == picture)
            let mallory = try await test.signIn("mallory")
            let alone = try await blog.imports.importData(try await blog.exports.export(of: bob), as: mallory)
            #expect(alone.posts == 1 && alone.leftOut.reasons.map(\.text) == ["Pictures of scheduled posts"])
            for _ in 1...2 { #expect(try await bring(bytes, to: blog, as: mallory).posts == 0) }
            let described = blog.posts.scheduledPosts(StatusPage(), of: mallory).map(\.draft.message)
            #expect(described == ["tomorrow\n\u{1F5BC} a dot"])
        }
    }
}
