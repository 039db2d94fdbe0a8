@testable import BlogActions
@testable import BlogModel
@testable import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Building transactions")
struct BlogTransactionTests {
    private static let space = "scratch"
    private static let digest = [UInt8](repeating: 1, count: 32)

    @Test("A reference resolves to its step, however many checks precede it", arguments: [false, true])
    func references(checksAccount: Bool) async throws {
        try await TestMicroblog.use { test in
            let (database, bob) = (test.microblog.database, try await test.signIn("bob"))
            let old = try await database.server.write(Tuple([.string("old")]), to: Self.space, key: nil).id
            var transaction = try checksAccount ? BlogTransaction(for: bob, atLeast: .user) : BlogTransaction(for: bob)
            let written = transaction.add(.write([.string("first")], to: Self.space))
            let replaced = transaction.replace(.strings("old"), in: Self.space, with: [.string("new")])
            let ids: [Transaction.Field] = [.value(.string("ids")), written.id, replaced.id]
            transaction.add(.write(space: Self.space, .init(ids), lease: .forever))
            let id = try await database.commit(transaction).id(of: written)

            #expect(try await database.readAll(.strings("first"), from: Self.space).map(\.id) == [id])
            #expect(try await database.readAll(.strings("new"), from: Self.space).map(\.id) == [old])
            let stored = try await database.readAll(.strings("ids", nil, nil), from: Self.space)
            #expect(stored.map(\.tuple.fields) == [[.string("ids"), .id(id), .id(old)]])
        }
    }

    @Test("A transaction needs the user's role and session")
    func refusals() async throws {
        try await TestMicroblog.use { test in
            let (database, bob) = (test.microblog.database, try await test.signIn("bob"))
            await expectProblem(.notAllowed) { _ = try BlogTransaction(for: bob, atLeast: .moderator) }
            let transaction = BlogTransaction(for: bob, [.write([.string("late")], to: Self.space)])
            try await test.microblog.sessions.signOut(bob)
            await expectProblem(.signedOut) { try await database.commit(transaction) }
            #expect(try await database.commitIfMatched(transaction) == nil)
            #expect(try await database.readAll(.strings("late"), from: Self.space).isEmpty)
        }
    }

    /// Runs the steps of an earlier release by hand, and then sends the same request again.
    @Test(
        "A retry returns the post that an earlier release stored under the key",
        arguments: [Visibility.public, .unlisted])
    func earlierRelease(_ visibility: Visibility) async throws {
        try await TestMicroblog.use { test in
            let (blog, bob) = (test.microblog, try await test.signIn("bob"))
            var draft = Draft(message: "once", topic: "tea")
            draft.visibility = visibility
            let post = try await blog.posts.prepare(draft, as: bob).post
            let isPlain = visibility == .public
            try await blog.database.openLimited()
            let checks: [Transaction.Step] = [
                .read(space: BlogSpaces.accounts, .init(Account.template(of: bob.account, as: nil))),
                .absent(space: BlogSpaces.topics, .init(Template.strings(TopicRight.restricted, "tea"))),
            ]
            let steps = (isPlain ? [] : checks) + [.write(post.fields, to: post.space)]
            let first = try await test.raw(isPlain ? "bob" : BlogSpaces.server).run(
                Transaction([.init(BlogDatabase.isSignedIn(bob), steps)]),
                key: IdempotencyKey(key: isPlain ? "k" : "bob/k", digest: Self.digest))
            let id = try await blog.posts.post(draft, as: bob, key: IdempotencyKey(key: "k", digest: Self.digest))

            let stored = try await blog.database.readAll(Template(exactly: post.fields), from: post.space)
            #expect(first.done != nil)
            #expect(stored.map(\.id) == [id])
        }
    }
}
