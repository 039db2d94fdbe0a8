import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("The readers of a group's posts")
struct GroupAudienceTests {
    @Test("A name takes a member's post to the whole group, and is a word for outsiders")
    func names() async throws {
        try await TestChoir.use { (choir) async throws in
            for text in [
                "!choir hi", "hi, !CHOIR.", "**!choir** #tea", "_\\!choir_", "\u{FF01}choir", "!choir-news @mallory",
            ] {
                for visibility in [Visibility.public, .private] {
                    #expect(
                        choir.readers(try await choir.post(text, visibility, as: choir.carol)) == "bob carol", "\(text)"
                    )
                }
            }
            for text in ["#choir", "`!choir`", "Hi! Choir is fun", "!important", "!choir@b.example"] {
                #expect(choir.readers(try await choir.post(text, as: choir.carol)).hasSuffix("visitor"), "\(text)")
            }
            #expect(choir.readers(try await choir.post("!choir", as: choir.mallory)).hasSuffix("visitor"))
            #expect(choir.readers(try await choir.post("hi", topic: "!choir", as: choir.bob)) == "bob carol")
            #expect(choir.readers(try await choir.post("!everybody", as: choir.bob)) == "alice bob carol mallory")
            await expectProblem(.invalid) { try await choir.post("!choir !everybody", as: choir.bob) }
        }
    }

    @Test("A typing mistake in a name refuses the post")
    func mistakes() async throws {
        try await TestChoir.use { (choir) async throws in
            for title in ["Choir board", "L’atelier", "合唱団"] {
                _ = try await choir.groups.create(GroupSettings(title: title), by: choir.owner)
            }
            let texts = [
                "!chior", "!everyone", "Who?!choir", "!choirs", "!chor", "!board", "at seven!choir", "! choir at seven",
                "!choir-bord",
                "!Choir board meets", "!L'atelier", "練習です！合唱団", "!合唱団の練習",
            ]
            for text in texts { await expectProblem(.invalid, "\(text)") { try await choir.post(text, as: choir.bob) } }
            #expect(choir.readers(try await choir.post("!choir-board meets", as: choir.bob)) == "bob")
            #expect(choir.readers(try await choir.post("!choir's evening", as: choir.bob)) == "bob carol")
        }
    }

    @Test("Replies and copies stay in the group, and a message cannot take it to an outsider")
    func replies() async throws {
        try await TestChoir.use { (choir) async throws in
            let status = try await choir.blog.posts.publish(Draft(message: "hi", topic: choir.id.topic), as: choir.bob)
            #expect(status.original.post.topic.hashtag == nil && status.original.post.group?.title == "Choir")
            #expect(
                choir.readers(try await choir.post("#tea", .private, answers: status.id, as: choir.bob)) == "bob carol")
            #expect(
                choir.readers(try await choir.post(status.original.post.sourceForApps, as: choir.bob)) == "bob carol")
            #expect(choir.readers(try await choir.post("note", .direct, answers: status.id, as: choir.bob)) == "bob")
            await expectProblem(.invalid) {
                try await choir.post("@mallory", .direct, answers: status.id, as: choir.bob)
            }
            let open = try await choir.post("hi", as: choir.bob)
            await expectProblem(.invalid) {
                try await choir.blog.posts.edit(open, "!choir", PostDetails(), as: choir.bob)
            }
        }
    }

    @Test("Outsiders, also admins, cannot tell a private group from one that does not exist")
    func outsiders() async throws {
        try await TestChoir.use { (choir) async throws in
            let alice = choir.alice
            let attempts: [(GroupID) async throws -> Void] = [
                { _ = try choir.groups.group($0, for: alice) }, { _ = try choir.groups.members(of: $0, for: alice) },
                { try await choir.groups.join($0, as: alice) }, { try await choir.groups.leave($0, as: alice) },
                { try await choir.groups.add(["alice"], to: $0, by: .user(alice)) },
                { try await choir.post("hi", topic: $0.topic, as: alice) },
                { try await choir.post("@bob", .direct, topic: $0.topic, as: alice) },
                { try await choir.blog.site.change($0.topic.uppercased(), .isPrivate(false), by: "a test") },
            ]
            for attempt in attempts {
                let real = await #expect(throws: BlogError.self) { try await attempt(choir.id) }
                let missing = await #expect(throws: BlogError.self) { try await attempt(.random()) }
                #expect(real == missing)
            }
            #expect(choir.groups.otherGroups(for: alice).isEmpty)
            #expect(try await choir.blog.site.topicsForSome().isEmpty)
        }
    }

    @Test(
        "A former member keeps only their own posts, and nothing of theirs goes elsewhere",
        arguments: ["leave", "remove", "delete"])
    func formerMembers(way: String) async throws {
        try await TestChoir.use { (choir) async throws in
            let (posts, carol) = (choir.blog.posts, choir.carol)
            let other = try await choir.post("!choir solo", as: choir.bob)
            let own = try await choir.post("!choir mine", as: carol)
            let later = try await posts.schedule(
                Draft(message: "!choir"), at: choir.blog.clock.now + .hours(1), as: carol)
            func isFound() -> Bool { choir.blog.index.read { $0.listings.isFound(by: carol.reader)(other) } }
            #expect(isFound())
            #expect(try await choir.blog.exports.export(of: carol).groups == ["Choir"])
            switch way {
            case "leave": try await choir.groups.leave(choir.id, as: carol)
            case "remove": try await choir.groups.remove("carol", from: choir.id, by: choir.owner)
            default: try await choir.groups.delete(choir.id, by: choir.owner)
            }
            #expect(choir.readers(other) == "bob" && !isFound())
            #expect(choir.readers(own) == (way == "delete" ? "carol" : "bob carol"))
            await expectProblem(.notAllowed) { try await choir.post("!choir", as: carol) }
            await expectProblem(.notAllowed) { try await choir.post("more", answers: own, as: carol) }
            await expectProblem(.notAllowed) { try await posts.edit(own, "new", PostDetails(), as: carol) }
            await expectProblem(.notAllowed) { _ = try await posts.publish(scheduled: later.id, as: carol) }
            let export = try await choir.blog.exports.export(of: carol)
            #expect((export.posts + export.scheduled).map(\.visibility) == [.direct, .direct])
            try await posts.delete(own, as: carol)
        }
    }

    @Test("A former name still counts, and no other group can catch the posts that use it")
    func reusedName() async throws {
        try await TestChoir.use { (choir) async throws in
            try await choir.groups.change(choir.id, to: GroupSettings(title: "Night owls"), by: choir.owner)
            for text in ["!choir", "!night-owls", "!NightOwls"] {
                #expect(choir.readers(try await choir.post(text, as: choir.carol)) == "bob carol")
            }
            await expectProblem(.invalid) { try await choir.post("!Night owls", as: choir.carol) }
            try await choir.groups.delete(choir.id, by: choir.owner)
            let twin = try await choir.groups.create(GroupSettings(title: "Choir"), by: .user(choir.mallory))
            try await choir.groups.add(["carol"], to: twin, by: .user(choir.mallory))
            await expectProblem(.invalid) { try await choir.post("!choir", as: choir.carol) }
            let name = try choir.groups.group(twin, for: choir.carol).name
            #expect(choir.readers(try await choir.post(name, as: choir.carol)) == "carol mallory")
        }
    }

    @Test("An open group can become private, but not open again")
    func closing() async throws {
        try await TestChoir.use(isOpen: true) { (choir) async throws in
            let post = try await choir.post("!choir", as: choir.bob)
            #expect(choir.readers(post) == "alice bob carol mallory")
            await expectProblem(.notAllowed) { try await choir.post("!choir", as: choir.mallory) }
            try await choir.groups.change(choir.id, to: GroupSettings(title: "Choir"), by: choir.owner)
            #expect(choir.readers(post) == "bob carol")
            #expect(choir.blog.index.read { $0.statuses.counts(of: "bob").posts } == 0)
            await #expect(throws: BlogError.staysPrivate) {
                try await choir.groups.change(
                    choir.id, to: GroupSettings(title: "Choir", isOpen: true), by: .operator("a test"))
            }
        }
    }

    @Test("Moderators get a reported post, without the group's title")
    func reports() async throws {
        try await TestChoir.use { (choir) async throws in
            let post = try await choir.post("rude", topic: choir.id.topic, as: choir.bob)
            _ = try await choir.blog.moderation.report("bob", [post], category: "other", comment: "", as: choir.carol)
            let reports = try await choir.blog.moderation.reports(for: choir.alice).reports
            let shown = try await choir.blog.moderation.reportedPosts(in: reports).map(\.status.original.post)
            #expect(shown.map(\.message) == ["rude"] && shown.first?.group?.title == "")
        }
    }
}
