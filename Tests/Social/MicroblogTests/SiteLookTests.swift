@testable import BlogIndexing
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace
import Waiting

@Suite("The site's own pictures, texts and announcements")
struct SiteLookTests {
    @Test("a picture outlasts its upload and its admin, and backups find its files")
    func pictures() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let upload = try await blog.pictures.upload(Array(smallGIF().utf8), description: "", as: alice)
            for _ in 0..<2 { try await blog.pictures.setSitePicture(.logo, to: upload.id, by: alice) }
            _ = try await blog.accounts.create(
                name: "dora", password: TestMicroblog.password, role: .admin, by: "a test")
            await test.letLooseImagesGo()
            try await blog.accounts.deleteAccount(of: alice, password: TestMicroblog.password)
            let logo = try #require(blog.site.look.pictures[.logo])
            #expect(try await blog.pictures.open(logo, isSmall: false).type != nil)
            let stored = try await blog.database.readAll(PictureRecord.template, from: BlogSpaces.media)
            let needed = blog.index.referredBlobs
            #expect(!needed.isEmpty && stored.map(\.tuple.blobs) == [needed] && blog.pictures.pictureUsage().isEmpty)
            try await blog.site.remove(.logo, by: .operator("operator"))
            #expect(blog.site.look.pictures.isEmpty && blog.index.referredBlobs.isEmpty)
        }
    }

    @Test("a text of an earlier release stays plain until an admin changes that text")
    func plainTexts() async throws {
        try await TestMicroblog.use { test in
            let blog = test.microblog
            var site = Site()
            (site.about, site.rules) = ("*stars*", ["Be *kind*"])
            try await blog.database.commit(BlogTransaction([.write(site.fields, to: BlogSpaces.settings)]))
            site.name = "Elm"
            try await blog.site.setSite(site, byOperator: "operator")
            #expect(blog.site.current.plainRules == ["Be *kind*"])
            site.rules += ["> 18 only", "Read [this](https://elm.example)"]
            try await blog.site.setSite(site, byOperator: "operator")
            #expect(blog.site.current.plainRules == ["Be kind", "> 18 only", "Read this (https://elm.example)"])
            #expect(!blog.site.current.isAboutMarkdown)
        }
    }

    @Test("announcements have limits, ignore forged reactions, and leave nothing behind")
    func announcements() async throws {
        try await TestMicroblog.use { test in
            let (news, bob, admin) = (
                test.microblog.announcements, try await test.signIn("bob"), Administrator.operator("operator")
            )
            await expectProblem(.notAllowed) { try await news.publish("mine", by: .user(bob)) }
            await expectProblem(.invalid) { try await news.publish(" \n", by: admin) }
            await expectProblem(.invalid) { try await news.publish("late", days: -1, by: admin) }
            for number in 1...BlogLimits.announcements { try await news.publish("\(number)", days: 1, by: admin) }
            await expectProblem(.conflict) { try await news.publish("1", by: admin) }
            await expectProblem(.invalid) { try await news.publish("more", by: admin) }
            let id = try #require(news.current(for: nil).first).announcement.id
            let forged = PersonalRecord(.announcementReaction, by: "bob", [.id(id), .string("an insult")])
            try await test.microblog.database.set(forged, true, as: bob)
            let emoji = ["👍", "❤️", "🇯🇵", "1️⃣", "👩🏽‍🚀", "🎉", "🐱", "🐶"]
            for name in emoji { try await news.react(to: id, with: name, true, as: bob) }
            await expectProblem(.invalid) { try await news.react(to: id, with: "🔥", true, as: bob) }
            #expect(news.find(id)?.reactions.map(\.name) == emoji)
            try await news.delete(id, by: admin)
            for shown in news.current(for: nil) { try await news.dismiss(shown.announcement.id, as: bob) }
            await test.store.pass(milliseconds: 3 * 86_400_000)
            try await eventually("all have ended") { test.microblog.index.read(\.announcements.isEmpty) }
        }
    }
}
