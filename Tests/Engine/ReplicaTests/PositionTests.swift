import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Positions that clients supply")
struct PositionTests {
    private func milliseconds(_ count: UInt64) -> MonotonicTime { MonotonicTime.zero.advanced(byMilliseconds: count) }

    @Test("A position beyond the index of a later confirmed read round belongs to another history")
    func judged() {
        var positions = UnreachedPositions()
        let tokens = (0..<4).map { RequestToken(UInt64($0)) }
        positions.insert(tokens[0], LogIndex(90), at: milliseconds(0), before: 5)
        positions.insert(tokens[1], LogIndex(50), at: milliseconds(0), before: 5)
        positions.insert(tokens[2], LogIndex(91), at: milliseconds(1), before: 6)
        positions.insert(tokens[3], LogIndex(92), at: milliseconds(1), before: 6)
        positions.forget(tokens[3])
        #expect(positions.confirmed(4, at: LogIndex(60)) == [], "that round knows nothing of what came behind it")
        #expect(positions.confirmed(5, at: LogIndex(60)) == [tokens[0]])
        #expect(positions.confirmed(6, at: LogIndex(91)) == [], "it has been written meanwhile")
        #expect(positions.confirmed(7, at: LogIndex(1)) == [])
    }

    @Test("The leader is asked only about positions that stay unreached for some time")
    func doubtful() {
        var positions = UnreachedPositions()
        positions.insert(RequestToken(1), LogIndex(50), at: milliseconds(0), before: 1)
        positions.insert(RequestToken(2), LogIndex(60), at: milliseconds(200), until: milliseconds(1_500), before: 1)
        func areDoubtful(_ time: UInt64, _ applied: UInt64) -> Bool {
            positions.areDoubtful(at: milliseconds(time), applied: LogIndex(applied), afterMilliseconds: 1_000)
        }
        #expect(!areDoubtful(999, 49))
        #expect(areDoubtful(1_000, 49))
        #expect(!areDoubtful(1_100, 50), "the first was reached")
        #expect(areDoubtful(1_200, 50))
        #expect(!areDoubtful(1_500, 50), "nobody waits for the second any more")
    }

    @Test("A subscription or read with a position beyond the leader's log fails with position-gone at any server")
    func otherHistory() {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        world.command(leader, write(1), 1)
        world.settle()
        let strange = Position(index: 5_000, ordinal: 2)
        for server in 0..<3 {
            let stream = world.token()
            world.pass(server) { $0.subscribe(stream, space: "s", template: nil, after: strange) }
            let read = world.query(server, count(), .sequential(strange))
            world.run(milliseconds: 900)
            #expect(world.servers[server].ended[stream] == nil && world.reply(server, read) == nil)
            world.run(milliseconds: 300)
            #expect(world.servers[server].ended[stream]?.code == .positionGone)
            #expect(world.servers[server].ended[stream]?.message.contains("5000.2 is ahead of all") == true)
            #expect(world.failure(server, read) == .positionGone)
            #expect(world.replyCount(server, read) == 1)
        }
    }

    @Test("A server that is merely behind never reports position-gone, with or without a leader")
    func behind() {
        var world = World(3)
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(leader)
        let id = NodeID(UInt64(follower + 1))
        // The follower gets no entry, but hears everything else.
        world.loses = { letter in
            guard letter.to == id, case .raft(let message)? = letter.message else { return false }
            if case .appendRequest(let request) = message.body { return !request.entries.isEmpty }
            return false
        }
        world.command(leader, write(1), 1)
        world.settle()
        let position = world.servers[leader].replica.position
        let stream = world.token()
        world.pass(follower) { $0.subscribe(stream, space: "s", template: nil, after: position) }
        let read = world.query(follower, count(), .sequential(position))
        world.run(milliseconds: 2_500)
        #expect(world.servers[follower].ended[stream] == nil && world.reply(follower, read) == nil)
        world.heal()
        world.run(milliseconds: 1_000)
        #expect(world.reply(follower, read) == .count(1))
        world.command(leader, write(2), 2)
        world.settle()
        #expect(world.events(follower, stream) == [2] && world.servers[follower].ended[stream] == nil)

        world.isolate(follower)
        let ahead = Position(index: position.index + 1_000, ordinal: 0)
        let alone = world.query(follower, count(), .sequential(ahead))
        world.run(milliseconds: 4_500)
        #expect(world.failure(follower, alone) == .noLeader)
    }

    @Test("A read that times out on a lagging server reports that its log index was not reached")
    func catchingUp() {
        var world = World(3) {
            $0.snapshotEntries = 20
            $0.trailingEntries = 2
        }
        let leader = world.elect()
        let away = world.followers[0]
        world.open(leader, timeout: 3_600_000)
        world.crash(away)
        for number in 1...60 {
            world.command(leader, write(Int64(number)), UInt64(number))
            world.settle()
        }
        world.servers[away].loadingIsSlow = true
        world.restart(away)
        for _ in 0..<300 where world.servers[away].toLoad == nil { world.run(milliseconds: 10) }
        let read = world.query(away, count())
        world.asksElsewhere = true
        let other = world.query(away, count())
        world.run(milliseconds: 4_200)
        #expect(world.failure(away, read) == .busy)
        #expect(world.failure(away, other) == .noLeader, "who knows other servers goes there")
        guard case .failed(let failure)? = world.reply(away, read) else { return }
        #expect(failure.message.contains("has not reached log index"))
    }
}
