import BlogModel
@testable import IndexFixtures
@testable import IndexRuntime
import StarlingCollections
import Synchronization
import TestIDs
import Testing
import TupleSpace

@Suite("The index's work")
struct IndexWorkTests {
    @Test("for a record of any kind does not grow with the records before it", arguments: [false, true])
    func everyKind(areEqual: Bool) {
        var index = FedIndex()
        let post = index.event([.string("bob"), .string("tea"), .string("@ann")], in: BlogSpaces.posts)
        index.apply([post])
        let id = post.tuple.id
        var (number, deepest) = (UInt64(1), id)
        func records() -> [Event] {
            if !areEqual { number += 1 }
            let samples = RecordSamples(owner: "bob", other: "carol", post: id, author: "bob", number: number)
            // An earlier version without the name would end the search for the edit that added it.
            let edit = Fact.edit(by: "bob", post: id, message: "@ann \(number)", PostDetails())
            let reply = index.post("@ann #tea", by: "bob")
            let thread = Fact.reply(by: "bob", post: reply, to: areEqual ? id : deepest, author: "bob")
            deepest = reply
            return samples.all.filter { $0.fields.first != edit.fields.first }.map {
                index.event($0.fields, in: $0.space)
            }
                + [edit, thread].map { index.event($0.fields, in: $0.space) }
        }
        func costs(after rounds: Int) -> [(kind: String, steps: Int)] {
            for _ in 0..<rounds { index.apply(records()) }
            let transactions =
                records().map { [$0, $0.turned(into: .take)] }
                + [[post.turned(into: .replace)], [post.turned(into: .take), post.turned(into: .giveBack)]]
            return transactions.map { ("\($0[0].kind) \($0[0].tuple.tuple.fields[0])", index.work(for: $0)) }
        }
        for (early, late) in zip(costs(after: 10), costs(after: 200)) {
            #expect(early.steps > 0 && late.steps <= early.steps + 20, "\(early.kind)")
        }
    }

    @Test("for the quotes of a post is done once in a transaction, and only for the newest")
    func fanOut() {
        var index = FedIndex()
        let post = index.post("hello", by: "bob")
        func work(forEdits count: Int, afterQuotes quotes: Int) -> Int {
            for _ in 0..<quotes { index.write(.quote(by: "carol", post: index.post("look", by: "carol"), of: post)) }
            let edit = Fact.edit(by: "bob", post: post, message: "hi", PostDetails())
            let events = (0..<count).map { _ in index.event(edit.fields, in: edit.space) }
            defer { #expect(index.notifications(of: "carol").last == events.last?.tuple.id) }
            return index.work(for: events)
        }
        let one = work(forEdits: 1, afterQuotes: BlogLimits.notifiedQuotes)
        #expect(work(forEdits: 20, afterQuotes: BlogLimits.notifiedQuotes) < one * 3 / 2)
    }

    @Test("makes only the user wait who causes a backlog, and only while it lasts")
    func shares() {
        let time = Mutex(ContinuousClock.now)
        let shares = IndexShares { time.withLock { $0 } }
        func isBusy(_ user: String, lag: Duration, isApplied: Bool = false) -> Bool {
            shares.refusal(for: user, bytes: 100, isApplied: { _, _ in isApplied }, lag: { lag })?.code == .busy
        }
        shares.admit((SessionID(1), 1), bytes: IndexShares.pendingBytes + 1, for: "bob")
        #expect(isBusy("bob", lag: .zero) && !isBusy("ann", lag: .zero))
        shares.charge("bob", bytes: IndexShares.pendingBytes, time: .milliseconds(300))
        shares.charge("ann", bytes: 100, time: .milliseconds(1))
        #expect(!isBusy("bob", lag: .zero) && isBusy("bob", lag: .seconds(1)) && !isBusy("ann", lag: .seconds(1)))
        // These commands fail, and never reach the index.
        shares.admit((SessionID(1), 2), bytes: 2 * IndexShares.pendingBytes, for: "bob")
        #expect(!isBusy("bob", lag: .zero, isApplied: true) && isBusy("bob", lag: .milliseconds(99), isApplied: true))
        time.withLock { $0 += .seconds(5) }
        #expect(!isBusy("bob", lag: .seconds(1)))
    }

    @Test("pauses overlapping bulk commands, but only beside another user's writes")
    func bulkShares() {
        let time = Mutex(ContinuousClock.now)
        let shares = IndexShares { time.withLock { $0 } }
        func isBusy(bytes: Int = IndexShares.bulkBytes, isApplied: Bool) -> Bool {
            shares.refusal(for: "bob", bytes: bytes, isApplied: { _, _ in isApplied }, lag: { .zero })?.code == .busy
        }
        func runIntoDebt() {
            shares.admit((SessionID(1), 1), bytes: IndexShares.bulkBytes, for: "bob")
            shares.charge("bob", bytes: IndexShares.bulkBytes, time: .seconds(1))
        }
        runIntoDebt()
        shares.charge(Credential.serverName, bytes: 100, time: .zero)
        #expect(!isBusy(isApplied: false), "nobody else writes")
        #expect(isBusy(bytes: IndexShares.pendingBytes, isApplied: false), "too many bytes would be in flight")

        shares.charge("ann", bytes: 100, time: .zero)
        runIntoDebt()
        #expect(!isBusy(isApplied: true), "one command at a time")
        runIntoDebt()
        #expect(isBusy(isApplied: false))
        #expect(isBusy(isApplied: true), "the refusal lasts")
        #expect(!isBusy(bytes: 100, isApplied: false), "small commands pass")
        time.withLock { $0 += .seconds(6) }
        #expect(!isBusy(isApplied: false), "the debt is paid")

        time.withLock { $0 += IndexShares.activeTime }
        runIntoDebt()
        #expect(!isBusy(isApplied: false), "ann has left")
    }

    @Test("waits for no listener that leaves too many bytes unread")
    func slowListener() async {
        let changes = BlogChanges()
        let stream = changes.listen()
        for _ in 0..<20 { changes.publish([.reported], tupleBytes: BlogChanges.unheardBytes / 4) }
        changes.interrupt()
        #expect(await stream.reduce(0) { $0 + $1.count } == 3)
    }
}
