import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("Pages of long threads")
struct ThreadTests {
    /// Posts that reply to each other, the first by bob and the others by carol.
    private func chain(of count: Int, _ test: TestMicroblog) async throws -> [TupleID] {
        let (blog, carol) = (test.microblog, try await test.signIn("carol"))
        var ids = [try await blog.posts.post(.init(message: "1"), as: try await test.signIn("bob"))]
        for number in 2...count {
            let answered = try #require(ids.last)
            ids.append(try await blog.posts.post(.init(message: "\(number)", inReplyTo: answered), as: carol))
        }
        return ids
    }

    private func thread(
        _ blog: Microblog, _ id: TupleID, since former: TupleID? = nil, for reader: AccountName? = nil
    ) async throws -> PostThread {
        try await blog.timelines.thread(
            around: id, before: nil, since: former, upTo: (5, 25), for: reader.map(Reader.member))
    }

    @Test("a post's page shows the posts around it, and links to the earlier and later ones")
    func parts() async throws {
        try await TestMicroblog.use { test in
            let (blog, ids) = (test.microblog, try await chain(of: 60, test))
            let middle = try await thread(blog, ids[29])
            #expect(middle.above.map(\.id) == Array(ids[24..<29]) && middle.first == ids[0])
            #expect(middle.below.map(\.id) == Array(ids[30...55]) && middle.cut == [ids[55]])
            // More replies are on the page of the last one, and none of them is there twice.
            let end = try await thread(blog, ids[55])
            #expect(end.below.map(\.id) == Array(ids[56...]) && end.cut.isEmpty)
            #expect(try await thread(blog, ids[5]).first == nil)
        }
    }

    @Test("only later replies by others count as new, anywhere in the thread, and not those cut from the page")
    func news() async throws {
        try await TestMicroblog.use { test in
            let (blog, ids) = (test.microblog, try await chain(of: 60, test))
            let (bob, mallory) = (try await test.signIn("bob"), try await test.signIn("mallory"))
            let page = try await thread(blog, ids[0])
            #expect(page.below.count < 59)
            func new(below post: TupleID, _ reader: AccountName? = nil) async throws -> Int {
                try await blog.timelines.countAnswers(
                    to: post, newerThan: page.newest, for: reader.map(Reader.member))
            }
            #expect(try await new(below: ids[0]) == 0)
            try await blog.relationships.relate("mallory", .mute, true, as: try await test.signIn("carol"))
            _ = try await blog.posts.post(.init(message: "another thread"), as: mallory)
            let answer = try await blog.posts.post(.init(message: "new", inReplyTo: ids[59]), as: mallory)
            var secret = Draft(message: "secret", inReplyTo: ids[3])
            secret.visibility = .direct
            _ = try await blog.posts.post(secret, as: bob)
            for (post, count) in [(ids[0], 1), (ids[40], 1), (answer, 0)] {
                #expect(try await new(below: post) == count)
            }
            // Nobody hears of their own replies. Carol mutes mallory, and can read bob's secret.
            for (reader, count) in [("mallory", 0), ("carol", 1), ("bob", 1)] as [(AccountName, Int)] {
                #expect(try await new(below: ids[0], reader) == count, "\(reader)")
            }

            let renewed = try await thread(blog, ids[0], since: page.newest)
            #expect(renewed.below.map(\.id) == page.below.map(\.id) + [ids[59], answer])
            #expect(renewed.cut == page.cut.union([ids[59]]) && renewed.newest == answer)
            // The id of the secret would tell strangers when it was written.
            #expect(try await thread(blog, ids[0], for: "bob").newest > answer)
        }
    }

    @Test("replies that a filter hides do not count as new")
    func filteredNews() async throws {
        try await TestMicroblog.use { test in
            let (blog, ids) = (test.microblog, try await chain(of: 3, test))
            var filter = PostFilter(title: "Tea", places: [.thread])
            (filter.action, filter.words) = (.hide, [.init("tea", isWhole: true)])
            _ = try await blog.timelines.add(filter, as: try await test.signIn("bob"))
            let newest = try await thread(blog, ids[0]).newest
            for message in ["tea", "coffee"] {
                let answer = Draft(message: message, inReplyTo: ids[2])
                _ = try await blog.posts.post(answer, as: try await test.signIn("mallory"))
            }
            #expect(try await blog.timelines.countAnswers(to: ids[0], newerThan: newest, for: "bob") == 1)
            #expect(try await blog.timelines.countAnswers(to: ids[0], newerThan: newest, for: nil) == 2)
        }
    }

    @Test("posts below those of somebody muted are still shown")
    func muted() async throws {
        try await TestMicroblog.use { test in
            let (blog, ids) = (test.microblog, try await chain(of: 2, test))
            let (bob, mallory) = (try await test.signIn("bob"), try await test.signIn("mallory"))
            let hidden = try await blog.posts.post(.init(message: "loud", inReplyTo: ids[1]), as: mallory)
            let answer = try await blog.posts.post(.init(message: "calm", inReplyTo: hidden), as: bob)
            try await blog.relationships.relate("mallory", .mute, true, as: bob)
            #expect(try await thread(blog, ids[0], for: "bob").below.map(\.id) == [ids[1], answer])
            #expect(try await thread(blog, ids[0]).below.map(\.id) == [ids[1], hidden, answer])
        }
    }
}
