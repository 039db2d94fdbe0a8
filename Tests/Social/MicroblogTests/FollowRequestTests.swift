@testable import BlogIndexing
import ByteCoding
import Federation
import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("Follows that wait for approval")
struct FollowRequestTests {
    private func approve(_ isSet: Bool, _ blog: Microblog, as user: SignedInUser) async throws {
        var preferences = blog.accounts.preferences(of: user.name)
        preferences.approvesFollowers = isSet
        try await blog.accounts.set(preferences, as: user)
    }

    private func post(_ message: String, _ visibility: Visibility, _ blog: Microblog, as user: SignedInUser)
        async throws
        -> TupleID
    {
        var draft = Draft(message: message)
        draft.visibility = visibility
        return try await blog.posts.post(draft, as: user)
    }

    @Test("a user who asks to follow sees nothing until approved, and earlier followers stay")
    func answers() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            let (carol, mallory) = (try await test.signIn("carol"), try await test.signIn("mallory"))
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await approve(true, blog, as: bob)
            #expect(blog.accounts.preferences(of: "bob").approvesFollowers)
            let secret = try await post("for friends", .private, blog, as: bob)
            func canRead(_ name: AccountName) async throws -> Bool {
                try await blog.timelines.statuses([secret], for: .member(name)).count == 1
            }
            func isAtHome(_ name: AccountName) async throws -> Bool {
                try await blog.timelines.statuses(.home, StatusPage(), for: .member(name)).statuses.map(\.id).contains(
                    secret)
            }
            try await blog.relationships.relate("bob", .follow, true, as: mallory)
            // A program cannot get around it.
            let follow = Fact.follow(by: "mallory", "bob")
            _ = try await test.raw("mallory").write(Tuple(follow.fields), to: follow.space, key: nil)
            #expect(try await canRead("carol"))
            #expect(try await !canRead("mallory"))
            #expect(try await !isAtHome("mallory"))
            #expect(
                blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1
                    && blog.accounts.counts(of: "mallory", isForOutsider: false).following == 0)
            #expect(blog.relationships.relationship(of: "mallory", to: "bob").hasAsked)
            #expect(blog.relationships.relationship(of: "bob", to: "mallory").isAsked)
            #expect(blog.relationships.requests(to: "bob", StatusPage()).accounts.map(\.name) == ["mallory"])
            #expect(blog.relationships.requestCount(to: "bob") == 1)
            #expect(!blog.timelines.suggestions(for: "mallory", limit: 9).contains { $0.account.name == "bob" })
            #expect(try await blog.exports.export(of: mallory).following == ["bob"])
            func notices() async throws -> [NotificationKind] {
                try await blog.notifications.notifications(of: bob, StatusPage()).map(\.notification.kind)
            }
            #expect(try await notices() == [.followRequest, .follow])

            try await blog.relationships.answer(requestBy: "mallory", isAccepted: true, as: bob)
            #expect(try await canRead("mallory"))
            #expect(try await isAtHome("mallory"))
            #expect(try await notices() == [.follow, .follow])
            #expect(!blog.relationships.relationship(of: "mallory", to: "bob").hasAsked)
            await expectProblem(.notFound) {
                try await blog.relationships.answer(requestBy: "mallory", isAccepted: true, as: bob)
            }
            // A follower who leaves and comes back needs a new approval.
            _ = try await test.raw("mallory").takeAll(follow.template, from: follow.space, page: Page(limit: 9))
            try await blog.relationships.relate("bob", .follow, true, as: mallory)
            #expect(try await !canRead("mallory") && blog.relationships.requestCount(to: "bob") == 1)
            try await blog.relationships.answer(requestBy: "mallory", isAccepted: false, as: bob)
            #expect(!blog.relationships.relationship(of: "mallory", to: "bob").hasAsked)
        }
    }

    @Test("a block cancels the request, and does not give the requester a former follower's access")
    func blocks() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await approve(true, blog, as: bob)
            let secret = try await post("for friends", .private, blog, as: bob)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await blog.relationships.relate("carol", .block, true, as: bob)
            #expect(blog.relationships.requestCount(to: "bob") == 0)
            #expect(throws: BlogError.self) { try blog.moderation.author(ofReported: secret, by: carol) }
            try await blog.relationships.relate("carol", .block, false, as: bob)
            #expect(!blog.relationships.relationship(of: "carol", to: "bob").hasAsked)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            #expect(blog.relationships.relationship(of: "carol", to: "bob").hasAsked)
        }
    }

    @Test("pending requests are accepted when approval is turned off, and stay accepted when it is turned on again")
    func opening() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, carol) = (test.microblog, try await test.signIn("bob"), try await test.signIn("carol"))
            try await approve(true, blog, as: bob)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            // Another preference does not begin the time anew.
            var preferences = blog.accounts.preferences(of: "bob")
            preferences.isSensitive = true
            try await blog.accounts.set(preferences, as: bob)
            #expect(blog.relationships.requestCount(to: "bob") == 1)
            try await approve(false, blog, as: bob)
            #expect(
                blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1
                    && blog.relationships.requestCount(to: "bob") == 0)
            preferences.approvesFollowers = false
            #expect(blog.accounts.preferences(of: "bob") == preferences)
            try await approve(true, blog, as: bob)
            #expect(blog.accounts.counts(of: "bob", isForOutsider: false).followers == 1)
            // An import brings it along.
            let own = try await blog.exports.export(of: bob)
            #expect(own.personal.preferences.approvesFollowers)
        }
    }

    @Test("a program cannot turn an old tuple of its user into a follow that needs no approval")
    func oldTuples() async throws {
        try await TestMicroblog.use { test in
            let (blog, bob, mallory) = (test.microblog, try await test.signIn("bob"), test.raw("mallory"))
            let (old, new) = (Fact.follow(by: "mallory", "carol"), Fact.follow(by: "mallory", "bob"))
            let tuple = try await mallory.write(Tuple(old.fields), to: old.space, key: nil).id
            try await eventually("the old follow is there") {
                blog.accounts.counts(of: "carol", isForOutsider: false).followers == 1
            }
            try await approve(true, blog, as: bob)
            let secret = try await post("for friends", .private, blog, as: bob)
            let events = try await test.raw(BlogSpaces.server).events(matching: new.template, in: new.space, after: nil)
            _ = try await mallory.replace(tuple, in: new.space, with: Tuple(new.fields))
            try await eventually("it has become a request") {
                let seen = try await blog.timelines.statuses([secret], for: "mallory")
                #expect(seen.isEmpty)
                return blog.relationships.requestCount(to: "bob") == 1
            }
            #expect(
                blog.accounts.counts(of: "bob", isForOutsider: false).followers == 0
                    && blog.accounts.counts(of: "carol", isForOutsider: false).followers == 0)
            var changes: [Event] = []
            for try await batch in events {
                changes += batch.events
                if changes.contains(where: { $0.kind == .write }) { break }
            }
            #expect(changes.map(\.kind) == [.replace, .take, .write])
            #expect(Set(changes.dropFirst().map(\.position.index)).count == 1, "a crash could lose the follow")
        }
    }

    @Test("an old follow tuple that is held and given back after approval was turned on does not count")
    func heldTuples() {
        let state = beginning
        let follow = Fact.follow(by: "ann", "bob")
        _ = state.apply(event(10, follow.fields, in: follow.space))
        _ = state.apply(event(10, follow.fields, in: follow.space, isPresent: false))
        let approval = PersonalRecord(.approvesFollowers, by: "bob", [.bool(true)])
        _ = state.apply(event(20, approval.fields, in: BlogSpaces.own))
        var returned = event(10, follow.fields, in: follow.space)
        returned.kind = .giveBack
        _ = state.apply(returned)
        #expect(state.followers["bob"] == nil && state.requests.followsToRenew == [10])
        _ = state.apply(event(10, follow.fields, in: follow.space, isPresent: false))
        _ = state.apply(event(30, follow.fields, in: follow.space))
        #expect(state.requests.followsToRenew.isEmpty && state.requests.hasAsked("ann", toFollow: "bob"))
    }

    // MARK: - Any order

    private static let people: [AccountName] = ["ann", "bob", "carol", "bea@b.example"]

    /// An index with the accounts and the setting alone.
    private var beginning: BlogIndex.State {
        let state = BlogIndex.State()
        for (number, name) in Self.people.dropLast().enumerated() {
            let account = Account(id: TupleID(UInt64(number) + 1), name: name)
            state.change(account: StoredTuple(id: account.id, tuple: Tuple(account.fields)), isPresent: true)
        }
        let setting = FederationSetting(.on, at: "https://blog.example").fields
        _ = state.apply(event(9, setting, in: BlogSpaces.settings))
        // People who have done nothing yet are on no home timeline.
        for name in Self.people { _ = state.people.register(name) }
        return state
    }

    private func event(_ id: TupleID, _ fields: [Value], in space: String, isPresent: Bool = true) -> Event {
        Event(
            position: Position(index: 0, ordinal: 0), kind: isPresent ? .write : .take, space: space,
            tuple: StoredTuple(id: id, tuple: Tuple(fields)), caller: "")
    }

    private func anyTuple(_ random: inout SplitMix) -> (space: String, fields: [Value]) {
        let name = Self.people[Int.random(in: 0..<3, using: &random)]
        let other = Self.people[Int.random(in: 0..<4, using: &random)]
        func own(_ fact: Fact) -> (String, [Value]) { (fact.space, fact.fields) }
        switch Int.random(in: 0..<12, using: &random) {
        case 0..<5: return own(.follow(by: name, other))
        case 5: return own(other.isRemote ? .follow(by: other, name) : .mute(by: name, other))
        case 6: return own(.mute(by: name, other))
        case 7: return own(.block(by: name, other))
        case 8: return own(.record(PersonalRecord(.approvesFollowers, by: name, [.bool(true)])))
        case 9 where !other.isRemote, 10 where !other.isRemote:
            return own(.record(PersonalRecord(.approvedFollower, by: name, [.name(other)])))
        default:
            return (FederationSpaces.people, RemoteFollow(of: "bea@b.example", by: name.text, id: "x").fields)
        }
    }

    /// The follows in the index, as text.
    private func view(_ state: BlogIndex.State) -> [String] {
        Self.people.map { name in
            func sorted(_ known: [AccountName: TupleID]?) -> String {
                "\((known ?? [:]).sorted { $0.key < $1.key }.map { "\($0.key) \($0.value)" })"
            }
            let person = state.person(name)
            let followed = (person?.followed ?? []).map { state.people.name(of: $0) }.sorted()
            return [
                sorted(state.followers[name]), sorted(state.requests.waiting(for: name)), sorted(person?.following),
                "\(state.requests.asked(by: name).sorted())", "\(followed)", sorted(person?.muted),
                sorted(person?.blocked), "\((person?.notifications ?? .init()).map { "\($0.id) \($0.kind)" })",
                "\(state.preferences(of: name).approvesFollowers) \(state.federation.follows.isLinked(name))",
            ].joined(separator: "; ")
        }
    }

    @Test("mean the same in whatever order a server learns of them, and after a restart", arguments: UInt64(1)...12)
    func orders(seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        var (streams, left) = ([String: [Event]](), [TupleID: (space: String, fields: [Value])]())
        for id in TupleID(100)..<400 {
            let tuple = anyTuple(&random)
            left[id] = tuple
            streams[tuple.space, default: []].append(event(id, tuple.fields, in: tuple.space))
            guard Int.random(in: 0..<3, using: &random) > 0 else { continue }
            let gone = TupleID.random(in: 100...id, using: &random)
            guard let former = left.removeValue(forKey: gone) else { continue }
            streams[former.space, default: []].append(event(gone, former.fields, in: former.space, isPresent: false))
        }
        let old = beginning
        while let space = streams.keys.sorted().randomElement(using: &random) {
            if let event = streams[space]?.first { _ = old.apply(event) }
            streams[space]?.removeFirst()
            if streams[space]?.isEmpty ?? true { streams[space] = nil }
        }
        let new = beginning
        for space in [FederationSpaces.people, BlogSpaces.relations, BlogSpaces.own] {
            for (id, tuple) in left.sorted(by: { $0.key < $1.key }) where tuple.space == space {
                _ = new.apply(event(id, tuple.fields, in: space))
            }
        }
        for (old, new) in zip(view(old), view(new)) { #expect(old == new) }
        for (id, tuple) in left { _ = old.apply(event(id, tuple.fields, in: tuple.space, isPresent: false)) }
        #expect(old.followers.followed.isEmpty && old.requests.isEmpty)
        #expect(old.repeated.isEmpty)
    }

    @Test("before federation, a program whose name has an @ is followed as before")
    func programs() {
        let state = BlogIndex.State()
        state.factIndexer.change(.follow(by: "ann", "bot@machine"), 7, isPresent: true)
        #expect(state.person("ann")?.following["bot@machine"] == 7)
        let setting = FederationSetting(.on, at: "https://blog.example").fields
        _ = state.apply(event(9, setting, in: BlogSpaces.settings))
        #expect(state.requests.hasAsked("ann", toFollow: "bot@machine") && state.followers.followed.isEmpty)
    }
}
