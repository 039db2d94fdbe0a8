@testable import BlogIndexing
import BlogModel
@testable import BlogTimelines
@testable import IndexFixtures
import Storage
import TestIDs
import Testing
import TupleSpace

@Suite("The content of the index's tables")
struct IndexTableTests {
    private var facts: [Fact] {
        var (plain, rich) = (PostDetails(), PostDetails())
        (plain.language, plain.application) = ("en", "Tusky")
        (rich.warning, rich.isSensitive) = ("spiders", true)
        rich.attachments = [AttachedPicture(id: TupleID(9), description: "a spider", width: 3, height: 4)]
        // Swift takes these two names for equal.
        var (composed, decomposed) = (plain, plain)
        (composed.application, decomposed.application) = ("Caf\u{E9}", "Cafe\u{301}")
        return [
            .favourite(by: "bob", post: 7, author: "ann"), .favourite(by: "ann", post: 7, author: "a stranger"),
            .boost(by: "bob", post: 7, author: "ann"), .bookmark(by: "bob", post: 8), .follow(by: "bob", "ann"),
            .follow(by: "bob", "nobody"), .reply(by: "ann", post: 8, to: 7, author: "bob"),
            .reply(by: "bob", post: 8, to: .max, author: "nobody"), .details(by: "ann", post: 7, plain),
            .details(by: "bob", post: 7, plain), .details(by: "ann", post: 8, rich),
            .details(by: "ann", post: 9, composed), .details(by: "ann", post: 10, decomposed),
            .edit(by: "ann", post: 7, message: "before", plain), .quote(by: "ann", post: 8, of: 7),
            .quotePolicy(by: "ann", post: 8, .followers), .withdrawnQuote(by: "ann", post: 8, of: 7),
            .mute(by: "ann", "bob"), .followedTopic(by: "ann", "tea"), .cleared(by: "ann", upTo: 5),
        ]
    }

    @Test("matches the facts that were added, and is empty after they are removed")
    func roundTrip() {
        let state = BlogIndex.State()
        for (id, fact) in zip(TupleID(100)..., facts) { state.factIndexer.change(fact, id, isPresent: true) }
        for (id, fact) in zip(TupleID(100)..., facts) {
            #expect(state.facts[id] == fact)
            let (last, expected) = (state.facts[id]?.fields.last, fact.fields.last)
            #expect(last.map { Array("\($0)".utf8) } == expected.map { Array("\($0)".utf8) })
        }
        let edits = (["ann", "bob"] as [AccountName]).map {
            state.people.number(of: $0).map(state.facts.edits)?.map(\.message)
        }
        #expect(edits == [["before"], []])
        for (id, fact) in zip(TupleID(100)..., facts) { state.factIndexer.change(fact, id, isPresent: false) }
        #expect(zip(TupleID(100)..., facts).allSatisfy { state.facts[$0.0] == nil })
        #expect(state.marks.isEmpty && state.quotes.isEmpty && state.followers.followed.isEmpty)
    }

    @Test("includes posts that not every client may read")
    func limited() {
        var (state, details) = (BlogIndex.State(), PostDetails())
        details.warning = "spiders"
        for (number, visibility) in zip(TupleID(1)..., Visibility.allCases) {
            var post = Post(id: number, user: "ann", topic: "Tea", message: "hi")
            post.store(in: number + 50, for: Audience(visibility, people: ["bob"]))
            if !visibility.isClosed { post.addressed = ["bob"] }
            if number.rawValue.isMultiple(of: 2) { post.details = details }
            state.postIndexer.add(post)
            let known = state.limited[number]
            #expect(known?.tuple == number + 50 && known?.visibility == visibility && known?.audience == ["bob"])
            #expect(known?.topic == "tea" && known?.details == post.details && known?.isBackfilled == false)
        }
        #expect(state.limited.open(inTopic: "tea") == [1, 2] && state.limited.open(inTopic: "coffee").isEmpty)
        #expect(state.limited.remove(2)?.details == details && state.limited[2] == nil)
        #expect(state.limited.visibility(of: 3) == .private && state.limited.visibility(of: 2) == nil)
    }

    @Test("has one mark of each kind for a person and a post: the latest")
    func marks() {
        let marks = MarkTable()
        for (id, person) in [(10, 1), (11, 2), (12, 1)] as [(TupleID, PersonID)] {
            marks.set(.favourite, id, by: person, on: 5, isPresent: true)
            marks.set(.boost, id + 10, by: person, on: 6, isPresent: true)
        }
        marks.set(reply: 30, to: 5, isPresent: true)
        marks.set(reply: 31, to: 5, isPresent: true)
        #expect(
            marks.count(.favourite, on: 5) == 2 && marks.count(.boost, on: 5) == 0 && marks.count(.reply, on: 5) == 2)
        #expect(marks.all(.favourite, on: 5).map(\.id) == [12, 11])
        // The earlier tuple goes, and the mark stays.
        marks.set(.favourite, 10, by: 1, on: 5, isPresent: false)
        #expect(marks.id(of: .favourite, by: 1, on: 5) == 12)
        marks.set(.favourite, 12, by: 1, on: 5, isPresent: false)
        #expect(marks.id(of: .favourite, by: 1, on: 5) == nil)
        var answers: [TupleID] = []
        marks.forEachReply(to: 5, below: 31, newestFirst: true) { answer in
            answers.append(answer)
            return true
        }
        #expect(answers == [30])
    }

    @Test("yields only a post's latest edit when its claims are listed")
    func edits() {
        let marks = MarkTable()
        marks.set(.details, 10, by: 1, on: 5, isPresent: true)
        for id in TupleID(11)...2_000 { marks.set(.edit, id, by: 1, on: 5, isPresent: true) }
        var claims: [TupleID] = []
        marks.forEachClaim(by: 1, on: 5) { _, id in claims.append(id) }
        #expect(claims == [10, 2_000])
    }
}

@Suite("Long lists do not stop others")
struct LongListShareTests {
    /// Three replies to one post, each with 1,500 replies by somebody whom carol mutes.
    @Test("a page of a thread scans a limited number of replies, and later pages have the rest")
    func thread() {
        let state = BlogIndex.State()
        var last: TupleID = 1
        func add(_ author: AccountName, to parent: TupleID?) -> TupleID {
            last = last.next
            state.postIndexer.add(Post(id: last << 16, user: author, topic: "tea", message: "hi"))
            guard let parent else { return last << 16 }
            let reply = Fact.reply(by: author, post: last << 16, to: parent, author: "bob")
            state.factIndexer.change(reply, last << 16 + 1, isPresent: true)
            return last << 16
        }
        state.factIndexer.change(.mute(by: "carol", "mallory"), 1, isPresent: true)
        let post = add("bob", to: nil)
        let answers = (0..<3).map { _ in add("bob", to: post) }
        for answer in answers { for _ in 0..<1_500 { _ = add("mallory", to: answer) } }
        var (found, before, pages) = ([TupleID](), TupleID?.none, 0)
        repeat {
            let page = state.threads.replies(to: post, before: before, upTo: 50, for: "carol")
            found += page.ids.reversed()
            (before, pages) = (page.earlier, pages + 1)
        } while before != nil && pages < 10
        #expect(found == answers.reversed() && pages > 1)
    }

    @Test("a conversation of 1,700 posts is found completely")
    func conversation() {
        let index = BlogIndex()
        index.change { state in
            for number in TupleID(1)...1_700 {
                let (author, other): (AccountName, AccountName) =
                    number.rawValue.isMultiple(of: 2) ? ("ann", "bob") : ("bob", "ann")
                var post = Post(id: number << 16, user: author, topic: "general", message: "hi")
                post.store(in: post.id, for: .people(.init([other])))
                state.postIndexer.add(post)
                guard number > 1 else { continue }
                let reply = Fact.reply(by: author, post: number << 16, to: (number - 1) << 16, author: other)
                state.factIndexer.change(reply, number << 16 + 1, isPresent: true)
            }
        }
        let talks = index.conversations(of: "ann", StatusPage())
        #expect(talks.map(\.last) == [1_700 << 16] && talks[0].people == ["bob"])
        #expect(index.conversation(talks[0].id, of: "ann")?.posts == (1...1_700).reversed().map { $0 << 16 })
        #expect(index.conversation(with: 3 << 16, of: "bob") != nil && index.conversation(with: 5, of: "bob") == nil)
    }

    @Test("a post that many people boost appears once in an app's home timeline, and again the next day")
    func repeats() {
        let state = BlogIndex.State()
        let hour: UInt64 = 3_600_000 << 16
        func boost(_ post: UInt64, by name: AccountName, at time: UInt64) {
            state.factIndexer.change(
                .boost(by: name, post: TupleID(post), author: "mallory"), TupleID(time), isPresent: true)
        }
        for (id, name) in zip(TupleID(1)..., ["ann", "bob", "eve"] as [AccountName]) {
            state.factIndexer.change(.follow(by: "carol", name), id, isPresent: true)
        }
        state.postIndexer.add(Post(id: TupleID(hour), user: "mallory", topic: "tea", message: "far away"))
        // Carol does not follow Dan.
        boost(hour, by: "dan", at: 2 * hour)
        boost(hour, by: "ann", at: 3 * hour)
        boost(hour, by: "bob", at: 4 * hour)
        boost(hour, by: "eve", at: 17 * hour)
        state.postIndexer.add(Post(id: TupleID(20 * hour), user: "ann", topic: "tea", message: "near"))
        boost(20 * hour, by: "bob", at: 21 * hour)
        let all = [21, 20, 17, 4, 3].map { TupleID($0 * hour) }
        #expect(state.homeTimeline.page(of: "carol", withRepeats: true, withChat: true, StatusPage()).ids == all)
        #expect(
            state.homeTimeline.page(of: "carol", withRepeats: false, withChat: true, StatusPage()).ids
                == [20, 17, 3].map { TupleID($0 * hour) })
        #expect(
            state.homeTimeline.contains(TupleID(3 * hour), by: "ann", of: "carol")
                && !state.homeTimeline.contains(TupleID(4 * hour), by: "bob", of: "carol"))
    }

    @Test("a search does not wait for another one")
    func searches() throws {
        let words = SearchIndex(directory: nil).file
        #expect(try !words.open())
        let found = try words.read { _ in try words.read { try $0.run("SELECT 7") } }
        #expect(found == [7])
    }
}
