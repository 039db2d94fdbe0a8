import BlogModel
import Testing
import TupleSpace

@Suite("The posts that a user has seen")
struct SeenPostsTests {
    private let list = (1...200).reversed().map { TupleID(UInt64($0) * 1_000) }

    private func seeing(_ posts: some Sequence<TupleID>) -> SeenPosts {
        var seen = SeenPosts(upTo: .zero)
        for post in posts { seen.add([post], in: list, above: .zero) { _ in true } }
        return seen
    }

    @Test("leave skipped posts unread, and become one id when another device has seen those")
    func gaps() {
        var seen = seeing(list.prefix(130))
        seen.raiseFloor()
        #expect(list.filter(seen.contains) == Array(list.prefix(130)))
        seen.formUnion(seeing(list.suffix(70)))
        seen.raiseFloor()
        #expect(seen == SeenPosts(upTo: list[0]))
    }

    @Test("give up the oldest gaps at their limit, and survive in a record")
    func limit() {
        let posts = stride(from: 1, to: list.count, by: 2).map { list[$0] }
        let seen = seeing(posts)
        #expect(list.filter { !seen.contains($0) } == (0..<SeenPosts.runLimit).map { list[2 * $0] })
        #expect(SeenMarker(SeenMarker(seen, in: nil).record(of: "bob"))?.seen == seen)
    }
}
