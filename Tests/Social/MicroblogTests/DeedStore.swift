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
    private let deeds = Mutex<[LocalAction]>([])

    /// - results: those of the guard and the steps. They have the id of a new post.
    fileprivate func add(_ deed: LocalAction, _ results: [Reply]) {
        guard deed != .nothing else { return }
        var deed = deed
        if case .post(.id(let step)) = deed, results.indices.contains(step), case .written(let id, _) = results[step] {
            deed = .post(.value(.id(id.rawValue)))
        }
        deeds.withLock { $0.append(deed) }
    }

    /// Returns the deeds since the last call.
    func take() -> [LocalAction] {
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
        _ = try await database.act(if: .always, [written], telling: .nothing)
        await withKnownIssue { _ = try await database.act(if: .always, [written]) }
        // `replace` does not name its space.
        let read = Transaction.Guard.read(space: space, .init(Template([.any])))
        let replaced = Transaction.Step.replace(step: 0, .init([.string("b")]))
        _ = try await database.act(if: read, [replaced], telling: .nothing)
        await withKnownIssue { _ = try await database.act(if: read, [replaced]) }
    }

    @Test("Private changes need no deed")
    func notPublic() async throws {
        let database = TestMicroblog().microblog.database
        _ = try await database.act(if: .always, [.write([.string("a")], to: BlogSpaces.own)])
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
            #expect(test.deeds.take() == [.post(.value(.id(post.id.rawValue)))])
        }
    }

    @Test("Each action says what it does, and says nothing if it changes nothing")
    func actions() async throws {
        try await TestMicroblog.use { test in
            let (blog, alice) = (test.microblog, try await test.signIn("alice"))
            let (bob, carol) = (try await test.signIn("bob"), try await test.signIn("carol"))
            let post = try await blog.posts.post(.init(message: "hi"), as: bob)
            _ = test.deeds.take()
            for (mark, deed) in [(Mark.favourite, LocalAction.like(post)), (.boost, .boost(post))] {
                for isSet in [true, true, false, false] { try await blog.posts.mark(post, mark, isSet, as: carol) }
                #expect(test.deeds.take() == [deed, .undo(deed)])
            }
            try await blog.posts.mark(post, .bookmark, true, as: carol)
            #expect(test.deeds.take().isEmpty)
            try await blog.posts.edit(post, "hello", PostDetails(), as: bob)
            try await blog.posts.delete(post, canUndo: true, as: bob)
            try await blog.posts.restore(post, as: bob)
            let deletion = LocalAction.delete(post, by: "bob")
            #expect(test.deeds.take() == [.edit(post), deletion, .undo(deletion)])

            // Programs can write a follow twice.
            let follow = Fact.follow(by: "carol", "bob")
            for _ in 1...2 {
                _ = try await test.raw("carol").write(Tuple(follow.fields), to: follow.space, key: nil)
            }
            for _ in 1...2 { try await blog.relationships.removeFollower("carol", as: bob) }
            #expect(test.deeds.take() == [.removeFollower("carol")])
            #expect(try await blog.database.server.count(follow.template, in: follow.space).count == 0)
            try await blog.relationships.relate("bob", .follow, true, as: carol)
            try await blog.relationships.relate("carol", .block, true, as: bob)
            #expect(test.deeds.take() == [.follow("bob"), .block("carol"), .removeFollower("carol")])

            var profile = bob.account.profile
            profile.note = "tea"
            _ = try await blog.accounts.update(profile, of: bob)
            for standing in [Account.Standing.suspended, .active] {
                _ = try await blog.accounts.setStanding(standing, of: "bob", by: alice)
            }
            #expect(test.deeds.take() == [.changeProfile(of: "bob"), .suspend("bob"), .undo(.suspend("bob"))])
        }
    }
}
