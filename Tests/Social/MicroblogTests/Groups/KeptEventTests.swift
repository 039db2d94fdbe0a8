import BlogEvents
import BlogStore
import Testing
import TupleSpace

@testable import BlogIndexing
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures

@Suite("A coming event belongs to its group")
struct KeptEventTests {
    /// All that carol's programs, her notices and her download of her data show.
    private func everythingOfCarol(_ club: TestRehearsal) async throws -> String {
        let own = club.test.raw("carol")
        var text = "\(try await club.blog.exports.export(of: club.carol))"
        for shape in Records.all {
            let template = Template(shape.templateFields)
            text += "\(try await unlessForbidden { try await own.readAllPages(template, from: shape.space) } ?? [])"
        }
        return text
    }

    @Test("A removed author never learns where an owner has moved it, even after its end or its removal")
    func secretPlace() async throws {
        try await TestRehearsal.use { club in
            let blog = club.blog
            #expect(try await everythingOfCarol(club).contains("Hall"))
            try await blog.groups.remove("carol", from: club.group, by: .user(club.bob))
            #expect(!club.reads(club.id, "carol"))
            for place in ["12 Elmgrove", "14 Elmgrove"] { try await club.change(as: club.bob) { $0.place = place } }
            #expect(try await club.heard(by: "mallory").joined().contains("14 Elmgrove"))
            #expect(try await !everythingOfCarol(club).contains("Elmgrove"))
            club.go(to: club.start + .days(1))
            #expect(!club.reads(club.id, "carol"))
            try await blog.posts.remove(club.id, canUndo: true, as: club.bob)
            #expect(try await !everythingOfCarol(club).contains("Elmgrove"))
        }
    }

    @Test("A former member cannot change or delete it until it is over", arguments: [false, true])
    func rights(isOpen: Bool) async throws {
        try await TestRehearsal.use(isOpen: isOpen) { club in
            let (blog, carol, refusal) = (club.blog, club.carol, isOpen ? BlogError.Kind.notAllowed : .notFound)
            try await club.change(as: carol) { $0.place = "Church" }
            try await blog.groups.leave(club.group, as: carol)
            await expectProblem(refusal) { try await blog.events.setCancelled(true, club.id, as: carol) }
            for id in [club.id] + club.news() {
                await expectProblem(refusal) { try await blog.posts.edit(id, "Rude", PostDetails(), as: carol) }
                await expectProblem(refusal) { try await blog.posts.remove(id, as: carol) }
                await expectProblem(refusal) { try await blog.posts.delete(id, as: carol) }
            }
            club.go(to: club.start + .days(1))
            try await blog.posts.remove(club.id, as: carol)
            #expect(!club.reads(club.id, "bob") && club.news().isEmpty)
        }
    }

    @Test("A former member cannot hide it by a block")
    func blockByAuthor() async throws {
        try await TestRehearsal.use { club in
            try await club.answer(.coming, as: club.mallory)
            try await club.blog.relationships.relate("mallory", .block, true, as: club.carol)
            #expect(!club.reads(club.id, "mallory"))
            try await club.blog.groups.remove("carol", from: club.group, by: .user(club.bob))
            try await club.change(as: club.bob) { $0.place = "Church" }
            club.go(to: club.start - .days(1))
            #expect(club.reads(club.id, "mallory"))
            #expect(club.told(of: .eventChange) == ["mallory"] && club.told(of: .eventReminder).contains("mallory"))
        }
    }

    @Test("Moderators still remove the reported event of a former member")
    func moderation() async throws {
        try await TestRehearsal.use { club in
            try await club.blog.groups.leave(club.group, as: club.carol)
            _ = try await club.blog.moderation.report("carol", [club.id], category: "spam", comment: "", as: club.bob)
            let result = try await club.blog.moderation.deletePosts(of: "carol", by: club.test.signIn("alice"))
            #expect(result.count == 1 && !club.reads(club.id, "bob"))
        }
    }

    @Test("An owner who blocks the author finds, cancels and removes it, but not on Home")
    func block() async throws {
        try await TestRehearsal.use { club in
            let (blog, bob, page) = (club.blog, club.bob, StatusPage(limit: 9))
            for user in [bob, club.mallory] { try await blog.relationships.relate("carol", .block, true, as: user) }
            #expect(!club.reads(club.id, "mallory"))
            #expect(try await blog.events.next(inTopic: club.group.topic, for: bob.reader).map(\.id) == [club.id])
            #expect(
                try await blog.timelines.statuses(.group(club.group), page, for: bob.reader).statuses.map(\.id) == [
                    club.id
                ])
            #expect(
                blog.index.read { $0.homeTimeline.page(of: "bob", withRepeats: true, withChat: true, page).ids }.isEmpty
            )
            try await blog.events.setCancelled(true, club.id, as: bob)
            try await blog.posts.remove(club.id, as: bob)
            #expect(!club.reads(club.id, "carol"))
        }
    }
}
