@testable import Microblog
import Testing
import TupleSpace

@Suite("The posts of a new demo")
struct SamplePostTests {
    @Test("are conversations that people like, and are written once")
    func writing() async throws {
        let test = TestMicroblog()
        let following = Task { await test.microblog.run() }
        defer { following.cancel() }
        try await eventually("the index is there") { test.microblog.index.isReady }
        let count = try await SamplePost.writeAll(to: test.store)
        #expect(try await SamplePost.writeAll(to: test.store) == 0)
        let posts = try await PostStore(store: test.store).page(of: .everyone, limit: 200).posts
        #expect(posts.count == count && count >= 50)
        #expect(Set(posts.map(\.user)).count >= 10 && Set(posts.map(\.topic)).count >= 10)
        // Newcomers see the newest conversation first.
        let welcome = try #require(posts.last { $0.topic == "welcome" })
        let timelines = test.microblog.timelines
        try await eventually("the conversation is there") {
            (try? await timelines.context(of: welcome.id, for: nil))?.descendants.map(\.id)
                == posts.prefix { $0.id != welcome.id }.reversed().map(\.id)
        }
        try await eventually("people like it") {
            try await timelines.status(welcome.id, for: nil).original.post.favourites > 0
        }
        let french = try #require(posts.last { $0.topic == "musique" })
        try await eventually("its language is known") {
            try await timelines.status(french.id, for: nil).original.post.details.language == "fr"
        }
    }
}
