@testable import BlogActions
@testable import BlogIndexing
import ByteCoding
import Federation
@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import Testing
import TupleJSON
import TupleSpace
import Waiting

@Suite("Finding people and posts on other instances")
struct FederationFindingTests {
    private typealias Site = FederatedMicroblog

    /// Always returns the same result, and counts how often it was asked.
    private final class Finder: RemoteFinder {
        private let answer: RemoteFinding
        private let count = Mutex(0)
        var questions: Int { count.withLock { $0 } }

        init(_ answer: RemoteFinding) { self.answer = answer }

        private func ask() { count.withLock { $0 += 1 } }

        func find(_ address: RemoteAddress) async -> RemoteFinding {
            ask()
            return answer
        }

        func search(_ address: RemoteAddress) async -> RemoteFinding { await find(address) }
        func refresh(_ person: RemotePerson) async { ask() }
        func completeThread(around post: TupleID) async { ask() }
        func send(_ activity: JSON, to inbox: String) async -> Bool { false }
    }

    @Test("a known actor or post is found without a request, by any form of its address")
    func known() async throws {
        try await Site.use { site in
            let (federation, finder) = (site.federation, Finder(.nothing))
            federation.use(finder)
            try await federation.remember(Site.person("bea"))
            var note = try Site.note("hi")
            note.url = "https://b.example/@bea/1"
            let stored = try await site.inbox.store([FetchedNote(note, by: Site.person("bea"))])
            let post = try #require(stored.first ?? nil)
            for text in ["@Bea@b.example", "https://b.example/bea", "https://b.example/@bea"] {
                #expect(try await federation.find(text, by: site.bob) == .person("bea@b.example"), "\(text)")
            }
            for text in [note.id, "https://b.example/@bea/1"] {
                #expect(try await federation.find(text, by: site.bob) == .post(post), "\(text)")
            }
            #expect(try await federation.find("two words", by: site.bob) == nil)
            // The profile is refreshed in the background, but only once in ten minutes.
            try await eventually("the profile is refreshed") { finder.questions == 1 }
            await federation.refresh("bea@b.example", for: site.alice)
            #expect(finder.questions == 1)
        }
    }

    @Test("people learn why nothing was found")
    func problems() async throws {
        try await Site.use { site in
            let federation = site.federation
            try await site.federationAdmin.set(HostRule(.block, "spam.example"), by: site.alice)
            let finder = Finder(.person("cy@c.example"))
            federation.use(finder)
            for text in ["@eve@spam.example", "https://www.spam.example/@eve"] {
                await expectProblem(.notAllowed) { _ = try await federation.find(text, by: site.bob) }
            }
            #expect(finder.questions == 0)
            // However many profiles and threads were fetched, people can search.
            federation.memory.refreshes.withLock { refreshes in
                let now = site.blog.clock.now
                for number in 0..<10_000 { _ = refreshes.add("\(number)", upTo: 1, within: 600_000, at: now) }
            }
            for _ in 1...30 {
                #expect(try await federation.find("@cy@c.example", by: site.bob) == .person("cy@c.example"))
            }
            await expectProblem(.tooMany) { _ = try await federation.find("@cy@c.example", by: site.bob) }
            #expect(try await federation.find("@cy@c.example", by: site.alice) != nil)
            #expect(finder.questions == 31)
            for (answer, kind) in [(RemoteFinding.nothing, BlogError.Kind.notFound), (.silence, .outOfOrder)] {
                let other = Finder(answer)
                federation.use(other)
                await expectProblem(kind) { _ = try await federation.find("@dan@d.example", by: site.alice) }
                #expect(other.questions == 1)
            }
            try await site.federationAdmin.turnOff(by: site.alice)
            #expect(try await federation.find("@cy@c.example", by: site.alice) == nil)
        }
    }

    @Test("requests are counted for each reason, and the oldest stop counting")
    func counts() {
        var requests = RecentRequests()
        func isAllowed(_ reason: String, _ limit: Int = 1, at time: UInt64) -> Bool {
            requests.add(reason, upTo: limit, within: 500, at: WallTime(milliseconds: time))
        }
        for time in [1_000, 1_100, 1_200] as [UInt64] {
            #expect(isAllowed("ada", 3, at: time))
            #expect(isAllowed("\(time)", at: time))
        }
        #expect(!isAllowed("ada", 3, at: 1_400))
        #expect(isAllowed("ada", 3, at: 1_550))
        #expect(!isAllowed("ada", 3, at: 1_560))
        // There is a limit for the number of reasons, too.
        for number in 0..<20_000 { _ = isAllowed("\(number)", at: 3_000) }
        #expect(!isAllowed("eve", at: 3_400))
        #expect(isAllowed("eve", at: 3_600))
    }
}

@Suite("The table of remote posts")
struct RemotePostTableTests {
    @Test("a table of hashes finds the same as a dictionary", arguments: UInt64(1)...4)
    func compared(seed: UInt64) {
        var (random, table, model) = (SplitMix(seed: seed), RemotePostTable(), [TupleID: RemoteOrigin]())
        func uri(_ number: UInt64) -> String { "https://b.example/p/\(number)" }
        for _ in 0..<5_000 {
            let post = TupleID.random(in: 1...800, using: &random)
            if Bool.random(using: &random) {
                var origin = RemoteOrigin(uri: uri(post.rawValue), url: "https://b.example/@bea/\(post)")
                if post.rawValue.isMultiple(of: 3) { origin.answers = uri(post.rawValue % 10) }
                table.add(post, origin, bytes: 100)
                model[post] = origin
            } else {
                table.remove(post)
                model[post] = nil
            }
        }
        let one = RemotePostTable()
        one.add(1, RemoteOrigin(uri: uri(1)), bytes: 100)
        #expect(one.memory > 100 && table.memory == one.memory * model.count)
        #expect(table.count == model.count && table.oldest(1_000, above: 0) == model.keys.sorted())
        for post in TupleID(1)...800 {
            let isPresent = model[post] != nil
            #expect((table[post] != nil) == isPresent && (table.post(uri: uri(post.rawValue)) == post) == isPresent)
            #expect((table.post(at: "https://b.example/@bea/\(post)") == post) == isPresent)
            #expect(table.isReply(post) == (model[post]?.answers != nil))
            let answers = model.filter { $0.value.answers == uri(post.rawValue) }.keys.sorted()
            #expect(table.replies(to: uri(post.rawValue)) == answers)
        }
    }

    @Test("a post cannot claim the page of another instance, nor hide a post by its page")
    func pages() {
        let table = RemotePostTable()
        table.add(1, RemoteOrigin(uri: "https://b.example/p/1"), bytes: 100)
        table.add(2, RemoteOrigin(uri: "https://b.example/p/2", url: "https://b.example/p/1"), bytes: 100)
        table.add(3, RemoteOrigin(uri: "https://c.example/p/3", url: "https://b.example/p/4"), bytes: 100)
        #expect(table.post(at: "https://b.example/p/1") == 1 && table.post(at: "https://b.example/p/4") == nil)
    }
}
