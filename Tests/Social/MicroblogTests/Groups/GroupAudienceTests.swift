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
                "!choir hi", "hi, !CHOIR.", "**!choir** #tea", "_\\!choir_", "\u{FF01}choir", "@choir hi",
                "! choir at seven", "!choir's evening", "see you (!choir)", "„!choir“ ist dran", "🎵 !choir",
            ] {
                for visibility in [Visibility.public, .private] {
                    #expect(
                        choir.readers(try await choir.post(text, visibility, as: choir.carol)) == "bob carol", "\(text)"
                    )
                }
            }
            for text in [
                "#choir", "`!choir`", "Hi! Choir is fun", "Great! Thanks", "`a !important`", "```\n!choir\n```",
                "!choir@b.example", "https://a.example/s!choir", "楽しかった〜！みんな、ありがとう", "@nobody hi",
                "!482 is merged", "see !1-2", "see !٤٨٢", "おめでとう🎉！また明日", "🎉！おめでとう", "Yes.!Really", "Hello @everybody",
            ] {
                #expect(choir.readers(try await choir.post(text, as: choir.carol)).hasSuffix("visitor"), "\(text)")
            }
            #expect(choir.readers(try await choir.post("the !choir", as: choir.mallory)).hasSuffix("visitor"))
            #expect(choir.readers(try await choir.post("hi", topic: "!choir", as: choir.bob)) == "bob carol")
            #expect(choir.readers(try await choir.post("!everybody", as: choir.bob)) == "alice bob carol mallory")
            await expectProblem(.invalid) { try await choir.post("!choir !everybody", as: choir.bob) }
        }
    }

    @Test("Another sign of a group never moves a post, and refuses only one that it may expose")
    func doubts() async throws {
        try await TestChoir.use { (choir) async throws in
            try await choir.blog.relationships.relate("carol", .follow, true, as: choir.mallory)
            let ordinary = [
                "at seven! Choir", "at seven!choir", "Who?! Choir 🎵", "see you ! choir.", "bored @ choir",
                "@ choir again",
                "🎉! Choir is over", "https://a.example/! choir",
            ]
            for text in ordinary + [
                "stuck @choir again", "🙄 @choir again", "at seven.!choir please", "🎵!choir at seven",
            ] {
                let refusal = await #expect(throws: BlogError.self, "\(text)") {
                    try await choir.post(text, as: choir.carol)
                }
                #expect(refusal?.description.contains("begin with !choir. If you meant no group, remove") == true)
                if ordinary.contains(text) {
                    #expect(choir.readers(try await choir.post(text, .private, as: choir.carol)) == "carol mallory")
                    let parent = try await choir.post("Who comes?", as: choir.alice)
                    #expect(
                        choir.readers(try await choir.post(text, answers: parent, as: choir.carol)).hasSuffix("visitor")
                    )
                } else {
                    await expectProblem(.invalid, "\(text)") { try await choir.post(text, .private, as: choir.carol) }
                }
                let chosen = try await choir.post("!everybody " + text, as: choir.carol)
                #expect(choir.readers(chosen) == "alice bob carol mallory")
                #expect(choir.readers(try await choir.post(text, as: choir.mallory)).hasSuffix("visitor"))
            }
        }
    }

    @Test("A name that does not resolve refuses the post, with the same words whether the group exists or not")
    func mistakes() async throws {
        try await TestChoir.use { (choir) async throws in
            for text in ["!chior", "!everyone", "! comitee meets", "hi !choirs", "!choir-news", "so !important it is"] {
                await expectProblem(.notAllowed, "\(text)") { try await choir.post(text, as: choir.bob) }
            }
            let missing = await #expect(throws: BlogError.self) { try await choir.post("!board hi", as: choir.mallory) }
            _ = try await choir.groups.create(GroupSettings(title: "Board"), by: choir.owner)
            let real = await #expect(throws: BlogError.self) { try await choir.post("!board hi", as: choir.mallory) }
            #expect(real == missing)
            await expectProblem(.invalid) {
                try await choir.post("What a night !Everybody was drunk", .private, as: choir.bob)
            }
            for text in [
                "!choir hi", "@choir hi", "@carol-can you come", "@carol and @nobody", "Hi,@carol-can you come",
                "(@carol-can) you", "@_carol-can you", "@ carol hi",
            ] {
                await expectProblem(.invalid, "\(text)") { try await choir.post(text, .direct, as: choir.bob) }
            }
            for text in ["@carol meet me @ bob", "@carol write to a@b.example", "@carol `@a-b`", "@carol @_@"] {
                #expect(choir.readers(try await choir.post(text, .direct, as: choir.bob)) == "bob carol", "\(text)")
            }
        }
    }

    @Test("A person comes before a group, and a stranger's group needs its long name once")
    func decoys() async throws {
        try await TestChoir.use { (choir) async throws in
            let decoy = try await choir.groups.create(GroupSettings(title: "Alice"), by: .user(choir.mallory))
            try await choir.groups.add(["carol"], to: decoy, by: .user(choir.mallory))
            await expectProblem(.invalid) { try await choir.post("!alice hi", as: choir.carol) }
            try await choir.post(try choir.groups.group(decoy, for: choir.carol).name, as: choir.carol)
            #expect(choir.readers(try await choir.post("!alice hi", as: choir.carol)) == "carol mallory")
            try await choir.groups.change(decoy, to: GroupSettings(title: "Chior"), by: .user(choir.mallory))
            try await choir.post("Who?", answers: choir.post("!chior hello", as: choir.mallory), as: choir.carol)
            await expectProblem(.invalid) { try await choir.post("!chior hi", as: choir.carol) }
            #expect(choir.readers(try await choir.post("@alice hi", as: choir.carol)).hasSuffix("visitor"))
        }
    }

    @Test("Another group of the same founder needs its long name if it was renamed, or the founder has left ours")
    func decoysOfOneFounder() async throws {
        for isRenamed in [true, false] {
            try await TestChoir.use { (choir) async throws in
                let settings = GroupSettings(title: isRenamed ? "Hiking" : "Chior")
                let decoy = try await choir.groups.create(settings, by: choir.owner)
                try await choir.groups.add(["mallory", "carol"], to: decoy, by: choir.owner)
                #expect(choir.readers(try await choir.post("!choir hi", as: choir.carol)) == "bob carol")
                #expect(choir.blog.posts.groupNames(of: "carol").meaning(of: settings.title) == .group(decoy))
                if isRenamed {
                    try await choir.groups.setOwner("mallory", true, of: decoy, by: choir.owner)
                    try await choir.groups.change(decoy, to: GroupSettings(title: "Chior"), by: .user(choir.mallory))
                } else {
                    try await choir.groups.leave(choir.id, as: choir.bob)
                }
                await expectProblem(.invalid) { try await choir.post("!chior hi", as: choir.carol) }
            }
        }
    }

    @Test("Readers do not see a name that only emoji, marks of direction or mentions keep from the post's edge")
    func hiddenNames() {
        let label = GroupLabel(id: .random(), title: "Choir", names: ["choir"])
        for (text, shown) in [
            ("at seven! Choir 🎵", "at seven! Choir 🎵"), ("🎵 !choir at seven", "🎵 at seven"),
            ("at seven !choir ❤️", "at seven ❤️"), ("\u{200F}!choir at seven", "\u{200F} at seven"),
            ("@bob !choir at seven", "@bob at seven"), ("@bob the !choir sings", "@bob the choir sings"),
        ] {
            #expect(label.hidingNames(in: text) == shown)
        }
    }

    @Test("A post for members is on everybody's Home, unless only owners post there")
    func allMembers() async throws {
        try await TestChoir.use { (choir) async throws in
            func isAtHome(_ post: TupleID) -> Bool { choir.blog.timelines.isAtHome(post, by: "bob", for: "mallory") }
            var draft = Draft(message: "A lift, anybody? #cars")
            draft.choice = draft.choice.keptOnSite()
            let post = try await choir.blog.posts.post(draft, as: choir.bob)
            #expect(isAtHome(post) && choir.readers(post) == "alice bob carol mallory")
            #expect(choir.blog.timelines.hasHashtag("cars", post))
            try await choir.groups.change(
                .everybody, to: GroupSettings(title: "", onlyOwnersPost: true), by: .user(choir.alice))
            #expect(!isAtHome(try await choir.blog.posts.post(draft, as: choir.bob)))
            #expect(choir.readers(try await choir.post("Me", answers: post, as: choir.carol)) == "bob carol")
            try await choir.blog.site.change("cars", .isPrivate(true), by: "a test")
            #expect(choir.readers(post) == "bob" && !isAtHome(post))
        }
    }

    @Test("Replies and copies stay in the group, and a message cannot take it to an outsider")
    func replies() async throws {
        try await TestChoir.use { (choir) async throws in
            let status = try await choir.blog.posts.publish(Draft(message: "hi", topic: choir.id.topic), as: choir.bob)
            #expect(status.original.post.topic.hashtag == nil && status.original.post.group?.title == "Choir")
            #expect(
                choir.readers(try await choir.post("#tea", .private, answers: status.id, as: choir.bob)) == "bob carol")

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
            await expectProblem(.notAllowed) { try await choir.post("!Night owls", as: choir.carol) }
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
