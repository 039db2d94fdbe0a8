import HTMLTemplates
import Microblog
import MicroblogHTTP
@testable import TestGateway
import Testing
import TupleSpace
@testable import WebPages

@Suite("Grouping of posts in lists")
struct PostGroupTests {
    private func status(_ id: UInt64, answers parent: UInt64? = nil, boostedBy booster: AccountName? = nil) -> Status {
        var post = PostContent(topic: "tea", message: "\(id)")
        let author = Account(id: TupleID(1), name: "ann")
        post.parent = parent.map { .init(post: TupleID($0), account: author, addressee: author.id) }
        let status = Status(id: TupleID(id), account: author, content: .post(post))
        guard let booster else { return status }
        let account = Account(id: TupleID(2), name: booster)
        return Status(id: TupleID(id + 100), account: account, content: .boost(status))
    }

    private func ids(_ groups: PostGroups) -> [[UInt64]] {
        groups.groups.map { $0.map(\.status.original.id.rawValue) }
    }

    @Test("a reply is shown below its parent only if that moves neither past another post")
    func answers() {
        let groups = PostGroups([
            status(9, answers: 5), status(8), status(7, answers: 5), status(5, answers: 2), status(1),
        ])
        #expect(ids(groups) == [[9], [8], [5, 7], [1]])
        #expect(Set(groups.missingParents) == [TupleID(2), TupleID(5)])
    }

    @Test("a post that several people boosted stays at its position, with their names")
    func boosts() {
        let groups = PostGroups([status(5, boostedBy: "bob"), status(7), status(5, boostedBy: "eve"), status(5)])
        #expect(ids(groups) == [[7], [5]])
        #expect(groups.groups[1][0].boosters.map(\.name) == ["bob", "eve"])
    }

    @Test("after muting an author, the reader continues at the next post by somebody else")
    func next() {
        let authors: [AccountName] = ["ann", "ann", "ann", "bob", "bob", "ann"]
        let groups = PostGroups(
            authors.enumerated().map { place, name in
                var status = status(UInt64(9 - place))
                status.account = Account(id: TupleID(1), name: name)
                return status
            })
        for (place, author) in authors.enumerated() {
            let next = authors.indices.first { $0 > place && authors[$0] != author }
            #expect(groups.next(after: place, notBy: author) == next.map { "\(9 - $0)" })
        }
        #expect(groups.next(after: 0, notBy: "eve") == "8")
    }

    @Test("the next posts by others are found quickly, however long a page is", .timeLimit(.minutes(1)))
    func manyPosts() {
        let groups = PostGroups((1...200_000).map { status($0) })
        #expect(groups.groups.indices.allSatisfy { groups.next(after: $0, notBy: "ann") == nil })
    }

    @Test("a reply shows the beginning of its parent, unless its reader mutes the parent's author")
    func muted() async throws {
        try await withServer { client in
            let (alice, bob) = (TestBrowser(client, "alice"), TestBrowser(client, "bob"))
            try await alice.setUp()
            try await bob.signUp(invitedBy: alice)
            let (own, his) = (("token", try await alice.token()), ("token", try await bob.token()))
            _ = try await bob.send("/posts", [("message", "Earl Grey"), ("topic", "tea"), his])
            let id = try #require(try await bob.get("/@bob").body.firstMatch(of: #/id="post-(\d+)"/#)?.1)
            let answer = [("message", "With milk"), ("topic", "milk"), ("answers", String(id)), own]
            #expect(try await alice.send("/posts", answer).status == 303)
            #expect(try await alice.get("/tags/milk").body.contains("<q dir=\"auto\">Earl Grey</q>"))
            _ = try await alice.send("/users/bob/mute", [("set", "yes"), own])
            let page = try await alice.get("/tags/milk").body
            #expect(page.contains("With milk") && !page.contains("Earl Grey"))
        }
    }

    @Test("a thread starts at its first post, and each reply is followed by its own replies")
    func tree() {
        let tree = ReplyTree(
            [
                status(2, answers: 1), status(3, answers: 1), status(4, answers: 2), status(5, answers: 4),
                status(6, answers: 99),
            ],
            to: TupleID(1))
        let html = tree.html(Languages.english) { status, isBelowParent in
            HTML(text: "\(status.id)\(isBelowParent ? "" : "?")")
        }.markup
        #expect(html == ["245", "3", "6?"].map { "<li class=\"branch\">\($0)</li>\n" }.joined())
    }
}
