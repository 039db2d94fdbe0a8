import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace
import Waiting

@Suite("The guest and the sample of a demo")
struct DemoSampleTests {
    private let test = TestMicroblog()
    private var blog: Microblog { test.microblog }

    private func running(_ body: () async throws -> Void) async throws {
        let following = Task { await blog.run() }
        defer { following.cancel() }
        try await eventually("the index is ready") { blog.index.isServing }
        try await body()
    }

    private func allPosts() async throws -> [Status] {
        try await blog.timelines.statuses(.everything, StatusPage(limit: 200), for: nil).statuses
    }

    /// The posts of all groups that the guest can read.
    private func groupPosts() async throws -> [Status] {
        let guest = try #require(try await blog.demoAccounts.guest())
        var posts: [Status] = []
        for group in blog.groups.groups(of: guest) + blog.groups.otherGroups(for: guest) {
            posts += try await blog.timelines.statuses(.group(group.id), StatusPage(limit: 40), for: guest.reader)
                .statuses
        }
        return posts
    }

    @Test("The guest is in a private group, can join an open one, and can answer their events")
    func groups() async throws {
        try await running {
            _ = try await blog.demoSample.write()
            let guest = try #require(try await blog.demoAccounts.guest())
            #expect(blog.groups.groups(of: guest).map(\.title) == ["All members", "Harbour choir"])
            try await blog.groups.join(try #require(blog.groups.otherGroups(for: guest).first).id, as: guest)
            for event in try await groupPosts() where event.original.post.details.event != nil {
                _ = try await blog.posts.vote([EventAnswer.coming.rawValue], in: event.id, as: guest)
            }
            #expect(try await groupPosts().compactMap(\.original.post.results).map(\.voters) == [7, 6])
            #expect(try await blog.groups.mayCreate(guest))
        }
    }

    @Test("The guest is in one conversation, whose messages are written once, even after an interruption")
    func conversation() async throws {
        try await running {
            _ = try await blog.demoSample.write()
            _ = try await test.raw(nil).takeAll(.strings(nil, nil, nil), from: BlogSpaces.posts, page: Page(limit: 1))
            _ = try await blog.demoSample.write()
            let guest = try #require(try await blog.demoAccounts.guest())
            let conversations = try await blog.timelines.conversations(StatusPage(limit: 20), of: guest)
            #expect(conversations.map { Set($0.people.map(\.name)) } == [["claire", "jonas", "mira"]])
            let last = try #require(conversations.first).last
            #expect(try await blog.timelines.context(of: last.id, for: guest.reader).ancestors.count == 6)
        }
    }

    @Test("The sample has threads, described pictures and a poll, from the last days")
    func sample() async throws {
        try await running {
            let count = try await blog.demoSample.write()
            let posts = try await allPosts()
            #expect(try await posts.count + groupPosts().count == count && count >= 50)
            let ages = posts.map { blog.clock.now.since(blog.clock.time(of: $0.id)).wholeMinutes }
            #expect(ages.count { $0 < 3 } == 1 && (2 * 1_440...4 * 1_440).contains(ages.last ?? 0))
            let pictures = posts.flatMap(\.original.post.details.attachments)
            #expect(pictures.count == 5 && pictures.allSatisfy { !$0.description.isEmpty })
            #expect(posts.compactMap(\.original.post.results).map(\.voters) == [10])
            let starlings = try #require(posts.first { !$0.original.post.details.attachments.isEmpty })
            #expect(starlings.original.post.favourites == 6 && starlings.original.account.displayName == "Wren Ashby")
            #expect(try await blog.timelines.context(of: starlings.id, for: nil).descendants.count == 3)
            #expect(posts.contains { $0.original.post.details.language == "fr" })
        }
    }

    @Test("The sample is written once, even after an interruption")
    func once() async throws {
        try await running {
            let count = try await blog.demoSample.write()
            #expect(try await blog.demoSample.write() == 0)
            // The writer stopped just before the last post.
            _ = try await test.raw(nil).takeAll(.strings(nil, nil, nil), from: BlogSpaces.posts, page: Page(limit: 1))
            #expect(try await blog.demoSample.write() == count)
            #expect(try await allPosts().count + groupPosts().count == count)
        }
    }

    @Test("The first account deletes the guest and the sample, and they do not return")
    func firstAccount() async throws {
        try await running {
            _ = try await blog.demoSample.write()
            let guest = try #require(try await blog.demoAccounts.guest())
            _ = try await blog.accounts.setUp(name: "guest", password: TestMicroblog.password, access: .open)
            await expectProblem(.signedOut) { _ = try await blog.posts.post(Draft(message: "late"), as: guest) }
            try await eventually("the index knows") { blog.index.user(by: guest.session.digest) == nil }
            #expect(try await blog.demoAccounts.guest() == nil)
            #expect(try await blog.demoSample.write() == 0)
            #expect(try await blog.accounts.readAccounts().map(\.role) == [.admin])
            #expect(try await blog.groups.allGroups().map(\.id) == [.everybody])
            #expect(try await !blog.groups.membersMayCreate())
            let sessions = Template.strings(nil, "guest", nil, nil, nil, nil)
            #expect(try await blog.database.server.count(sessions, in: BlogSpaces.sessions).count == 0)
        }
    }

    @Test("Limited posts survive a restart, although the sample used their space before the first account")
    func limitedPosts() async throws {
        try await running {
            _ = try await blog.demoSample.write()
            _ = try await blog.accounts.setUp(name: "alice", password: TestMicroblog.password, access: .open)
            var draft = Draft(message: "for my followers")
            draft.visibility = .private
            let id = try await blog.posts.post(draft, as: test.signIn("alice"))
            try await Microblog(store: test.store).database.openLimited()
            #expect(try await blog.database.server.count(PostTuple.template, in: BlogSpaces.limited).count == 1)
            #expect(try await blog.timelines.status(id, for: "alice").id == id)
        }
    }

    @Test("A program cannot make the guest an admin")
    func role() async throws {
        try await running {
            let admin = Account(id: TupleID(0), name: DemoAccounts.guestName, role: .admin)
            _ = try await test.raw(nil).write(Tuple(admin.fields), to: BlogSpaces.accounts, key: nil)
            // The second call finds the session in the index.
            for _ in 1...2 { #expect(try await blog.demoAccounts.guest() == nil) }
        }
    }
}
