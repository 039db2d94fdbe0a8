@testable import BlogActions
import BlogIndexing
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Deleted accounts")
struct LeavingTests {
    /// All tuples that name somebody, except the record that the name is taken, and the audit log.
    private func tuples(naming name: String, _ test: TestMicroblog) async throws -> [String] {
        var found: [String] = []
        for space in BlogPolicies.all.map(\.space) where ![BlogSpaces.audit, BlogSpaces.accounts].contains(space) {
            for arity in 1...8 {
                let any = Template(Array(repeating: .any, count: arity))
                let page = try await test.raw(BlogSpaces.server).readAll(any, from: space, page: Page(limit: 1_000))
                found += page.tuples.map { "\(space): \($0.tuple)" }.filter { $0.contains("\"\(name)\"") }
            }
        }
        return found
    }

    /// Dora, a moderator, who did everything that one can do here, and with whom others did.
    private func useDora(_ test: TestMicroblog) async throws -> (user: SignedInUser, post: TupleID, answer: TupleID) {
        let (blog, bob) = (test.microblog, try await test.signIn("bob"))
        _ = try await blog.accounts.create(
            name: "dora", password: TestMicroblog.password, role: .moderator, by: "a test")
        let dora = try await test.signIn("dora")
        _ = try await blog.sessions.makeKey(name: "dora", password: TestMicroblog.password, application: "a test")
        var profile = Profile()
        (profile.displayName, profile.note) = ("Dora Holm", "lives in Elm Street 5")
        _ = try await blog.accounts.update(profile, of: dora)
        let theirs = try await blog.posts.post(.init(message: "hello"), as: bob)
        let post = try await blog.posts.post(.init(message: "hello all"), as: dora)
        try await blog.posts.edit(post, "hello to all", PostDetails(), as: dora)
        _ = try await blog.posts.post(.init(message: "and you", inReplyTo: theirs), as: dora)
        let answer = try await blog.posts.post(.init(message: "good day", inReplyTo: post), as: bob)
        for mark in [Mark.favourite, .boost, .bookmark] {
            try await blog.posts.mark(theirs, mark, true, as: dora)
            try await blog.posts.mark(post, mark, true, as: bob)
        }
        for relation in [Relation.follow, .mute] {
            try await blog.relationships.relate("bob", relation, true, as: dora)
            try await blog.relationships.relate("dora", relation, true, as: bob)
        }
        try await blog.relationships.relate("dora", .block, true, as: try await test.signIn("mallory"))
        try await blog.relationships.follow(topic: "tea", true, as: dora)
        for (one, other) in [(bob, dora.name), (dora, bob.name)] {
            try await blog.accounts.endorse(other, true, as: one)
            try await blog.relationships.note("a note", on: other, as: one)
            let list = try await blog.relationships.add(UserList(title: "Friends"), as: one)
            try await blog.relationships.add([other], toList: list.id, as: one)
            _ = try await blog.relationships.add(PeopleCollection(name: "Bakers"), with: [other], as: one)
            var followOptions = FollowOptions()
            followOptions.wantsNotifications = true
            try await blog.relationships.setFollowOptions(followOptions, about: other, as: one)
            _ = try await blog.database.add(
                PersonalRecord(.acceptedNotifications, by: one.name, [.name(other)]), as: one)
            _ = try await blog.database.add(
                PersonalRecord(.refusedNotifications, by: one.name, [.name(other), .int(1)]), as: one)
        }
        try await blog.accounts.pin(post, true, as: dora)
        var filter = PostFilter(title: "No tea", places: [.home])
        filter.words = [.init("tea", isWhole: true)]
        _ = try await blog.timelines.add(filter, as: dora)
        _ = try await blog.accounts.feature(topic: "tea", as: dora)
        var preferences = Preferences()
        preferences.isSensitive = true
        try await blog.accounts.set(preferences, as: dora)
        try await blog.site.change("Board", .isPrivate(true), by: "a test")
        try await blog.site.change("Board", .reader("dora", true), by: "a test")
        _ = try await blog.accounts.invite(as: .user, by: dora)
        let report = try await blog.moderation.report("mallory", [], category: "spam", comment: "no", as: dora)
        try await blog.moderation.assign(report: report, true, by: dora)
        return (dora, post, answer)
    }

    @Test("leave only other people's replies, and their name cannot be registered again")
    func nothing() async throws {
        try await TestMicroblog.use { test in
            let (blog, (dora, post, answer)) = (test.microblog, try await useDora(test))
            let id = dora.account.id
            #expect(try await tuples(naming: "dora", test).count > 20)
            try await blog.accounts.deleteAccount(of: dora, password: TestMicroblog.password)
            let left = try await tuples(naming: "dora", test)
            #expect(left.count == 1 && left[0].contains("\"reply\""), "\(left)")
            #expect(blog.accounts.account(named: "dora") == nil && blog.accounts.account(id) == nil)
            #expect(blog.index.read { $0.person("bob")?.following.isEmpty } == true)
            let status = try await blog.timelines.status(answer, for: nil)
            #expect(status.original.post.readerState[.isParentGone] && status.original.post.parent?.post == post)
            await expectProblem(.conflict) {
                _ = try await blog.accounts.create(name: "Dora", password: TestMicroblog.password, role: .user, by: "")
            }
            await expectProblem(.notFound) {
                _ = try await blog.accounts.change("dora", byOperator: "ops", standing: .active)
            }
        }
    }

    @Test("can also be deleted by an admin or an operator")
    func forOthers() async throws {
        try await TestMicroblog.use { test in
            let (blog, (dora, _, _)) = (test.microblog, try await useDora(test))
            let (alice, password) = (try await test.signIn("alice"), TestMicroblog.password)
            await expectProblem(.notAllowed) {
                try await blog.accounts.deleteAccounts(["bob"], by: dora, password: password)
            }
            await expectProblem(.notAllowed) {
                try await blog.accounts.deleteAccounts(["dora"], by: alice, password: "another password")
            }
            await expectProblem(.notAllowed) {
                try await blog.accounts.deleteAccounts(["alice"], by: alice, password: password)
            }
            _ = try await blog.accounts.setStanding(.suspended, of: "dora", by: alice)
            try await blog.accounts.deleteAccounts(["dora", "carol"], by: alice, password: password)
            #expect(try await tuples(naming: "dora", test).count == 1)
            #expect(blog.accounts.account(named: "carol") == nil)
            #expect(try await blog.auditLog.entries(about: "dora", limit: 1).map(\.what) == ["delete account"])

            // An operator only marks the account, and the servers do the rest.
            await expectProblem(.notAllowed) {
                _ = try await blog.accounts.deleteAccount("alice", byOperator: "a test")
            }
            let bob = try await blog.accounts.deleteAccount("bob", byOperator: "a test")
            #expect(try await blog.accounts.readAccounts().map(\.name) == ["alice", "mallory"])
            try await eventually("the index has heard") { blog.accounts.account(named: "bob") == nil }
            try await blog.accounts.finishDeletion(of: bob)
            #expect(try await blog.timelines.statuses(.everything, StatusPage(), for: nil).statuses.isEmpty)
        }
    }

    @Test("a suspended account's data can be downloaded with a ticket that lasts an hour")
    func dataTickets() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            _ = try await blog.posts.post(.init(message: "hi"), as: try await test.signIn("bob"))
            _ = try await blog.accounts.setStanding(.suspended, of: "bob", by: alice)
            let ticket = try await blog.sessions.makeDataTicket(for: "bob", byOperator: "a test")
            #expect(try await blog.auditLog.entries(limit: 1).map(\.what) == ["export data"])
            let bob = try #require(try await blog.sessions.account(byDataTicket: ticket))
            #expect(try await blog.exports.export(of: bob).posts.map(\.message) == ["hi"])
            // It opens nothing else.
            #expect(try await blog.sessions.user(showing: ticket) == nil)
            for other in ["", "nonsense"] { #expect(try await blog.sessions.account(byDataTicket: other) == nil) }
            await test.store.pass(milliseconds: 3_600_000)
            #expect(try await blog.sessions.account(byDataTicket: ticket) == nil)
            await expectProblem(.notFound) {
                _ = try await blog.sessions.makeDataTicket(for: "nobody", byOperator: "a test")
            }
        }
    }

    @Test(
        "take their delayed and reserved tuples with them, and tuples of unknown kinds")
    func hiddenTuples() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, server) = (test.microblog, try await test.signIn("bob"), test.raw(BlogSpaces.server))
            let posts = Timeline.everyone.template
            _ = try await blog.posts.post(.init(message: "reserved"), as: bob)
            _ = try await test.raw("bob").perform(
                .reserve(space: BlogSpaces.posts, template: posts, timeout: .none, reservationMilliseconds: 600_000),
                key: nil)
            _ = try await test.raw("bob").write(Tuple([.string("mine"), .name("bob")]), to: BlogSpaces.own, key: nil)
            for name in ["bob", "carol"] {
                let fields: [Value] = [.string(name), .string("tea"), .string("later")]
                let step = Transaction.Step.writeHidden(
                    space: BlogSpaces.posts, .init(fields), lease: .forever, until: .after(milliseconds: 600_000))
                _ = try await test.raw(name).run(Transaction([.init(.always, [step])]))
            }
            try await blog.accounts.deleteAccount(of: bob, password: TestMicroblog.password)
            await test.store.pass(milliseconds: 600_000)
            #expect(
                try await blog.database.readAll(posts, from: BlogSpaces.posts).map(\.tuple) == [
                    Tuple(["carol", "tea", "later"].map(Value.string))
                ])
            #expect(try await server.count(Template([.any, .any]), in: BlogSpaces.own, consistency: .local).count == 0)
        }
    }

    @Test("are cleaned up later if the deletion was interrupted, or an earlier release left data")
    func halfway() async throws {
        try await TestMicroblog.use { test in
            let (blog, (dora, _, _)) = (test.microblog, try await useDora(test))
            var account = dora.account
            (account.standing, account.profile.note) = (.deleted, "lives in Elm Street 5")
            _ = try await test.raw(BlogSpaces.server).replace(
                account.id, in: BlogSpaces.accounts, with: Tuple(account.fields))
            try await eventually("the index has heard") { blog.accounts.account(named: "dora") == nil }
            try await blog.accounts.finishDeletion(of: account)
            #expect(try await tuples(naming: "dora", test).count == 1)
            try await eventually("the profile is empty") {
                blog.index.read { $0.accounts.allDeleted.first { $0.name == "dora" }?.profile } == Profile()
            }

            account.profile = Profile()
            let note = PersonalRecord(.note, by: "dora", [.string("bob"), .string("what an earlier program left")])
            _ = try await test.raw(BlogSpaces.server).write(Tuple(note.fields), to: BlogSpaces.own, key: nil)
            try await eventually("the note is heard of") { !blog.relationships.note(of: "dora", on: "bob").isEmpty }
            try await blog.accounts.finishDeletion(of: account)
            #expect(try await tuples(naming: "dora", test).count == 1)
        }
    }

    @Test(
        "names that look like the staff's cannot be chosen at sign-up",
        arguments: [
            ("admin", true), ("Administrator", true), ("moderator", true), ("support", true), ("the_admins", true),
            ("4dm1n", true), ("admin_2", true), ("support_team", true), ("badminton", false), ("modesty", false),
            ("helpful_hanna", false), ("1984", false), ("rooty", false),
        ])
    func staffNames(name: AccountName, isStaff: Bool) async throws {
        #expect(StaffNames.contains(name) == isStaff)
    }

    @Test("a staff invitation or an operator can assign a name that looks like the staff's")
    func staffAccounts() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            func signUp(_ name: AccountName, _ role: Account.Role) async throws {
                let code = try await blog.accounts.invite(as: role, by: alice)
                _ = try await blog.accounts.signUp(name: name, password: TestMicroblog.password, invitation: code)
            }
            await expectProblem(.invalid) { try await signUp("support", .user) }
            try await signUp("support", .moderator)
            _ = try await blog.accounts.create(
                name: "helpdesk", password: TestMicroblog.password, role: .user, by: "an operator")
            #expect(blog.accounts.account(named: "helpdesk") != nil)
        }
    }
}
