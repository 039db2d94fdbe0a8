@testable import BlogIndexing
import BlogModel
import Testing
import TupleSpace

@Suite("Read access")
struct ReadAccessTests {
    @Test("a direct post is allowed for its author and its audience, and denied for all others")
    func direct() {
        var index = FedIndex()
        let post = index.message(to: "bob", from: "ann")
        let readers: [Reader?] = [.member("ann"), .member("bob"), .member("carol"), nil]
        #expect(
            readers.map { index.state.access(for: $0).verdict(on: post) } == [.allowed, .allowed, .denied, .denied])
        #expect(!index.state.commonAccess(amongMembers: true).allows(post))
    }

    @Test("a post that the index lacks is unknown, and not allowed")
    func unknown() {
        var index = FedIndex()
        let missing = index.post("hello", by: "ann").next
        let access = index.state.access(for: .member("ann"))
        #expect(access.verdict(on: missing) == .unknown)
        #expect(!access.allows(missing))
    }

    @Test("a block hides a person's posts and boosts, unless blocks are ignored")
    func blocks() {
        var index = FedIndex()
        let own = index.post("hello", by: "ann")
        let other = index.post("hello", by: "carol")
        let boost = index.write(.boost(by: "ann", post: other, author: "carol"))
        index.write(.block(by: "ann", "bob"))
        let access = index.state.access(for: .member("bob"))
        #expect([own, boost, other].map(access.verdict) == [.denied, .denied, .allowed])
        #expect([own, boost].map(access.ignoringBlocks.verdict) == [.allowed, .allowed])
    }
}
