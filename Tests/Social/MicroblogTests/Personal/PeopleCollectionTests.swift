import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Collections of people")
struct PeopleCollectionTests {
    private func names(_ id: TupleID, for reader: AccountName?, _ blog: Microblog) throws -> [AccountName] {
        try blog.relationships.collection(id, for: reader.map(Reader.member)).people.map(\.account.name)
    }

    @Test("show nobody whom the owner blocks, who blocks the owner, or who does not want to be found any more")
    func hidden() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let id = try await blog.relationships.add(
                PeopleCollection(name: "Bakers"), with: ["mallory", "carol", "carol"], as: bob)
            #expect(try names(id, for: nil, blog) == ["mallory", "carol"])
            for (name, user) in [("carol", bob), ("bob", carol)] as [(AccountName, SignedInUser)] {
                try await blog.relationships.relate(name, .block, true, as: user)
                #expect(try names(id, for: "mallory", blog) == ["mallory"])
                // They do not see each other's collections, either.
                await expectProblem(.notFound) { _ = try names(id, for: "carol", blog) }
                #expect(blog.relationships.collections(of: "bob", for: "carol").isEmpty)
                try await blog.relationships.relate(name, .block, false, as: user)
                #expect(try names(id, for: nil, blog) == ["mallory"])
                _ = try await blog.relationships.add("carol", toCollection: id, as: bob)
            }
            var preferences = Preferences()
            preferences.isDiscoverable = false
            try await blog.accounts.set(preferences, as: carol)
            #expect(try names(id, for: nil, blog) == ["mallory"])
        }
    }

    @Test("cannot get back somebody who left, not even by a program, and tell only the others of a new name")
    func leaving() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            let id = try await blog.relationships.add(PeopleCollection(name: "Bakers"), with: ["mallory"], as: bob)
            // A removal by the owner is no refusal.
            for user in [bob, carol] {
                let entry = try await blog.relationships.add("carol", toCollection: id, as: bob)
                try await blog.relationships.remove(entry, fromCollection: id, as: user)
            }
            for (name, reason) in [("carol", .hasLeft), ("bea@b.example", .remote)]
                as [(AccountName, CollectionObstacle)]
            {
                await #expect(throws: reason.error(about: name)) {
                    try await blog.relationships.add(name, toCollection: id, as: bob)
                }
            }
            let entry = PersonalRecord(.collected, by: "bob", [.id(id), .name("carol")])
            _ = try await test.raw("bob").write(Tuple(entry.fields), to: entry.kind.space, key: nil)
            for name in ["Cooks", "Crooks"] {
                try await blog.relationships.changeCollection(id, as: bob) { $0.name = name }
            }
            #expect(try names(id, for: nil, blog) == ["mallory"])
            func kinds(of user: SignedInUser) async throws -> [NotificationKind] {
                try await blog.notifications.notifications(of: user, StatusPage(limit: 5)).map(\.notification.kind)
            }
            let told = [try await kinds(of: carol), try await kinds(of: test.signIn("mallory"))]
            #expect(told == [[], [.collectionUpdate, .addedToCollection]])
        }
    }

    @Test("are created with all their people or not at all, limit only visible entries, and ignore duplicates")
    func limits() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let people = (0..<BlogLimits.collectedPeople).map { AccountName("baker\($0)") }
            for name in people {
                _ = try await blog.accounts.create(
                    name: name, password: TestMicroblog.password, role: .user, by: "a test")
            }
            let collection = PeopleCollection(name: "Bakers")
            await expectProblem(.tooMany) {
                _ = try await blog.relationships.add(collection, with: people + ["carol"], as: bob)
            }
            #expect(blog.relationships.collections(of: "bob", for: "bob").isEmpty)
            let id = try await blog.relationships.add(collection, with: people, as: bob)
            #expect(try names(id, for: nil, blog) == people)
            await expectProblem(.tooMany) {
                _ = try await blog.relationships.add("carol", toCollection: id, as: bob)
            }
            try await blog.relationships.relate(people[3], .block, true, as: bob)
            let entry = try await blog.relationships.add("carol", toCollection: id, as: bob)
            #expect(try names(id, for: nil, blog) == people.filter { $0 != people[3] } + ["carol"])

            // A program has written the tuple again.
            let same = PersonalRecord(.collected, by: "bob", [.id(id), .name("carol")])
            let double = try await test.raw("bob").write(Tuple(same.fields), to: same.kind.space, key: nil).id
            try await eventually("the tuple is known") { blog.index.read { $0.facts[double] != nil } }
            try await blog.relationships.remove(entry, fromCollection: id, as: try await test.signIn("carol"))
            #expect(try !names(id, for: nil, blog).contains("carol"))
        }
    }
}
