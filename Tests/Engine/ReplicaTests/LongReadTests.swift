import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Questions about very many tuples")
struct LongReadTests {
    /// A leader with the numbers from 1 to 20, which may look at five tuples at a time.
    private func world() -> (World, leader: Int) {
        var world = World(3) { $0.tuplesPerAnswer = 5 }
        let leader = world.elect()
        world.open(leader)
        for number in 1...20 { world.command(leader, write(Int64(number)), UInt64(number)) }
        world.settle()
        world.servers[leader].longReadsAreSlow = true
        return (world, leader)
    }

    private let all = Query.count(space: "s", template: Self.between(1, 100))

    /// One for which no index knows where it is.
    private static func between(_ lower: Int64, _ upper: Int64) -> Template {
        Template([.range(lower: .int(lower), upper: .int(upper), open: false)])
    }

    private func readOne(_ number: Int64) -> Query { .read(space: "s", template: Self.between(number, number)) }

    @Test("A long query runs separately, and short queries do not wait for it")
    func apart() {
        var (world, leader) = world()
        let long = world.query(leader, all, .local)
        let short = world.query(leader, read(1), .local)
        #expect(world.found(leader, short) == 1)
        #expect(world.reply(leader, long) == nil)
        #expect(world.servers[leader].longReads.count == 1)
        // The read does not see later writes.
        world.command(leader, write(21), 21)
        world.settle()
        world.answerLongReads(leader)
        #expect(world.reply(leader, long) == .count(20))
    }

    @Test("With so many sessions that it is a long query, the list of held tuples is complete")
    func holders() {
        var (world, leader) = world()
        for session in 2...8 as ClosedRange<UInt64> { world.open(leader, session: session) }
        world.command(leader, take(), 21)
        world.settle()
        let listing = world.query(leader, .heldBySessions(space: "s", limit: 10), .local)
        #expect(world.reply(leader, listing) == nil)
        world.answerLongReads(leader)
        guard case .hidden(let held, _)? = world.reply(leader, listing) else {
            Issue.record("there is no list")
            return
        }
        #expect(held.count == 1)
    }

    @Test("Callers take turns, and one caller's identical queries are answered together")
    func turns() {
        var (world, leader) = world()
        world.settings.longReadsPerPicture = 8
        let first = world.query(leader, all, .local)
        let strangers = (0..<24).map { _ in world.query(leader, readOne(99), .local) }
        let ann = world.query(leader, all, .local, as: .user("ann"))
        world.answerLongReads(leader)
        #expect(world.reply(leader, first) == .count(20))
        #expect(world.reply(leader, ann) == nil)
        #expect(world.servers[leader].longReads.count == 1)
        world.answerLongReads(leader)
        #expect(world.reply(leader, ann) == .count(20))
        #expect(strangers.allSatisfy { world.reply(leader, $0) == .noMatch })
    }

    @Test("A waiting read sees a tuple that is written while its long scan is running")
    func waiting() {
        var (world, leader) = world()
        let waiting = world.query(leader, readOne(77), .local, timeout: .milliseconds(500))
        world.command(leader, write(77), 77)
        world.settle()
        #expect(world.found(leader, waiting) == 77)
        world.answerLongReads(leader)
        #expect(world.replyCount(leader, waiting) == 1)
    }

    @Test("A waiting read finds an existing tuple however late the scan ends, and its timeout starts after the scan")
    func timeOut() {
        var (world, leader) = world()
        let there = world.query(leader, readOne(20), .local, timeout: .milliseconds(10))
        let missing = world.query(leader, readOne(78), .local, timeout: .milliseconds(300))
        world.run(milliseconds: 100)
        #expect(world.reply(leader, there) == nil, "its time does not run before it was looked")
        world.answerLongReads(leader)
        world.answerLongReads(leader)
        #expect(world.found(leader, there) == 20)
        world.run(milliseconds: 250)
        #expect(world.reply(leader, missing) == nil)
        world.run(milliseconds: 100)
        #expect(world.reply(leader, missing) == .noMatch)
    }

    @Test("A client that has left gets no answer, and the next query begins")
    func forgotten() {
        var (world, leader) = world()
        let gone = world.query(leader, all, .local)
        world.pass(leader) { $0.forget(gone) }
        let next = world.query(leader, all, .local, as: .user("ann"))
        world.answerLongReads(leader)
        world.answerLongReads(leader)
        #expect(world.reply(leader, gone) == nil)
        #expect(world.reply(leader, next) == .count(20))
    }
}
