@testable import BlogActions
import BlogIndexing
@testable import BlogOperations
@testable import BlogSignIn
@testable import BlogStore
import ByteCoding
import Localization
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
@testable import TupleSpace
import Waiting

@Suite("A restore and access")
struct RestoredAccessTests {
    private static let names: [AccountName] = ["alice", "bob", "carol", "mallory"]

    /// The secrets that were given out, and the posts that exist.
    private struct History {
        var posts: [TupleID] = []
        var invitations: [String] = []
        var links: [String] = []
        var tokens: [String] = []
        var passwords = [TestMicroblog.password]
        var newcomers: [AccountName] = []
        var groups = [GroupID.everybody, GroupID(topic: "board")]
        /// A group that is deleted after the backup comes back on purpose.
        var deletesGroups = true
    }

    /// Makes one change to a group. Some are refused.
    private func actInGroup(_ blog: Microblog, _ history: inout History, _ random: inout SplitMix) async throws {
        let (name, isSet) = (Self.names[.random(in: 0..<4, using: &random)], Bool.random(using: &random))
        let id = history.groups[.random(in: history.groups.indices, using: &random)]
        guard let account = try await blog.database.currentAccount(name), account.standing == .active else { return }
        let user = try await blog.sessions.open(account, .browser, application: "a test").user
        let (groups, manager) = (blog.groups, Administrator.operator("a test"))
        switch history.groups.count < 4 ? 0 : Int.random(in: 0..<24, using: &random) {
        case 0:
            let settings = GroupSettings(title: "Group \(history.groups.count)", isOpen: isSet)
            history.groups.append(try await groups.create(settings, owner: name, by: manager))
        case 1..<6: try await groups.add([name], to: id, by: manager)
        case 6, 7: try await groups.remove(name, from: id, by: manager)
        case 8, 9: try await groups.join(id, as: user)
        case 10, 11:
            // A private group is deleted when its last member leaves.
            guard history.deletesGroups || blog.index.read({ $0.groups[id]?.members.names.count }) != 1 else { return }
            try await groups.leave(id, as: user)
        case 12, 13: try await groups.setOwner(name, isSet, of: id, by: manager)
        case 14, 15:
            var settings = try await groups.group(named: id.text).settings
            if isSet { settings.isOpen = false } else { settings.onlyOwnersPost.toggle() }
            try await groups.change(id, to: settings, by: manager)
        case 16: if isSet, history.deletesGroups { try await groups.delete(id, by: manager) }
        case 17: try await groups.setMembersMayCreate(isSet, by: manager)
        default:
            history.posts.append(
                try await blog.posts.post(Draft(message: "post \(history.posts.count)", topic: id.topic), as: user))
        }
    }

    private func abilitiesInGroups(of name: AccountName, _ blog: Microblog) async throws -> [String] {
        let account = try #require(try await blog.database.currentAccount(name))
        let user = try await blog.sessions.open(account, .browser, application: "a test").user
        var can = try await blog.groups.mayCreate(user) ? ["\(name) creates groups"] : []
        for group in blog.groups.groups(of: user) + blog.groups.otherGroups(for: user) {
            let rights = [
                "knows": true, "is in": group.isMember, "can be in": group.isMember || group.mayJoin,
                "posts in": group.mayPost, "manages": group.mayManage,
            ]
            can += rights.filter(\.value).map { "\(name) \($0.key) \(group.title)" }
        }
        return can
    }

    /// Makes one change. Some are refused.
    private func act(_ blog: Microblog, _ history: inout History, _ random: inout SplitMix) async throws {
        let name = Self.names[.random(in: 1..<4, using: &random)]
        let other = Self.names[.random(in: 0..<4, using: &random)]
        let (isSet, choice) = (Bool.random(using: &random), Int.random(in: 0..<28, using: &random))
        let admin = try await blog.sessions.signIn(name: "alice", password: TestMicroblog.password, application: "a")
        switch choice {
        case 0: return try await blog.site.change("board", .isPrivate(isSet), by: "a test")
        case 1: return try await blog.site.change("board", .restricted(isSet), by: "a test")
        case 2, 3: return try await blog.site.change("board", .reader(name, isSet), by: "a test")
        case 4: return try await blog.site.change("board", .poster(name, isSet), by: "a test")
        case 5: return history.invitations.append(try await blog.accounts.invite(as: .admin, by: admin.user))
        case 6:
            let newcomer = AccountName("new\(history.newcomers.count)")
            let code = history.invitations.randomElement(using: &random)
            _ = try await blog.accounts.signUp(name: newcomer, password: TestMicroblog.password, invitation: code)
            return history.newcomers.append(newcomer)
        case 7: return history.links.append(try await blog.sessions.makePasswordLink(for: name, by: admin.user))
        case 8:
            history.passwords.append("the password number \(history.passwords.count) of many")
            _ = try await blog.sessions.choosePassword(history.passwords.last ?? "", by: history.links.last ?? "")
            return
        case 9:
            _ = try await blog.accounts.change(name, byOperator: "a test", role: isSet ? .moderator : .user)
            return
        case 10:
            let isSuspended = isSet && .random(using: &random)
            _ = try await blog.accounts.change(name, byOperator: "a test", standing: isSuspended ? .suspended : .active)
            return
        case 11:
            if isSet, name == "mallory" { _ = try await blog.accounts.deleteAccount(name, byOperator: "a test") }
            return
        case 12:
            _ = try await blog.database.admin.setPolicy(
                Policy(read: isSet ? .signedIn : Rule([[.user("bob")]])), of: "jobs")
            return
        case 13: return try await blog.access.set(isSet ? .members : .open, by: .user(admin.user))
        case 24:
            let named: [Condition.Part] = [.value(.string("may")), .caller]
            let banned: [Condition.Part] = [.value(.string("banned")), .caller]
            let rule = Rule([[.exists(space: "rights", named)], [.absent(space: "rights", banned)]])
            _ = try await blog.database.admin.setPolicy(isSet ? Policy() : nil, of: "notes")
            _ = try await blog.database.admin.setPolicy(Policy(read: rule), of: "files")
            return
        case 25, 26:
            let right: [Value] = [.string(choice == 25 ? "may" : "banned"), .name(name)]
            let store = blog.database.server
            _ = try await store.takeAll(Template(exactly: right), from: "rights", page: Page(limit: 9))
            if isSet { _ = try await store.write(Tuple(right), to: "rights", key: nil) }
            return
        case 27:
            guard let post = history.posts.randomElement(using: &random) else { return }
            try await blog.posts.delete(post, as: admin.user)
            return
        default: break
        }
        guard let account = try await blog.database.currentAccount(name), account.standing == .active else { return }
        let session = try await blog.sessions.open(account, .browser, application: "a test")
        let user = session.user
        history.tokens.append(session.secret)
        switch choice {
        case 14..<17:
            var draft = Draft(message: "post \(history.posts.count)", topic: isSet ? "board" : nil)
            draft.visibility = isSet ? .public : .private
            history.posts.append(try await blog.posts.post(draft, as: user))
        case 17..<20: try await blog.relationships.relate(other, .follow, true, as: user)
        case 20: try await blog.relationships.removeFollower(other, as: user)
        case 21:
            var preferences = blog.accounts.preferences(of: name)
            preferences.approvesFollowers = isSet
            preferences.hidesFollows = .random(using: &random)
            try await blog.accounts.set(preferences, as: user)
        case 22: try await blog.relationships.relate(other, .block, isSet, as: user)
        default: try await blog.database.commit(BlogTransaction().ending(.signOutEverywhere, of: name, by: name))
        }
    }

    /// Everything that somebody can read or do, as sentences.
    private func abilities(_ blog: Microblog, _ history: History) async throws -> Set<String> {
        try await blog.database.catchUp(.linearizable)
        var can: Set<String> = []
        func check(_ ability: String, _ body: () async throws -> Bool) async {
            if (try? await body()) == true { can.insert(ability) }
        }
        let active = (Self.names + history.newcomers).filter { blog.accounts.account(named: $0)?.standing == .active }
        for reader in [nil] + active.map(Optional.some) {
            for post in history.posts {
                await check("\(reader ?? "a visitor") reads \(post)") {
                    try await !blog.timelines.statuses([post], for: reader.map(Reader.member)).isEmpty
                }
            }
            for space in ["jobs", "notes", "files"] {
                await check("\(reader ?? "a visitor") reads the space \(space)") {
                    let store = blog.database.store.acting(as: reader.map { .user($0.text) } ?? .anonymous)
                    return try await store.count(Template([.any]), in: space).count >= 0
                }
            }
        }
        for name in active {
            can.formUnion(try await abilitiesInGroups(of: name, blog))
            blog.index.read { state in
                if state.author(name).role > .user { can.insert("\(name) is \(state.author(name).role)") }
                if !state.preferences(of: name).hidesFollows { can.insert("the follows of \(name) are visible") }
                if !state.requests.approves(name) { can.insert("anybody can follow \(name)") }
                if state.topicRights["board"].map({ !$0.isRestricted || $0.posters.contains(name) }) ?? true {
                    can.insert("\(name) posts in board")
                }
                for other in active where state.followers.contains(name, of: other) {
                    can.insert("\(name) follows \(other)")
                }
            }
            for password in history.passwords {
                await check("\(name) signs in with \(password)") {
                    try await blog.sessions.checkPassword(password, of: name).account.name == name
                }
            }
        }
        for name in history.newcomers where blog.accounts.account(named: name) == nil { can.insert("\(name) is free") }
        for code in history.invitations {
            await check("invitation \(code) works") { try await blog.accounts.entrance(by: code).role == .admin }
        }
        for code in history.links {
            await check("link \(code) works") { try await blog.sessions.account(choosingPasswordBy: code).name != "" }
        }
        for token in history.tokens {
            await check("token \(token) works") { try await blog.sessions.user(showing: token) != nil }
        }
        return can
    }

    private func latestState(of blog: Microblog) async throws -> [UInt8] {
        try await blog.restoring.latestState().encoded(try await blog.database.clusterSecret())
    }

    /// Within seconds, with or without a restore, a deleted account leaves its groups, and those without owners pass on.
    private func finishBackgroundWork(_ blog: Microblog) async throws {
        try await blog.database.catchUp(.linearizable)
        for account in blog.accounts.deletedAccounts(except: []) {
            try await blog.accounts.finishDeletion(of: account, blog.database.permit())
        }
        try await GroupSuccession(database: blog.database).settle()
    }

    @Test("Going back keeps the members' seniority, so a deleted owner has the same heir", arguments: [false, true])
    func sameHeir(hasRejoined: Bool) async throws {
        try await TestChoir.use(isOpen: true) { (choir) async throws in
            let (groups, id) = (choir.groups, choir.id)
            if hasRejoined { try await groups.join(id, as: choir.mallory) }
            let copy = try await TestBackup(of: choir.test.store)
            try await groups.leave(id, as: choir.carol)
            try await groups.join(id, as: choir.mallory)
            // The heir has the most records to restore.
            _ = try await groups.create(GroupSettings(title: "Tea"), by: .user(choir.mallory))
            for user in [choir.alice, choir.carol] { try await groups.join(id, as: user) }
            try await copy.goBack(from: choir.blog) { (blog) async throws in
                #expect(try await blog.database.topicState(id).rights.readers == ["bob", "mallory", "alice", "carol"])
                _ = try await blog.accounts.deleteAccount("bob", byOperator: "a test")
                try await finishBackgroundWork(blog)
                #expect(try await blog.database.topicState(id).owners == ["mallory"])
            }
        }
    }

    @Test("Nobody can read or do more than before, whatever changed after the backup", arguments: UInt64(1)...6)
    func neverWidens(seed: UInt64) async throws {
        try await TestMicroblog.use { test in
            var (random, history) = (SplitMix(seed: seed), History())
            func change(times: Int) async throws {
                for step in 0..<2 * times {
                    let action = step.isMultiple(of: 2) ? act : actInGroup
                    do { try await action(test.microblog, &history, &random) } catch is BlogError {
                    } catch let failure as Failure where failure.code == .notAllowed {}
                }
            }
            try await change(times: 70)
            let copy = try await TestBackup(of: test.store)
            history.deletesGroups = false
            try await change(times: 50)
            try await finishBackgroundWork(test.microblog)
            let before = try await abilities(test.microblog, history)
            let later =
                try await seed.isMultiple(of: 2)
                ? latestState(of: test.microblog) : test.microblog.restoring.endState(forRestoreTo: .epoch)
            try await copy.restore(later: later) { blog in
                try await finishBackgroundWork(blog)
                let after = try await abilities(blog, history)
                #expect(after.subtracting(before).sorted() == [])
                #expect(after.contains("alice signs in with \(TestMicroblog.password)"))
                #expect(try await blog.restoring.stage() == nil)
            }
        }
    }

    @Test("Somebody who joined later keeps their name and password, and admins and members learn what was undone")
    func reports() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let post = try await blog.posts.post(Draft(message: "call 555"), as: bob)
            let copy = try await TestBackup(of: test.store)
            _ = try await blog.accounts.create(name: "Lou", password: "dry stone walls 88", role: .user, by: "a test")
            try await blog.posts.edit(post, "call me", PostDetails(), as: bob)
            try await blog.site.change("board", .isPrivate(true), by: "a test")
            try await copy.restore(later: try await latestState(of: blog)) { blog in
                let lou = try await blog.sessions.signIn(name: "lou", password: "dry stone walls 88", application: "a")
                #expect(lou.user.name == "Lou")
                let kinds = Set(try await blog.restoring.undoneActions().map(\.kind))
                #expect(kinds == [.lostAccount, .editedPosts, .topicRights])
                let shown = try await blog.notifications.notifications(of: bob, StatusPage(limit: 5))
                let texts = shown.compactMap { blog.notifications.accountNotice($0.notification)?.phrase.description }
                #expect(texts.count == 1 && texts.allSatisfy { $0.hasPrefix("This site was restored") })
            }
        }
    }

    @Test("Nobody reads a deleted post again until an admin brings it back, with its likes", arguments: [true, false])
    func deletedPosts(bringsBack: Bool) async throws {
        try await TestMicroblog.use { test in
            let (blog, alice, bob) = (test.microblog, try await test.signIn("alice"), try await test.signIn("bob"))
            let post = try await blog.posts.post(Draft(message: "call 555"), as: bob)
            let twin = try await blog.posts.post(Draft(message: "call 555"), as: bob)
            try await blog.posts.mark(twin, .favourite, true, as: alice)
            let copy = try await TestBackup(of: test.store)
            try await blog.posts.delete(twin, as: bob)
            try await copy.restore(later: try await latestState(of: blog)) { blog in
                let tuples = try await blog.database.readAll(Timeline.everyone.template, from: BlogSpaces.posts)
                let hidden = try await blog.timelines.statuses([twin], for: nil)
                #expect(tuples.map(\.id) == [post] && hidden.isEmpty)
                if bringsBack {
                    try await blog.restoring.dismissActions(by: alice)
                } else {
                    try await blog.restoring.doAllAgain(by: alice)
                }
                let likes = try await blog.timelines.statuses([twin], for: nil).map(\.original.post.favourites)
                let isKept = try await blog.posts.hasWithheld()
                #expect(likes == (bringsBack ? [1] : []) && !isKept)
            }
        }
    }

    @Test("The only admin of the backup, who has handed the site over since, is no admin again")
    func formerAdmin() async throws {
        try await TestMicroblog.use { test in
            let copy = try await TestBackup(of: test.store)
            _ = try await test.microblog.accounts.change("bob", byOperator: "a test", role: .admin)
            _ = try await test.microblog.accounts.change("alice", byOperator: "a test", role: .user)
            try await copy.restore(later: try await latestState(of: test.microblog)) { blog in
                #expect(blog.accounts.admins.map(\.name) == ["bob"])
            }
        }
    }

    @Test("A removed policy, a program's withdrawn grant and its new ban are carried over")
    func programRights() async throws {
        try await TestMicroblog.use { test in
            let (admin, any) = (test.microblog.database.admin, Template([.any]))
            let rule = Rule([[.exists(space: "may", [.caller])], [.absent(space: "banned", [.caller])]])
            _ = try await admin.setPolicy(Policy(read: rule), of: "files")
            _ = try await admin.setPolicy(Policy(), of: "notes")
            for name in ["bob", "carol", "mallory"] {
                _ = try await test.raw("alice").write(Tuple([.string(name)]), to: "may", key: nil)
            }
            let copy = try await TestBackup(of: test.store)
            _ = try await admin.setPolicy(nil, of: "notes")
            _ = try await test.raw("alice").takeAll(
                Template(exactly: [.string("bob")]), from: "may", page: Page(limit: 1))
            _ = try await test.raw("alice").write(Tuple([.string("mallory")]), to: "banned", key: nil)
            try await copy.restore(later: try await latestState(of: test.microblog)) { blog in
                for (name, mayRead) in [("bob", false), ("carol", true), ("mallory", false)] {
                    let count = try? await blog.database.store.acting(as: .user(name)).count(any, in: "files")
                    #expect((count != nil) == mayRead, "\(name)")
                }
                await #expect(throws: Failure.self) { try await blog.database.store.count(any, in: "notes") }
            }
        }
    }

    @Test("The site stays closed if its latest state is from over an hour ago")
    func staleState() async throws {
        try await TestMicroblog.use { test in
            var state = try await test.microblog.restoring.latestState()
            state.time = state.time - TimeSpan.minutes(61)
            _ = try await test.signIn("bob")
            let later = state.encoded(try await test.microblog.database.clusterSecret())
            try await TestBackup(of: test.store).restore(later: later) { blog in
                let stage = try await blog.restoring.stage()
                #expect(stage == .awaitsAdmin)
            }
        }
    }

    @Test("Without the latest state, the site stays closed until an admin opens it")
    func awaitsAdmin() async throws {
        try await TestMicroblog.use { test in
            let (alice, bob) = (try await test.signIn("alice"), try await test.signIn("bob"))
            let server = CountedBackups(isNamed: false)
            try await TestBackup(of: test.store).restore(later: [], server: server) { blog in
                try await eventually("the server is told") { server.refusesClients.withLock { $0 != nil } }
                #expect(server.refusesClients.withLock { $0 == true })
                await #expect(throws: BlogError.needs(.admin)) { try await blog.restoring.reopen(by: .user(bob)) }
                let closed = try await blog.restoring.stage()
                let wasClosed = try await blog.restoring.reopen(by: .user(alice))
                let open = try await blog.restoring.stage()
                #expect(closed == .awaitsAdmin && wasClosed && open == nil)
                try await eventually("native clients are served") { server.refusesClients.withLock { $0 == false } }
            }
        }
    }
}
