@testable import BlogIndexing
import BlogModel
import ByteCoding
import TestIDs
import Testing
import TupleSpace

/// Any program may write several tuples that say the same or contradict each other, and remove any of them.
@Suite("Tuples that repeat or contradict others")
struct RepeatedTupleTests {
    private static let people: [AccountName] = ["ann", "bob", "carol"]
    private static let posts: [TupleID] = [1, 2, 3, 4]

    /// An index with the posts alone. Bob wrote the last one, and ann the others.
    private var beginning: BlogIndex.State {
        let state = BlogIndex.State()
        for post in Self.posts {
            state.postIndexer.add(Post(id: post, user: post == 4 ? "bob" : "ann", topic: "tea", message: "hi"))
        }
        return state
    }

    private func anyFact(_ random: inout SplitMix) -> Fact {
        let name = Self.people[Int.random(in: 0..<3, using: &random)]
        let post = TupleID.random(in: 1...4, using: &random)
        let other = TupleID.random(in: 1...4, using: &random)
        var details = PostDetails()
        if Bool.random(using: &random) {
            details.attachments = [AttachedPicture(id: other + 50, description: "", width: 3, height: 4)]
        }
        switch Int.random(in: 0..<8, using: &random) {
        case 0: return .favourite(by: name, post: post, author: "ann")
        case 1: return .boost(by: name, post: post, author: "ann")
        case 2: return .withdrawnQuote(by: name, post: post, of: other)
        case 3: return .reply(by: name, post: post, to: other, author: "ann")
        case 4: return .quote(by: name, post: post, of: other)
        case 5: return .quotePolicy(by: name, post: post, other > 2 ? .nobody : .followers)
        case 6: return .edit(by: name, post: post, message: "before", details)
        default: return .details(by: name, post: post, details)
        }
    }

    /// The index's data about a post, as text.
    private func view(_ post: TupleID, in state: BlogIndex.State) -> [String] {
        let (claims, quotes, edits) = (state.claims.all(of: post), state.quotes[post], state.claims.edits(of: post))
        var answers: [TupleID] = []
        state.marks.forEachReply(to: post, newestFirst: false) { answer in
            answers.append(answer)
            return true
        }
        let kinds: [MarkTable.Kind] = [.favourite, .boost, .withdrawal]
        let marks = kinds.map { kind in Self.people.map { state.reactions.id(of: kind, by: $0, on: post) ?? 0 } }
        return [
            "\(marks) \(answers) \(kinds.map { state.marks.count($0, on: post) })",
            "\(quotes?.count ?? 0) \(quotes?.newest ?? 0) \(edits.count) \(claims?.edited ?? 0)",
            String(describing: claims?.parent), String(describing: state.details(of: post)),
            String(describing: claims?.quoted), String(describing: claims?.quotePolicy),
        ]
    }

    @Test("give the same index on a running server as on one that loads what remains", arguments: UInt64(1)...8)
    func compared(seed: UInt64) {
        var (random, old, left) = (SplitMix(seed: seed), beginning, [TupleID: Fact]())
        for id in TupleID(100)..<500 {
            let fact = anyFact(&random)
            old.factIndexer.change(fact, id, isPresent: true)
            left[id] = fact
            let gone = TupleID.random(in: 100...id, using: &random)
            if let fact = left.removeValue(forKey: gone) { old.factIndexer.change(fact, gone, isPresent: false) }
        }
        let new = beginning
        for (id, fact) in left.sorted(by: { $0.key < $1.key }) { new.factIndexer.change(fact, id, isPresent: true) }
        for post in Self.posts { #expect(view(post, in: old) == view(post, in: new)) }
        func pictured(_ state: BlogIndex.State) -> [[TupleID]] {
            state.people.all.map(\.name).sorted().map { name in
                var posts: [TupleID] = []
                state.picturedPosts.forEach(showing: 0...TupleID.max, by: name) { post in
                    posts.append(post)
                    return true
                }
                return posts
            }.filter { !$0.isEmpty }
        }
        #expect(pictured(old) == pictured(new) && old.allReplies.count == new.allReplies.count)
        for (id, fact) in left { old.factIndexer.change(fact, id, isPresent: false) }
        #expect(old.marks.isEmpty && old.quotes.isEmpty && old.picturedPosts.isEmpty && old.allReplies.isEmpty)
    }
}
