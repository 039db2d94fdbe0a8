import Pictures
import Repository
import RichText
import Blobs
import Federation
import Foundation
import InputFiles
import Localization
import Testing
import TupleJSON
import TupleSpace

@testable import AccountArchives
@testable import Microblog

/// Archives as services write them, made by Python's zipfile and tarfile.
@Suite("Archives of one's own data")
struct ArchiveTests {
    private static let mastodon = """
        post = {'type': 'Create', 'actor': 'https://old.example/users/ann', 'object': {
            'id': 'https://old.example/1', 'published': '2020-01-02T03:04:05Z', 'content': '<p>a garden</p>',
            'to': ['https://www.w3.org/ns/activitystreams#Public'], 'attachment': [
                {'type': 'Document', 'url': '/media_attachments/files/1/original/a.png', 'name': 'roses', 'focalPoint': [0.5, -0.5]},
                {'type': 'Document', 'url': '/media_attachments/files/1/original/b.mp4', 'name': None}]}}
        wordless = json.loads(json.dumps(post).replace('example/1', 'example/2').replace('a garden', '').replace('04:05', '05:06'))
        files = {
            'outbox.json': json.dumps({'@context': 'x', 'id': 'outbox.json', 'orderedItems': [post, wordless]}).encode(),
            'actor.json': json.dumps({'@context': 'x', 'id': 'actor.json', 'type': 'Person', 'name': 'Ann',
                'icon': {'type': 'Image', 'url': 'avatar.png', 'summary': 'a face'}}).encode(),
            'likes.json': json.dumps({'@context': 'x', 'id': 'likes.json', 'orderedItems': ['https://old.example/9']}).encode(),
            'avatar.png': picture, 'media_attachments/files/1/original/a.png': picture,
            'media_attachments/files/1/original/b.mp4': b'film', '../../outside.png': picture}

        """

    private static let zip = """
        with zipfile.ZipFile(output, 'w', zipfile.ZIP_DEFLATED) as archive:
            for name, content in files.items(): archive.writestr(folder + name, content)

        """

    private static func tar(_ mode: String, _ format: String) -> String {
        """
        with tarfile.open(fileobj=output, mode='\(mode)', format=tarfile.\(format)_FORMAT) as archive:
            for name, content in files.items():
                entry = tarfile.TarInfo(folder + name)
                entry.size = len(content)
                archive.addfile(entry, io.BytesIO(content))

        """
    }

    /// - Parameter script: writes to `output` what `files` has.
    private func made(by script: String, folder: String = "") throws -> [UInt8] {
        let file = try file(by: "output = io.BytesIO()\n\(script)sys.stdout.buffer.write(output.getvalue())", folder)
        return try file.bytes()
    }

    /// - Parameter script: writes it to its standard output.
    private func file(by script: String, _ folder: String = "") throws -> TemporaryFile {
        let head = """
            import io, json, sys, tarfile, zipfile
            picture, folder = sys.stdin.buffer.read(), sys.argv[1]

            """
        let file = try TemporaryFile(in: NSTemporaryDirectory())
        let (process, input) = (Process(), Pipe())
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = ["python3", "-c", head + script, folder]
        process.standardInput = input
        process.standardOutput = FileHandle(fileDescriptor: file.descriptor, closeOnDealloc: false)
        try process.run()
        try input.fileHandleForWriting.write(contentsOf: Data(picture))
        try input.fileHandleForWriting.close()
        process.waitUntilExit()
        try #require(process.terminationStatus == 0)
        return file
    }

    private let picture: [UInt8]

    init() throws { picture = try samplePicture("transparent.png") }

    private func bring(_ bytes: [UInt8], to blog: Microblog, as user: SignedInUser) async throws -> AccountImport {
        var data = IncomingData(to: blog, by: user.name, address: "https://starling.example")
        for start in stride(from: 0, to: bytes.count, by: 100_000) {
            try data.add(Array(bytes[start..<min(start + 100_000, bytes.count)]))
        }
        #expect(data.isPacked || bytes.count < 512)
        return try await blog.importData(try data.end(fileName: "archive"), as: user)
    }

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
            let posts = try await blog.export(of: try await test.signIn("carol"))
            #expect(posts.posts.map(\.message) == ["a garden", PostRules.wordlessMessage])
            #expect(posts.posts.map(\.imageDescriptions) == [["roses"], ["roses"]])
            #expect(posts.profile.displayName == "Ann" && posts.profile.avatar != nil)
            #expect(posts.avatarDescription == "a face" && posts.posts[0].pictures.first?.focus?.text == "0.5,-0.5")
            let again = try await bring(bytes, to: blog, as: carol)
            #expect(again.posts == 0 && again.knownPosts == 2, "\(again)")
            #expect(try await blog.export(of: carol).posts.flatMap(\.pictures) == posts.posts.flatMap(\.pictures))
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
            _ = try await blog.importData(follows, as: carol)
            let export = try await blog.export(of: carol)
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

    @Test("an archive whose pictures do not fit is refused before anything is imported")
    func noRoom() async throws {
        let bytes = try made(by: Self.mastodon + Self.zip)
        let capacity = BlogLimits.pictureBytesForStaff + UInt64(picture.count)
        try await TestMicroblog.use({ $0.blobs = BlobsInMemory(capacity: capacity) }) { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            do {
                _ = try await bring(bytes, to: blog, as: carol)
                Issue.record("it was imported")
            } catch let problem as BlogError {
                #expect(problem.kind == .noRoom && problem.description.contains("Nothing was imported"))
            }
            #expect(try await blog.export(of: carol).posts.isEmpty && blog.pictures.pictureUsage().isEmpty)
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
            let data = try await blog.export(of: try await test.signIn("carol"))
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
            #expect(try await blog.export(of: carol).posts.map(\.message) == messages)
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
            let posts = try await blog.export(of: carol).posts
            #expect(
                posts.map(\.message) == [
                    "spring\n\u{1F5BC} tulips", "\u{1F5BC} tulips", String(repeating: "x", count: 495),
                ])
            #expect(posts.map(\.imageDescriptions) == [["roses"], [], []])
            let again = try await bring(bytes, to: blog, as: carol)
            #expect(again.posts == 0 && again.knownPosts == 3, "\(again)")
            #expect(try await blog.export(of: carol).posts.count == 3)
        }
    }

    private static let links = SiteLinks(
        person: { "https://here.example/users/\($0)" }, post: { "https://here.example/posts/\($0)" },
        topic: { "https://here.example/tags/\($0)" }, html: { "<p>\($0.visibleText)</p>" })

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
            var draft = Draft(message: "look #tea", answers: liked)
            (draft.visibility, draft.details.warning, draft.details.language) = (.unlisted, "bright", "en")
            draft.details.images = [try await blog.pictures.upload(picture, description: "a dot", as: bob)]
            let post = try await blog.posts.post(draft, as: bob)
            var direct = Draft(message: "@carol for you")
            direct.visibility = .direct
            _ = try await blog.posts.post(direct, as: bob)
            var (outgoing, bytes) = (try await blog.archive(of: account, Self.links), [UInt8]())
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
            var (admins, packed) = (try await blog.archiveForAdmin(of: account, Self.links), [UInt8]())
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
            var (archive, bytes) = (try await blog.archive(of: bob, Self.links), [UInt8]())
            while let piece = try await archive.next() { bytes += piece }
            #expect(String(decoding: bytes, as: UTF8.self).contains(#""mediaType":"video/mp4""#))
            #expect(try await bring(bytes, to: blog, as: carol).posts == 1)
            let id = try #require(try await blog.export(of: carol).posts.first?.pictures.first?.id)
            #expect(try await blog.pictures.picture(id, key: nil, for: nil)?.type == .mp4)
        }
    }

    @Test("a Starling archive is imported again with its pictures")
    func starling() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            var draft = Draft(message: "look")
            draft.details.images = [
                try await blog.pictures.upload(picture, description: "a dot", as: bob)
            ]
            _ = try await blog.posts.post(draft, as: bob)
            var (archive, bytes) = (try await blog.archive(of: bob, Self.links), [UInt8]())
            while let piece = try await archive.next() { bytes += piece }
            #expect(try await bring(bytes, to: blog, as: carol).posts == 1)
            let own = try #require(try await blog.export(of: carol).posts.first)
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
            draft.details.images = [try await blog.pictures.upload(picture, description: "a dot", as: bob)]
            _ = try await blog.posts.schedule(draft, at: ClusterClock().now + 86_400_000, as: bob)
            var (archive, bytes) = (try await blog.archive(of: bob, Self.links), [UInt8]())
            while let piece = try await archive.next() { bytes += piece }
            for posts in [1, 0] { #expect(try await bring(bytes, to: blog, as: carol).posts == posts) }
            let later = blog.posts.scheduledPosts(StatusPage(), of: carol)
            #expect(later.map(\.draft.message) == ["tomorrow"])
            let image = try #require(later.first?.draft.details.images.first)
            #expect(image.description == "a dot")
            #expect(try await blog.pictures.picture(image.id, key: nil, for: "carol")?.content.bytes() == picture)
            let mallory = try await test.signIn("mallory")
            let alone = try await blog.importData(try await blog.export(of: bob), as: mallory)
            #expect(alone.posts == 1 && alone.leftOut.reasons.map(\.text) == ["Pictures of scheduled posts"])
            for _ in 1...2 { #expect(try await bring(bytes, to: blog, as: mallory).posts == 0) }
            let described = blog.posts.scheduledPosts(StatusPage(), of: mallory).map(\.draft.message)
            #expect(described == ["tomorrow\n\u{1F5BC} a dot"])
        }
    }

    @Test("zip entries at offsets beyond 4 GiB are read")
    func large() throws {
        // The file has a hole, which takes neither time nor disk space.
        let file = try file(
            by: """
                with zipfile.ZipFile(open(1, 'wb', closefd=False), 'w', zipfile.ZIP_DEFLATED) as archive:
                    archive.writestr('first.txt', b'near')
                    archive.start_dir = 5 << 30
                    archive.writestr('last.txt', b'far')
                """)
        #expect(file.byteCount > 5 << 30)
        let archive = try Archive(file) { (file) throws(BlogError) in file }
        for (name, text) in [("first.txt", "near"), ("last.txt", "far")] {
            var bytes: [UInt8] = []
            try archive.read(try #require(archive.entries[name])) { (piece) throws(BlogError) in bytes += piece }
            #expect(String(decoding: bytes, as: UTF8.self) == text)
        }
    }

    @Test("a zip entry of more than 4 GiB can be written, as a large site's backup needs")
    func largeFile() throws {
        var zip = ZipWriter()
        let size = 5 << 30
        let head = zip.begin("backup", byteCount: size, checksum: 0, time: 0)
        let file = try TemporaryFile(head, in: NSTemporaryDirectory())
        // The file has a hole, which takes neither time nor disk space.
        #expect(lseek(file.descriptor, off_t(size), SEEK_CUR) == off_t(head.count + size))
        try file.append(zip.begin("last", byteCount: 0, checksum: 0, time: 0) + zip.end())
        let archive = try Archive(file) { (file) throws(BlogError) in file }
        let backup = try #require(archive.entries["backup"])
        #expect(backup.size == size && backup.packedSize == size)
        // The first header must say how long it is itself.
        #expect(try Archive.zipContent(at: backup.offset, in: file) == head.count)
        try archive.read(try #require(archive.entries["last"])) { _ in }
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
            #expect(try await blog.importData(reader.export, as: carol).posts == 2)
            #expect(try await bring(bytes, to: blog, as: carol).posts == 0)
            // As if the file ended after the first post.
            var half = reader.export
            half.posts.removeLast()
            half.posts[0].pictures = []
            #expect(try await blog.importData(half, as: bob).posts == 1)
            #expect(try await bring(bytes, to: blog, as: bob).posts == 1)
            #expect(try await blog.importData(reader.export, as: bob).posts == 0)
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
            let own = try await blog.export(of: carol)
            #expect(
                own.blocked == ["mallory"] && own.following == ["bob"] && own.personal.lists.map(\.people) == [["bob"]])
        }
    }

    @Test("truncated archives, archives without known files and decompression bombs are refused")
    func refusals() async throws {
        let whole = try made(by: Self.mastodon + Self.zip)
        let packed = try made(by: Self.mastodon + Self.tar("w:gz", "PAX"))
        let bomb = try made(by: "files = {'outbox.json': bytes(100 << 20)}\n" + Self.zip)
        let packedBomb = try made(by: "files = {'outbox.json': bytes(100 << 20)}\n" + Self.tar("w:gz", "PAX"))
        let strange = try made(by: "files = {'letter.txt': picture * 9}\n" + Self.zip)
        let excel = try made(by: "files = {'[Content_Types].xml': picture, 'xl/workbook.xml': picture}\n" + Self.zip)
        let calc = try made(by: "files = {'mimetype': picture, 'content.xml': picture}\n" + Self.zip)
        try await TestMicroblog.use { test in
            let (blog, carol) = (test.microblog, try await test.signIn("carol"))
            for (bytes, words) in [
                (whole.dropLast(100), "not completely saved"), (packed.dropLast(100), "not completely saved"),
                (bomb[...], "a hundred times"), (packedBomb[...], "a hundred times"),
                (strange[...], "neither starling.json"), (excel[...], "save it as CSV"), (calc[...], "save it as CSV"),
            ] {
                do {
                    _ = try await bring(Array(bytes), to: blog, as: carol)
                    Issue.record("was taken, but \(words)")
                } catch let problem as BlogError {
                    #expect(problem.kind == .invalid && problem.description.contains(words), "\(problem)")
                }
            }
            #expect(try await blog.export(of: carol).posts.isEmpty)
        }
    }

    @Test("a user can upload only one archive at a time")
    func oneAtATime() async throws {
        let bytes = try made(by: Self.mastodon + Self.zip)
        try await TestMicroblog.use { test in
            var first = IncomingData(to: test.microblog, by: "carol", address: "")
            try first.add(bytes)
            var second = IncomingData(to: test.microblog, by: "carol", address: "")
            #expect(throws: BlogError.self) { try second.add(bytes) }
            #expect(first.isPacked)
        }
    }
}
