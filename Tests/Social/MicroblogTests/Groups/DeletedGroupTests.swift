import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import RecordCoding
import Testing
import TupleSpace

@Suite("Admins bring a deleted group back")
struct DeletedGroupTests {
    private let staff = Administrator.operator("a test")

    private func kept(_ choir: TestChoir) async throws -> [AccountName] {
        try await choir.blog.database.readAll(KeptMember.template(in: choir.id), from: BlogSpaces.settings)
            .compactMap { KeptMember($0.tuple.fields)?.name }
    }

    @Test(
        "It returns with its members, owners, settings and pins, but not with a removed member",
        arguments: [false, true])
    func whole(isOpen: Bool) async throws {
        try await TestChoir.use(isOpen: isOpen) { (choir) async throws in
            let (groups, id, admin) = (choir.groups, choir.id, Administrator.user(choir.alice))
            let settings = GroupSettings(title: "Choir", description: "Songs", isOpen: isOpen, onlyOwnersPost: true)
            try await groups.change(id, to: settings, by: choir.owner)
            try await groups.add(["mallory"], to: id, by: choir.owner)
            try await groups.remove("mallory", from: id, by: choir.owner)
            let post = try await choir.post("!choir hello", as: choir.bob)
            try await choir.blog.posts.groupPins.set(true, post, as: choir.bob)
            let readers = choir.readers(post)
            try await groups.delete(id, by: choir.owner)
            #expect(choir.readers(post) == "bob")
            #expect(try await choir.blog.database.topicState(id).readers.isEmpty)
            let listed = try await groups.deleted.all(for: admin)
            #expect(listed.map(\.title) == [isOpen ? "Choir" : nil] && listed.map(\.deleter) == ["bob"])
            await expectProblem(.notAllowed) { try await groups.deleted.bringBack(id, by: choir.owner) }
            try await groups.deleted.bringBack(id, by: admin)
            let group = try await choir.blog.database.topicState(id)
            #expect(group.settings == settings && group.owners == ["bob"] && group.rights.readers == ["bob", "carol"])
            #expect(group[.removed].contains("mallory") && choir.readers(post) == readers)
            #expect(choir.blog.posts.groupPins.posts(in: id) == [post])
            #expect(try await kept(choir).isEmpty)
            #expect(try await groups.deleted.unsettled().isEmpty)
            await expectProblem(.notFound) { try await groups.deleted.bringBack(id, by: admin) }
        }
    }

    @Test("A private topic returns with its readers and posters")
    func topic() async throws {
        try await TestChoir.use { (choir) async throws in
            let (site, board) = (choir.blog.site, GroupID(topic: "Board"))
            for change in [TopicChange.isPrivate(true), .reader("bob", true), .poster("mallory", true)] {
                try await site.change("Board", change, by: "a test")
            }
            let rights = try await site.rights(of: "board")
            try await choir.groups.delete(board, by: staff)
            try await choir.groups.deleted.bringBack(board, by: staff)
            #expect(try await site.rights(of: "board") == rights)
        }
    }

    @Test("A deleted account leaves no trace, and its group passes on")
    func deletedAccount() async throws {
        try await TestChoir.use { (choir) async throws in
            try await choir.groups.delete(choir.id, by: choir.owner)
            #expect(try await kept(choir) == ["bob", "carol"])
            try await choir.blog.accounts.deleteAccount(of: choir.bob, password: TestMicroblog.password)
            #expect(try await kept(choir) == ["carol"])
            try await choir.groups.deleted.bringBack(choir.id, by: staff)
            let group = try await choir.blog.database.topicState(choir.id)
            #expect(group.rights.readers == ["carol"] && group.owners == ["carol"])
        }
    }

    @Test("After 30 days, its title, people and pins are gone")
    func expiry() async throws {
        try await TestChoir.use { (choir) async throws in
            let (deleted, database) = (choir.groups.deleted, choir.blog.database)
            try await choir.blog.posts.groupPins.set(true, choir.post("!choir a", as: choir.bob), as: choir.bob)
            try await choir.groups.delete(choir.id, by: choir.owner)
            await choir.test.store.pass(milliseconds: TimeSpan.days(29).milliseconds)
            #expect(try await deleted.all(for: staff).count == 1)
            #expect(try await deleted.unsettled().isEmpty)
            await choir.test.store.pass(milliseconds: TimeSpan.days(2).milliseconds)
            await expectProblem(.notFound) { try await deleted.bringBack(choir.id, by: staff) }
            for id in try await deleted.unsettled() { try await deleted.settle(id) }
            #expect(try await kept(choir).isEmpty)
            #expect(try await database.readAll(GroupPin.template(), from: BlogSpaces.settings).isEmpty)
        }
    }

    @Test("Nothing is kept if the last member has left")
    func notKept() async throws {
        try await TestMicroblog.use { test in
            let groups = test.microblog.groups
            let id = try await groups.create(GroupSettings(title: "Solo"), owner: "bob", by: staff)
            try await groups.leave(id, as: test.signIn("bob"))
            #expect(try await test.microblog.database.topicState(id).readers.isEmpty)
            await expectProblem(.notFound) { try await groups.deleted.bringBack(id, by: staff) }
        }
    }

    @Test("The servers finish a deletion and a return that have stopped half way")
    func interrupted() async throws {
        try await TestChoir.use { (choir) async throws in
            let (deleted, database) = (choir.groups.deleted, choir.blog.database)
            let group = try await database.topicState(choir.id)
            var record = KeptGroup(group)
            try await database.commit(BlogTransaction([record.written] + GroupSteps(group).set(.deleted, nil, true)))
            for id in try await deleted.unsettled() { try await deleted.settle(id) }
            #expect(try await kept(choir) == ["bob", "carol"])
            record.isReturning = true
            let steps = [KeptGroup.removal(of: choir.id), record.written] + GroupSteps(group).set(.deleted, nil, false)
            // An operator has removed carol meanwhile.
            try await database.commit(BlogTransaction(steps + GroupSteps(group).dismiss("carol", as: .removed)))
            for id in try await deleted.unsettled() { try await deleted.settle(id) }
            #expect(try await database.topicState(choir.id).rights.readers == ["bob"])
            #expect(try await kept(choir).isEmpty)
        }
    }

    @Test("A group whose people need several transactions returns whole")
    func large() async throws {
        try await TestChoir.use { (choir) async throws in
            let database = choir.blog.database
            let steps = GroupSteps(try await database.topicState(choir.id))
            for batch in (0..<400).map({ steps.admit(AccountName("singer\($0)")) }).joined(upTo: Limits.steps) {
                try await database.commit(BlogTransaction(batch))
            }
            let members = try await database.topicState(choir.id).rights.readers
            try await choir.groups.delete(choir.id, by: choir.owner)
            #expect(try await kept(choir) == members)
            try await choir.groups.deleted.bringBack(choir.id, by: staff)
            #expect(try await database.topicState(choir.id).rights.readers == members)
        }
    }

    @Test("Going back keeps a deleted group's people only if the site still kept them", arguments: [false, true])
    func goingBack(isBack: Bool) async throws {
        try await TestChoir.use { (choir) async throws in
            try await choir.groups.delete(choir.id, by: choir.owner)
            let copy = try await TestBackup(of: choir.test.store)
            if isBack {
                try await choir.groups.deleted.bringBack(choir.id, by: staff)
                try await choir.groups.remove("carol", from: choir.id, by: choir.owner)
            }
            try await copy.goBack(from: choir.blog) { (blog) async throws in
                #expect(try await blog.groups.deleted.all(for: staff).count == (isBack ? 0 : 1))
                if !isBack { try await blog.groups.deleted.bringBack(choir.id, by: staff) }
                let readers = try await blog.database.topicState(choir.id).rights.readers
                #expect(readers == (isBack ? ["bob"] : ["bob", "carol"]))
            }
        }
    }
}
