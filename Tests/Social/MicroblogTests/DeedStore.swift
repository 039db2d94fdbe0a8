@testable import Microblog
import Synchronization
import Testing
import TupleSpace

/// A store that reports a fault when a transaction changes public data and names no `LocalAction`. Other servers would not learn of such a change.
/// `TestMicroblog` uses it, so all tests check this.
struct DeedStore: SharedTupleStore, TupleStoreWrapper {
    private static let publicSpaces: Set = [
        BlogSpaces.posts, BlogSpaces.limited, BlogSpaces.relations, BlogSpaces.accounts,
    ]

    private let whole: InMemoryTupleStore
    private let deeds: DoneDeeds
    let base: any TupleStore
    var clock: ClusterClock { whole.clock }

    init(_ store: InMemoryTupleStore, _ deeds: DoneDeeds) { self.init(store, deeds, store) }

    private init(_ whole: InMemoryTupleStore, _ deeds: DoneDeeds, _ base: any TupleStore) {
        (self.whole, self.deeds, self.base) = (whole, deeds, base)
    }

    func acting(as credential: Credential) -> any TupleStore { Self(whole, deeds, whole.acting(as: credential)) }

    func find(
        _ ids: [TupleID], matching template: Template, in space: String, as credential: Credential
    ) async throws(Failure) -> [StoredTuple?] {
        try await whole.find(ids, matching: template, in: space, as: credential)
    }

    func perform(
        _ operation: TupleSpace.Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        if case .statement(let transaction) = operation, LocalAction.current == nil {
            let changed = transaction.alternatives.flatMap(\.changedSpaces).filter(Self.publicSpaces.contains)
            if !changed.isEmpty { Issue.record("A transaction changes \(changed) and names no public deed.") }
        }
        let done = try await base.perform(operation, key: key)
        if case .statement(_, let results) = done.reply, let deed = LocalAction.current { deeds.add(deed, results) }
        return done
    }
}

/// The deeds of successful transactions, without those of which nobody learns.
final class DoneDeeds: Sendable {
    /// An action, with the tuples that its step references stand for.
    enum Action: Equatable {
        case post(TupleID), edit(TupleID), delete(TupleID, by: AccountName), restore(TupleID, by: AccountName)
        case add(Fact), remove(Fact), changeProfile(of: AccountName), other
    }

    private let deeds = Mutex<[Action]>([])

    /// Also checks that each reference in the action leads to the right step.
    /// - Parameter results: those of the guard and the steps.
    fileprivate func add(_ deed: LocalAction, _ results: [Reply]) {
        func result(of step: LocalAction.Step) -> Reply? {
            if case .id(let number) = step.id, results.indices.contains(number) { results[number] } else { nil }
        }
        func written(by step: LocalAction.Step) -> TupleID? {
            if case .written(let id, _)? = result(of: step) { id } else { nil }
        }
        func found(by step: LocalAction.Step) -> StoredTuple? {
            if case .found(let stored, _)? = result(of: step) { stored } else { nil }
        }
        var action = Action.other
        switch deed {
        case .nothing: return
        case .post(_, let step): action = written(by: step).map(Action.post) ?? .other
        case .edit(let id, _): action = .edit(id)
        case .delete(let id, let author): action = .delete(id, by: author)
        case .restore(let id, let author): action = .restore(id, by: author)
        case .add(let fact, let step):
            #expect(written(by: step) != nil)
            action = .add(fact)
        case .remove(let fact, let step):
            #expect(found(by: step)?.tuple.fields == fact.fields)
            action = .remove(fact)
        case .changeProfile(let name, let step):
            if let step { #expect(found(by: step).flatMap(Account.init)?.name.key == name.key) }
            action = .changeProfile(of: name)
        case .deleteAccount(let name, let step): #expect(found(by: step).flatMap(Account.init)?.name.key == name.key)
        case .acceptFollower(let name, let step): #expect(found(by: step)?.tuple.fields[1].name == name)
        case .move(let step): #expect(written(by: step) != nil)
        }
        deeds.withLock { [action] in $0.append(action) }
    }

    /// Returns the deeds since the last call.
    func take() -> [Action] {
        deeds.withLock { deeds in
            defer { deeds = [] }
            return deeds
        }
    }
}

extension Transaction.Alternative {
    /// The spaces in which it writes, replaces or takes tuples.
    fileprivate var changedSpaces: [String] {
        // The space of what each step found, for `replace`. The guard is step 0.
        var found: [String?] = []
        var changed: [String] = []
        switch guarded {
        case .always: found.append(nil)
        case .read(let space, _): found.append(space)
        case .take(let space, _), .hold(let space, _):
            found.append(space)
            changed.append(space)
        }
        for step in steps {
            switch step {
            case .read(let space, _), .absent(let space, _): found.append(space)
            case .write(let space, _, _), .writeHidden(let space, _, _, _), .take(let space, _),
                .takeIfAny(let space, _):
                found.append(space)
                changed.append(space)
            case .replace(let number, _):
                found.append(found[number])
                changed += [found[number]].compactMap { $0 }
            }
        }
        return changed
    }
}

@Suite("Public deeds")
struct LocalActionTests {
    @Test("A public change without a deed is a fault", arguments: [BlogSpaces.posts, BlogSpaces.accounts])
    func unnamed(_ space: String) async throws {
        let database = TestMicroblog().microblog.database
        let written = Transaction.Step.write([.string("a")], to: space)
        try await database.commit(BlogTransaction([written], federating: .nothing))
        await withKnownIssue { try await database.commit(BlogTransaction([written])) }
        // `replace` does not name its space.
        let read = Transaction.Guard.read(space: space, .init(Template([.any])))
        let replaced = Transaction.Step.replace(.guard, with: [.string("b")])
        try await database.commitIfMatched(BlogTransaction(if: read, [replaced], federating: .nothing))
        await withKnownIssue { try await database.commitIfMatched(BlogTransaction(if: read, [replaced])) }
    }

    @Test("Private changes need no deed")
    func notPublic() async throws {
        let database = TestMicroblog().microblog.database
        try await database.commit(BlogTransaction([.write([.string("a")], to: BlogSpaces.own)]))
    }

    @Test("New posts have their own ids in their deeds", arguments: [Visibility.public, .private], [false, true])
    func posts(_ visibility: Visibility, isScheduled: Bool) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "hi")
            draft.visibility = visibility
            _ = test.deeds.take()
            if isScheduled {
                let later = try await blog.posts.schedule(draft, at: ClusterClock().now + 3_600_000, as: bob)
                await blog.posts.postScheduled(upTo: later.time)
            } else {
                _ = try await blog.posts.post(draft, as: bob)
            }
            let post = try #require(
                try await blog.timelines.statuses(.by("bob"), StatusPage(), for: "bob").statuses.first)
            #expect(test.deeds.take() == [.post(post.id)])
        }
    }

    @Test("Each action says what it does, and says nothing if it changes nothing")
    func actions() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hi"), as: bob)
            _ = test.deeds.take()
            let facts: [(Mark, Fact)] = [
                (.favourite, .favourite(by: "carol", post: post.rawValue, author: "bob")),
                (.boost, .boost(by: "carol", post: post.rawValue, author: "bob")),
            ]
            for (mark, fact) in facts {
                for isSet in [true, true, false, false] { try await blog.posts.mark(post, mark, isSet, as: carol) }
                #expect(test.deeds.take() == [.add(fact), .remove(fact)])
            }
            try await blog.posts.mark(post, .bookmark, true, as: carol)
            #expect(test.deeds.take().isEmpty)
            try await blog.posts.edit(post, "hello", PostDetails(), as: bob)
            try await blog.posts.delete(post, canUndo: true, as: bob)
            try await blog.posts.restore(post, as: bob)
            #expect(test.deeds.take() == [.edit(post), .delete(post, by: "bob"), .restore(post, by: "bob")])

            // Programs can write a follow twice.
            let follow = Fact.follow(by: "carol", "bob")
            for _ in 1...2 {
                _ = try await test.raw("carol").write(Tuple(follow.fields), to: follow.space, key: nil)
            }
            for _ in 1...2 { try await blog.relationships.removeFollower("carol", as: bob) }
            #expect(test.deeds.take() == [.remove(follow)])
            #expect(try await blog.database.server.count(follow.template, in: follow.space).count == 0)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await blog.relationships.relate("carol", .block, true, as: bob)
            #expect(test.deeds.take() == [.add(follow), .add(.block(by: "bob", "carol")), .remove(follow)])

            var profile = bob.account.profile
            profile.note = "tea"
            _ = try await blog.accounts.update(profile, of: bob)
            for standing in [Account.Standing.suspended, .active] {
                _ = try await blog.accounts.setStanding(standing, of: "bob", by: alice)
            }
            #expect(test.deeds.take() == Array(repeating: .changeProfile(of: "bob"), count: 3))
        }
    }
}
