import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Servers that are cut off from the leader")
struct CutOffTests {
    /// Three servers, and a follower among them.
    private func begin() -> (World, follower: Int, other: Int) {
        var world = World(3)
        world.elect()
        let (follower, other) = (world.followers[0], world.followers[1])
        world.open(follower)
        // Everybody has told everybody how it is.
        world.run(milliseconds: 600)
        world.asksElsewhere = true
        return (world, follower, other)
    }

    @Test(
        "Clients of an isolated server are soon told to use another one; a gateway's callers are not"
    )
    func bothWays() {
        var (world, follower, other) = begin()
        world.isolate(follower)
        let sent = world.command(follower, write(1), 1)
        let asked = world.query(follower, count())
        world.asksElsewhere = false
        let gateways = world.command(follower, write(2), 2)
        world.run(milliseconds: 900)
        #expect(!world.servers[follower].replica.isCutOff, "that long an election may take")
        #expect(world.replyCount(follower, sent) == 0 && world.replyCount(follower, asked) == 0)
        world.run(milliseconds: 1_200)
        #expect(world.servers[follower].replica.isCutOff)
        #expect(world.failure(follower, sent) == .outcomeUnknown, "it was sent to a leader")
        #expect(world.failure(follower, asked) == .noLeader)
        #expect(world.replyCount(follower, gateways) == 0)
        let again = world.command(other, write(1), 1)
        world.settle()
        #expect(world.written(other, again) != nil)
        world.heal()
        world.run(milliseconds: 1_500)
        #expect(world.written(follower, gateways) != nil)
        #expect(!world.servers[follower].replica.isCutOff)
        #expect(world.servers[follower].replica.machine.tupleCount == 2)
    }

    @Test("Clients are told to use another server if theirs hears the leader but cannot reach it")
    func oneWay() {
        var (world, follower, other) = begin()
        let (id, leader) = (NodeID(UInt64(follower + 1)), world.servers[follower].replica.leader)
        world.loses = { $0.from == id }
        let sent = world.command(follower, write(1), 1)
        world.run(milliseconds: 2_000)
        #expect(world.servers[follower].replica.leader == leader && leader != nil)
        #expect(world.failure(follower, sent) == .outcomeUnknown)
        let late = world.command(follower, write(2), 2)
        #expect(world.failure(follower, late) == .noLeader, "it is refused at once, and certainly not done")
        #expect(!world.servers[other].replica.isCutOff)
        world.run(milliseconds: 9_000)
        #expect(
            world.servers.indices.filter { world.servers[$0].replica.timeUnheardByLeader > 10_000_000_000 } == [
                follower
            ])
        world.heal()
        // A status there, and one back.
        world.run(milliseconds: 600)
        #expect(!world.servers[follower].replica.isCutOff)
    }

    @Test("A follower does not count as cut off just because the leader is slow to answer its commands")
    func slowLeader() {
        var (world, follower, _) = begin()
        world.loses = { if case .forward? = $0.message { true } else { false } }
        let sent = world.command(follower, write(1), 1)
        world.run(milliseconds: 3_500)
        #expect(!world.servers[follower].replica.isCutOff)
        #expect(world.replyCount(follower, sent) == 0)
    }

    @Test("A restarted server does not count as cut off because of what its leader heard before the restart")
    func restarted() {
        var (world, follower, _) = begin()
        let id = NodeID(UInt64(follower + 1))
        world.crash(follower)
        world.run(milliseconds: 5_000)
        world.restart(follower)
        // It is heard a little late.
        world.loses = { if case .status? = $0.message { $0.from == id } else { false } }
        for _ in 0..<80 {
            world.run(milliseconds: 10)
            #expect(!world.servers[follower].replica.isCutOff)
        }
        let replica = world.servers[follower].replica
        let said = replica.peerStatuses.first { $0.id == replica.leader }?.status.echoHeld ?? 0
        #expect(said > 5_000_000_000, "what its leader says is of the life before")
    }

    @Test("A subscriber without events is sent to another server at its next heartbeat")
    func subscriber() {
        var (world, follower, _) = begin()
        let client = world.token()
        world.asksElsewhere = false
        let gateways = world.token()
        world.pass(follower) { replica in
            for token in [client, gateways] { replica.subscribe(token, space: "s", template: nil, after: nil) }
        }
        world.isolate(follower)
        world.run(milliseconds: 12_000)
        #expect(world.servers[follower].ended[client]?.code == .noLeader)
        #expect(world.servers[follower].ended[gateways] == nil)
    }

    @Test("A follower measures how long it has lacked what its leader has applied, but not while it is cut off")
    func timeBehind() throws {
        var (world, follower, _) = begin()
        let (leader, id) = (try #require(world.leader), NodeID(UInt64(follower + 1)))
        world.loses = { letter in
            guard letter.to == id, case .raft(let message)? = letter.message,
                case .appendRequest(let request) = message.body
            else { return false }
            return !request.entries.isEmpty
        }
        world.command(leader, write(1), 1)
        world.run(milliseconds: 3_000)
        #expect((2_500...3_000).contains(world.servers[follower].replica.timeBehindLeader / 1_000_000))
        world.isolate(follower)
        world.run(milliseconds: 2_000)
        #expect(world.servers[follower].replica.timeBehindLeader == 0)
    }
}
