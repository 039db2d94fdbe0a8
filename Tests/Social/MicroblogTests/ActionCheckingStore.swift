@testable import Microblog
import Synchronization
import TestIDs
import Testing
import TupleSpace

/// A store that reports a fault when a transaction changes public data and names no `LocalAction`. Other instances
/// would not learn of such a change. `TestMicroblog` uses it, so all tests check this. It also reports tuples whose layout is missing from `Records.all`.
struct ActionCheckingStore: SharedTupleStore, TupleStoreWrapper {
    private static let publicSpaces: Set = [
        BlogSpaces.posts, BlogSpaces.limited, BlogSpaces.relations, BlogSpaces.accounts,
    ]

    private let whole: InMemoryTupleStore
    private let actions: CommittedActions
    let base: any TupleStore
    var clock: ClusterClock { whole.clock }

    init(_ store: InMemoryTupleStore, _ actions: CommittedActions) { self.init(store, actions, store) }

    private init(_ whole: InMemoryTupleStore, _ actions: CommittedActions, _ base: any TupleStore) {
        (self.whole, self.actions, self.base) = (whole, actions, base)
    }

    func acting(as credential: Credential) -> any TupleStore { Self(whole, actions, whole.acting(as: credential)) }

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
            if !changed.isEmpty { Issue.record("A transaction changes \(changed) and names no action.") }
        }
        for tuple in Records.undeclaredTuples(in: operation) { Issue.record("No layout declares \(tuple).") }
        let done = try await base.perform(operation, key: key)
        if case .statement(_, let results) = done.reply, let action = LocalAction.current {
            actions.add(action, results)
        }
        return done
    }
}

/// The actions of successful transactions, without those that are not federated.
final class CommittedActions: Sendable {
    /// An action, with the tuples that its step references stand for.
    enum Action: Equatable {
        case post(TupleID), edit(TupleID), delete(TupleID, by: AccountName), restore(TupleID, by: AccountName)
        case add(Fact), remove(Fact), changeProfile(of: AccountName), other
    }

    private let actions = Mutex<[Action]>([])

    /// Also checks that each reference in the action leads to the right step.
    /// - Parameter results: those of the guard and the steps.
    fileprivate func add(_ action: LocalAction, _ results: [Reply]) {
        func result(of step: LocalAction.Step) -> Reply? {
            if case .id(let number) = step.id, results.indices.contains(number) { results[number] } else { nil }
        }
        func written(by step: LocalAction.Step) -> TupleID? {
            if case .written(let id, _)? = result(of: step) { id } else { nil }
        }
        func found(by step: LocalAction.Step) -> StoredTuple? {
            if case .found(let stored, _)? = result(of: step) { stored } else { nil }
        }
        var resolved = Action.other
        switch action {
        case .nothing: return
        case .post(_, let step, _): resolved = written(by: step).map(Action.post) ?? .other
        case .edit(let id, _): resolved = .edit(id)
        case .delete(let id, let author, _): resolved = .delete(id, by: author)
        case .restore(let id, let author): resolved = .restore(id, by: author)
        case .add(let fact, let step):
            #expect(written(by: step) != nil)
            resolved = .add(fact)
        case .remove(let fact, let step):
            #expect(found(by: step)?.tuple.fields == fact.fields)
            resolved = .remove(fact)
        case .changeProfile(let name, let step):
            if let step { #expect(found(by: step).flatMap(Account.init)?.name.key == name.key) }
            resolved = .changeProfile(of: name)
        case .deleteAccount(let name, let step): #expect(found(by: step).flatMap(Account.init)?.name.key == name.key)
        case .acceptFollower(let name, let step): #expect(found(by: step)?.tuple.fields[1].name == name)
        case .vote, .pin: break
        case .move(let step): #expect(written(by: step) != nil)
        }
        actions.withLock { [resolved] in $0.append(resolved) }
    }

    /// Returns the actions since the last call.
    func take() -> [Action] {
        actions.withLock { actions in
            defer { actions = [] }
            return actions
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

@Suite("Public actions")
struct LocalActionTests {
    @Test("A public change without a LocalAction is a fault", arguments: [BlogSpaces.posts, BlogSpaces.accounts])
    func unnamed(_ space: String) async throws {
        let database = TestMicroblog().microblog.database
        let count = space == BlogSpaces.posts ? 3 : 5
        let written = Transaction.Step.write(Array(repeating: .string("a"), count: count), to: space)
        try await database.commit(BlogTransaction([written], federating: .nothing))
        await withKnownIssue { try await database.commit(BlogTransaction([written])) }
        // `replace` does not name its space.
        let read = Transaction.Guard.read(space: space, .init(Template(Array(repeating: .any, count: count))))
        let replaced = Transaction.Step.replace(.guard, with: Array(repeating: .string("b"), count: count))
        try await database.commitIfMatched(BlogTransaction(if: read, [replaced], federating: .nothing))
        await withKnownIssue { try await database.commitIfMatched(BlogTransaction(if: read, [replaced])) }
    }

    @Test("Private changes need no LocalAction")
    func notPublic() async throws {
        let database = TestMicroblog().microblog.database
        try await database.commit(
            BlogTransaction([.write(Fact.bookmark(by: "bob", post: 1).fields, to: BlogSpaces.own)]))
    }

    @Test("New posts have their own ids in their actions", arguments: [Visibility.public, .private], [false, true])
    func posts(_ visibility: Visibility, isScheduled: Bool) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "hi")
            draft.visibility = visibility
            _ = test.actions.take()
            if isScheduled {
                let later = try await blog.posts.schedule(draft, at: BlogClock().now + 3_600_000, as: bob)
                try await blog.posts.postScheduled(upTo: later.time)
            } else {
                _ = try await blog.posts.post(draft, as: bob)
            }
            let post = try #require(
                try await blog.timelines.statuses(.by("bob"), StatusPage(), for: "bob").statuses.first)
            #expect(test.actions.take() == [.post(post.id)])
        }
    }

    @Test("Each public change records its action, and a repeated or private change records none")
    func actions() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hi"), as: bob)
            _ = test.actions.take()
            let facts: [(Mark, Fact)] = [
                (.favourite, .favourite(by: "carol", post: post, author: "bob")),
                (.boost, .boost(by: "carol", post: post, author: "bob")),
            ]
            for (mark, fact) in facts {
                for isSet in [true, true, false, false] { try await blog.posts.mark(post, mark, isSet, as: carol) }
                #expect(test.actions.take() == [.add(fact), .remove(fact)])
            }
            try await blog.posts.mark(post, .bookmark, true, as: carol)
            #expect(test.actions.take().isEmpty)
            try await blog.posts.edit(post, "hello", PostDetails(), as: bob)
            try await blog.posts.delete(post, canUndo: true, as: bob)
            try await blog.posts.restore(post, as: bob)
            #expect(test.actions.take() == [.edit(post), .delete(post, by: "bob"), .restore(post, by: "bob")])

            // Programs can write a follow twice.
            let follow = Fact.follow(by: "carol", "bob")
            for _ in 1...2 {
                _ = try await test.raw("carol").write(Tuple(follow.fields), to: follow.space, key: nil)
            }
            for _ in 1...2 { try await blog.relationships.removeFollower("carol", as: bob) }
            #expect(test.actions.take() == [.remove(follow)])
            #expect(try await blog.database.server.count(follow.template, in: follow.space).count == 0)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await blog.relationships.relate("carol", .block, true, as: bob)
            #expect(test.actions.take() == [.add(follow), .add(.block(by: "bob", "carol")), .remove(follow)])

            var profile = bob.account.profile
            profile.note = "tea"
            _ = try await blog.accounts.update(profile, of: bob)
            for standing in [Account.Standing.suspended, .active] {
                _ = try await blog.accounts.setStanding(standing, of: "bob", by: alice)
            }
            #expect(test.actions.take() == Array(repeating: .changeProfile(of: "bob"), count: 3))
        }
    }
}
