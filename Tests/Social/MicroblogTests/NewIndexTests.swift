import BlogIndexing
@testable import BlogModel
import BlogStore
import ByteCoding
@testable import IndexFixtures
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("A server that has just started")
struct NewIndexTests {
    static let names: [AccountName] = ["alice", "bob", "carol", "mallory"]

    /// Performs the next action of one of the users. Some actions may be refused.
    func act(
        _ test: TestMicroblog, as users: [SignedInUser], _ posts: inout [(id: TupleID, author: SignedInUser)],
        _ random: inout SplitMix
    ) async throws {
        let (blog, user) = (test.microblog, users[.random(in: 0..<users.count, using: &random)])
        let (other, isSet) = (Self.names[.random(in: 0..<4, using: &random)], Bool.random(using: &random))
        let (post, author) = posts[.random(in: 0..<posts.count, using: &random)]
        let message = ["hi", "hi @\(other)", "@bob and @carol", "#tea"][.random(in: 0..<4, using: &random)]
        switch Int.random(in: 0..<44, using: &random) {
        case 40..<42:
            let measure = isSet ? Measure(.limit, days: 1) : Measure(.warning, text: "Be polite")
            try await blog.decisions.decide(measure, about: other, by: .user(users[0]))
        case 42:
            if isSet { try await blog.decisions.lift(.limit, of: other, by: .user(users[0])) }
            guard let decision = try await blog.decisions.decisions(of: user).first else { return }
            try await blog.decisions.appeal(decision.id, text: "Unfair", as: user)
        case 43:
            let change = [TopicChange.poster(other, isSet), .reader(other, isSet)][.random(in: 0..<2, using: &random)]
            try await blog.site.change("cake", change, by: "a test")
        case 18..<36:
            let samples = RecordSamples(
                owner: user.name, other: other, post: post, author: author.name,
                number: .random(in: 1...2, using: &random))
            let kind = PersonalRecord.Kind.allCases[.random(in: 0..<PersonalRecord.Kind.allCases.count, using: &random)]
            try await replace(
                kind.template(by: user.name), in: kind.space,
                by: isSet || .random(using: &random) ? samples.fields(of: kind) : nil, blog)
        case 36:
            let kind = [FactKind.bookmark, .topic, .dismissed, .quotePolicy][.random(in: 0..<4, using: &random)]
            let samples = RecordSamples(
                owner: user.name, other: other, post: post, author: author.name, number: 1)
            try await replace(
                kind.template(by: user.name), in: kind.layout.space, by: isSet ? samples.fields(of: kind) : nil, blog)
        case 37:
            let fields = [
                Value.string(Bool.random(using: &random) ? TopicRight.isPrivate : TopicRight.restricted),
                .string("cake"),
            ]
            try await replace(Template(exactly: fields), in: BlogSpaces.topics, by: isSet ? fields : nil, blog)
        case 38..<40:
            // Two tuples of one setting may exist at once, and either may go first.
            let fields = Site.privacyFields(text: .name(other))
            try await replace(Template(exactly: fields), in: BlogSpaces.settings, by: isSet ? fields : nil, blog)
        case 0..<4:
            var draft = Draft(message: message, inReplyTo: isSet ? post : nil)
            draft.visibility = [.public, .public, .private, .direct][.random(in: 0..<4, using: &random)]
            posts.append((try await blog.posts.post(draft, as: user), user))
        case 4..<6: try await blog.posts.edit(post, message, PostDetails(), as: author)
        case 6:
            _ = try await blog.posts.delete(post, canUndo: true, as: author)
            if isSet { try await blog.posts.restore(post, as: author) }
        case 7: try await blog.posts.mark(post, .favourite, isSet, as: user)
        case 8..<10: try await blog.posts.mark(post, .boost, isSet, as: user)
        case 10..<12: try await blog.relationships.relate(other, .follow, isSet, as: user)
        case 12..<14:
            var followOptions = blog.relationships.followOptions(of: user.name, about: other)
            if isSet { followOptions.wantsNotifications.toggle() } else { followOptions.hidesBoosts.toggle() }
            try await blog.relationships.setFollowOptions(followOptions, about: other, as: user)
        case 14: try await blog.relationships.relate(other, isSet ? .mute : .block, .random(using: &random), as: user)
        case 15: _ = try await blog.moderation.report(other, [post], category: "spam", comment: "", as: user)
        case 16:
            if isSet { return try await blog.moderation.resolveReports(about: other, by: users[0]) }
            let isModerator = blog.accounts.account(named: "carol")?.role == .moderator
            _ = try await blog.accounts.change("carol", byOperator: "a test", role: isModerator ? .user : .moderator)
        default: try await blog.notifications.clearNotifications(of: user, upTo: NotificationID(post))
        }
    }

    private func replace(_ former: Template, in space: String, by fields: [Value]?, _ blog: Microblog) async throws {
        let steps =
            [Transaction.Step.takeIfAny(space: space, .init(former))] + (fields.map { [.write($0, to: space)] } ?? [])
        try await blog.database.commit(BlogTransaction(steps, federating: .nothing))
    }

    @Test("builds the same index from the tuples as a server that saw each change", arguments: UInt64(1)...3)
    func same(seed: UInt64) async throws {
        try await TestMicroblog.use { test in
            var (random, users) = (SplitMix(seed: seed), [SignedInUser]())
            for name in Self.names { users.append(try await test.signIn(name)) }
            var posts = [
                (id: try await test.microblog.posts.post(.init(message: "first"), as: users[1]), author: users[1])
            ]
            for _ in 0..<400 {
                do { try await act(test, as: users, &posts, &random) } catch is BlogError {}
            }
            let next = Microblog(store: test.store)
            try await test.following(next) { try await compare(test.microblog, with: next) }
        }
    }

    /// Expects that all users see the same at two servers.
    func compare(_ one: Microblog, with other: Microblog) async throws {
        for name in Self.names {
            let (old, new) = try await atOnePosition(one, other) { try await view($0, name) }
            #expect(old.notifications == new.notifications, "\(name)")
            #expect(old.lists == new.lists, "\(name)")
            for (table, text) in old.tables { #expect(text == new.tables[table], "\(table) for \(name)") }
        }
    }

    /// Looks at two servers while the site's work in the background writes nothing.
    func atOnePosition<Result>(
        _ one: Microblog, _ other: Microblog, _ look: (Microblog) async throws -> Result
    ) async throws -> (Result, Result) {
        try await eventually("no tuple changes") {
            let position = try await one.database.catchUp(.linearizable)
            try await other.database.catchUp(.linearizable)
            let results = (try await look(one), try await look(other))
            return try await one.database.catchUp(.linearizable) == position ? results : nil
        }
    }

    private struct View: Equatable {
        var notifications: [BlogNotification]
        var lists: [[Status]] = []
        var tables: [String: String] = [:]
    }

    private func view(_ blog: Microblog, _ name: AccountName) async throws -> View {
        var view = View(notifications: blog.index.read { Array($0.notificationFeed.notifications(of: .member(name))) })
        view.tables = blog.index.read { $0.dump(for: name) }
        for list in [PostSelection.home, .everything, .by(name), .favourites] {
            view.lists.append(
                try await blog.timelines.statuses(list, StatusPage(limit: 80), for: .member(name)).statuses)
        }
        return view
    }
}
