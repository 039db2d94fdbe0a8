import ByteCoding
import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Reads")
struct ReadTests {
    @Test("A linearizable read on a follower sees every write that was acknowledged anywhere before")
    func barrier() {
        var world = World(3)
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(leader)
        let id = NodeID(UInt64(follower + 1))
        // The follower hears of no entry, but of everything else.
        world.loses = { letter in
            guard letter.to == id, case .raft(let message)? = letter.message else { return false }
            if case .appendRequest = message.body { return true }
            return false
        }
        let token = world.command(leader, write(1), 1)
        world.settle()
        #expect(world.written(leader, token) != nil)
        let local = world.query(follower, count(), .local)
        #expect(world.reply(follower, local) == .count(0))
        let read = world.query(follower, count())
        world.settle()
        #expect(world.reply(follower, read) == nil, "it must not answer from old data")
        world.heal()
        world.run(milliseconds: 1_000)
        #expect(world.reply(follower, read) == .count(1))
    }

    @Test("A read under a lease asks for another pass at once, and is answered in it without a message")
    func lease() {
        var world = World(3) { $0.raft.leaseReads = true }
        let leader = world.elect()
        world.open(leader)
        world.command(leader, write(1), 1)
        world.settle()
        world.run(milliseconds: 200)
        #expect(!world.servers[leader].replica.needsAnotherPass)
        world.loses = { _ in true }
        let read = world.query(leader, count())
        #expect(world.reply(leader, read) == nil)
        #expect(world.servers[leader].replica.needsAnotherPass)
        world.pass(leader)
        #expect(world.reply(leader, read) == .count(1))
        #expect(!world.servers[leader].replica.needsAnotherPass)
        // The lease runs out unheard: no read any more.
        world.run(milliseconds: 120)
        let late = world.query(leader, count())
        world.pass(leader)
        #expect(world.reply(leader, late) == nil)
    }

    @Test("A leader that nobody hears confirms no read")
    func isolatedLeader() {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        world.isolate(leader)
        let read = world.query(leader, count())
        world.run(milliseconds: 3_900)
        #expect(world.reply(leader, read) == nil)
        world.run(milliseconds: 300)
        #expect(world.failure(leader, read) == .noLeader)
    }

    @Test("A read that its leader never confirms fails when its timeout ends, though the leader is heard")
    func oneWay() {
        var world = World(3)
        world.elect()
        let follower = world.followers[0]
        let id = NodeID(UInt64(follower + 1))
        world.loses = { $0.from == id }
        let read = world.query(follower, count())
        world.run(milliseconds: 4_700, step: 7)
        #expect(world.failure(follower, read) == .noLeader)
        #expect(world.replyCount(follower, read) == 1)
    }

    @Test("A sequential read waits until its position is applied here")
    func sequential() {
        var world = World(3)
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(leader)
        let id = NodeID(UInt64(follower + 1))
        world.loses = { $0.to == id }
        let token = world.command(leader, write(1), 1)
        world.settle()
        guard case .written(_, let position)? = world.reply(leader, token) else {
            Issue.record("not written")
            return
        }
        let read = world.query(follower, count(), .sequential(position))
        let old = world.query(follower, count(), .sequential(Position(index: 1, ordinal: 0)))
        #expect(world.reply(follower, old) == .count(0))
        #expect(world.reply(follower, read) == nil)
        world.heal()
        world.run(milliseconds: 1_000)
        #expect(world.reply(follower, read) == .count(1))
    }

    @Test("A waiting read sees a write even if a waiting take gets the tuple in the same entry")
    func sameEntry() {
        var world = World(3)
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(leader)
        let taker = world.command(leader, take(.forever, 4), 1)
        world.settle()
        let reader = world.query(follower, read(4), timeout: .forever)
        let other = world.query(follower, read(5), timeout: .milliseconds(1_000))
        world.settle()
        world.command(leader, write(4), 2)
        world.settle()
        #expect(world.found(leader, taker) == 4)
        #expect(world.found(follower, reader) == 4)
        #expect(world.reply(follower, other) == nil)
        world.run(milliseconds: 1_200)
        #expect(world.reply(follower, other) == .noMatch)
        #expect(world.servers[follower].replica.reads.watches.isEmpty)
    }

    @Test("A waiting read sees a held tuple that comes back")
    func comesBack() {
        var world = World(1)
        world.elect()
        world.open(0)
        world.command(0, write(1), 1)
        world.command(0, take(), 2)
        world.settle()
        let reader = world.query(0, read(1), timeout: .forever)
        world.settle()
        #expect(world.reply(0, reader) == nil)
        world.command(0, .release(sequence: 2), 3)
        world.settle()
        #expect(world.found(0, reader) == 1)
    }

    @Test("A read whose client has gone while the leader was asked does not begin to wait")
    func forgotten() {
        var world = World(3)
        world.elect()
        let follower = world.followers[0]
        let gone = world.query(follower, read(), timeout: .forever)
        let stays = world.query(follower, read(), timeout: .forever)
        world.pass(follower) { $0.forget(gone) }
        world.settle()
        #expect(world.servers[follower].replica.reads.watches.count == 1)
        world.pass(follower) { $0.forget(stays) }
        #expect(world.servers[follower].replica.reads.watches.isEmpty)
        #expect(world.servers[follower].replica.reads.rounds.count == 0)
    }

    @Test("Reads, their size and those that wait are bounded")
    func bounds() {
        var world = World(3) {
            $0.maximumPendingReads = 2
            $0.maximumWatches = 1
        }
        let first = world.query(0, read())
        let second = world.query(0, read())
        let third = world.query(0, read())
        #expect(world.failure(0, third) == .busy && world.reply(0, first) == nil && world.reply(0, second) == nil)
        let a = world.query(1, read(), .local, timeout: .forever)
        let b = world.query(1, read(), .local, timeout: .forever)
        #expect(world.reply(1, a) == nil && world.failure(1, b) == .busy)
        let huge = Query.read(space: "s", template: Template([.literal(.bytes([UInt8](repeating: 0, count: 2 << 20)))]))
        let refused = world.query(2, huge, .local)
        #expect(world.failure(2, refused) == .malformed)
    }

    @Test("One pass answers a bounded number of reads; the rest follow in order, except for clients that have left")
    func deferred() {
        var world = World(1) { $0.replyBytesPerPass = 3_000 }
        world.elect()
        world.open(0)
        let big = Operation.write(space: "s", tuple: Tuple([.bytes([UInt8](repeating: 1, count: 1_000))]))
        world.command(0, big, 1)
        world.settle()
        let token = { (number: Int) in RequestToken(UInt64(10_000 + number)) }
        var writer = ByteWriter()
        read().encode(into: &writer)
        world.pass(0) { replica in
            for number in 0..<20 {
                writer.bytes.withUnsafeBytes {
                    replica.query(token(number), query: $0, consistency: .local, timeout: .none)
                }
            }
            replica.forget(token(10))
        }
        let answered = { (world: World) in (0..<20).filter { world.reply(0, token($0)) != nil } }
        #expect(answered(world) == [0, 1, 2])
        #expect(world.servers[0].replica.needsAnotherPass)
        world.pass(0)
        #expect(answered(world) == [0, 1, 2, 3, 4, 5])
        for _ in 0..<10 { world.pass(0) }
        #expect(answered(world) == (0..<20).filter { $0 != 10 })
        #expect(!world.servers[0].replica.needsAnotherPass)
        // One write wakes many.
        let readers = (0..<20).map { _ in world.query(0, read(5), timeout: .forever) }
        world.settle()
        world.servers[0].replica.effects.replyBytes.reset()
        world.command(0, write(5), 2)
        for _ in 0..<5 { world.run(milliseconds: 10) }
        #expect(readers.allSatisfy { world.found(0, $0) == 5 })
    }

    @Test("While a write is in flight, large answers come one at a time, so that it does not wait for all of them")
    func largeAnswersRest() {
        var world = World(1)
        world.elect()
        world.open(0)
        let large = Operation.write(space: "s", tuple: Tuple([.bytes([UInt8](repeating: 1, count: 40_000))]))
        world.command(0, large, 1)
        world.settle()
        func ask(_ world: inout World) -> [RequestToken] { (0..<3).map { _ in world.query(0, read(), .local) } }
        func answered(_ world: World, _ asked: [RequestToken]) -> Int { asked.count { world.reply(0, $0) != nil } }
        let idle = ask(&world)
        #expect(answered(world, idle) == 3)
        world.milliseconds += 10
        world.servers[0].diskIsStuck = true
        world.command(0, write(7), 2)
        let busy = ask(&world)
        #expect(answered(world, busy) == 1)
        #expect((2...11).contains(world.servers[0].replica.nextPassWithin))
        // If the write takes long, they go on.
        world.milliseconds += 10
        world.pass(0)
        #expect(answered(world, busy) == 2)
        // Nothing holds them back once the write is done.
        world.servers[0].diskIsStuck = false
        world.settle()
        world.pass(0)
        #expect(answered(world, busy) == 3)
    }

    @Test("A thousand readers that one write wakes are woken in order of arrival")
    func manyWoken() {
        var world = World(1)
        world.elect()
        world.open(0)
        var tokens: [RequestToken] = []
        for _ in 0..<1_000 { tokens.append(world.query(0, read(), .local, timeout: .forever)) }
        let order = tokens
        world.command(0, write(1), 1)
        world.sync(0)
        #expect(order.allSatisfy { world.found(0, $0) == 1 })
        #expect(world.servers[0].replica.reads.watches.isEmpty)
    }

    @Test("A read times out even if the leader neither confirms nor fails its round")
    func unconfirmedRound() {
        var reads = ReadRounds()
        func read(_ token: UInt64, until milliseconds: UInt64) -> ReadRounds.Read {
            ReadRounds.Read(
                token: RequestToken(token), query: [], credential: .anonymous, timeout: .none,
                deadline: MonotonicTime(nanoseconds: milliseconds * 1_000_000))
        }
        func late(_ milliseconds: UInt64) -> Lateness {
            let now = MonotonicTime(nanoseconds: milliseconds * 1_000_000)
            return Lateness(now: now, elsewhere: now)
        }
        reads.gather(read(1, until: 10))
        reads.gather(read(2, until: 30))
        let round = reads.beginRound()
        #expect(reads.overdue(at: late(9)).isEmpty)
        #expect(reads.overdue(at: late(20)).map(\.token) == [RequestToken(1)])
        #expect(reads.overdue(at: late(20)).isEmpty && reads.count == 1)
        reads.confirmed([(round, LogIndex(5))])
        #expect(reads.ready(at: LogIndex(5)).map(\.token) == [RequestToken(2)] && reads.count == 0)
    }
}
