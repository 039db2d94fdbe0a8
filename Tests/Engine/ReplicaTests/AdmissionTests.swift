import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Admission control")
struct AdmissionTests {
    private final class Counter { var count = 0 }

    private func sized(_ bytes: Int) -> Operation {
        .write(space: "s", tuple: Tuple([.bytes([UInt8](repeating: 1, count: bytes))]))
    }

    /// A cluster with an open session, whose followers store nothing.
    private func stalled() -> (world: World, leader: Int) {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        for follower in world.followers { world.servers[follower].diskIsStuck = true }
        return (world, leader)
    }

    private func loggedBytes(_ world: World, _ server: Int) -> Int {
        world.servers[server].entries.reduce(0) { $0 + $1.payload.count }
    }

    @Test("A slow command is appended once, however often and wherever clients repeat it")
    func once() {
        var (world, leader) = stalled()
        var tokens = [(leader, world.command(leader, sized(5_000), 1))]
        for follower in world.followers { tokens.append((follower, world.command(follower, sized(5_000), 1))) }
        world.run(milliseconds: 3_000)
        #expect(loggedBytes(world, leader) < 6_000)
        for follower in world.followers { world.servers[follower].diskIsStuck = false }
        world.run(milliseconds: 100)
        for (server, token) in tokens { #expect(world.written(server, token) != nil) }
    }

    @Test("A repetition of an applied command gets the first reply, and its operation stays out of the log")
    func shortened() {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        let first = world.command(leader, sized(50_000), 1)
        world.settle()
        let follower = world.followers[0]
        let again = world.command(follower, sized(50_000), 1)
        world.settle()
        #expect(world.written(leader, first) != nil && world.written(follower, again) == world.written(leader, first))
        #expect(loggedBytes(world, leader) < 51_000)
    }

    @Test("While nothing commits, every server refuses at once and says why, and it recovers by itself")
    func stall() {
        var (world, leader) = stalled()
        world.command(leader, write(1), 1)
        // For three seconds, a disk may only be slow.
        world.run(milliseconds: 3_600)
        for server in world.servers.indices {
            let token = world.command(server, write(2), UInt64(10 + server))
            #expect(world.failure(server, token) == .busy)
        }
        let followers = world.followers.map { world.servers[$0].replica.id }
        #expect(world.servers[leader].notices.contains(.overloaded(.followers(followers))))
        #expect(world.servers[world.followers[0]].replica.overloadCause == .leader(world.servers[leader].replica.id))
        for follower in world.followers { world.servers[follower].diskIsStuck = false }
        world.run(milliseconds: 50)
        let token = world.command(world.followers[0], write(3), 20)
        world.run(milliseconds: 2_300)
        #expect(world.written(world.followers[0], token) != nil)
        for server in world.servers {
            #expect(server.replica.overloadCause == nil && server.notices.last == .overloadEnded)
            #expect(server.replica.machine.tupleCount == 2, "no refused command was done")
        }
    }

    @Test(
        "The part of a burst that cannot be committed in time is refused, and never reaches the log",
        arguments: [true, false])
    func burst(atLeader: Bool) {
        var (world, leader) = stalled()
        let server = atLeader ? leader : world.followers[0]
        let tokens = (1...200).map { world.command(server, sized(50_000), $0) }
        world.run(milliseconds: 1_600)
        let refused = tokens.count { world.failure(server, $0) == .busy }
        #expect(refused >= 195)
        #expect(loggedBytes(world, leader) < 2 * CommandWindow.defaultRoom)
        for follower in world.followers { world.servers[follower].diskIsStuck = false }
        world.run(milliseconds: 200)
        #expect(world.servers[leader].replica.machine.tupleCount == 200 - refused)
    }

    @Test("A healthy cluster takes a whole burst", arguments: [true, false])
    func healthyBurst(atLeader: Bool) {
        var world = World(3)
        let leader = world.elect()
        let server = atLeader ? leader : world.followers[0]
        world.open(server)
        let tokens = (1...200).map { world.command(server, sized(50_000), $0) }
        world.run(milliseconds: 100)
        #expect(tokens.allSatisfy { world.written(server, $0) != nil })
    }

    @Test("A flood delays only its own flow, and a probe overtakes nothing")
    func fairQueue() {
        var queue = FairQueue()
        let (heavy, light) = (
            Flow(user: [1], session: nil, isSmall: false), Flow(user: [2], session: nil, isSmall: true)
        )
        let flows = [Flow](repeating: heavy, count: 3) + [.probes, light]
        for (number, flow) in flows.enumerated() {
            let key = CommandKey(session: SessionID(1), sequence: UInt64(number))
            let command = [UInt8](repeating: 0, count: flow == heavy ? 30_000 : 200)
            queue.append(.init(key: key, command: command, flow: flow, sender: NodeID(1), since: .zero))
        }
        #expect(queue.bytes(aheadOf: heavy) == queue.bytes && queue.bytes(aheadOf: light) < 1_000)
        #expect(flows.map { _ in queue.popFirst()?.key.sequence } == [4, 0, 1, 2, 3])
    }

    @Test("Waiting takes do not keep a follower's window full")
    func waitingTakes() {
        var world = World(3)
        world.elect()
        let follower = world.followers[0]
        world.open(follower)
        let template = Template([.literal(.string(String(repeating: "x", count: 1_000)))])
        for sequence in 1...1_000 as ClosedRange<UInt64> {
            world.command(follower, .take(space: "s", template: template, timeout: .forever, holds: true), sequence)
        }
        world.run(milliseconds: 100)
        #expect(world.servers[follower].replica.machine.waiterCount == 1_000)
    }

    @Test("A follower that is behind does not send a command again, refuses new ones, and says why")
    func behind() {
        var world = World(3)
        world.elect()
        let follower = world.followers[0]
        world.open(follower)
        let (id, copies) = (world.servers[follower].replica.id, Counter())
        // Heartbeats that overtake the entries still arrive.
        world.loses = { letter in
            if case .forward? = letter.message, letter.bytes.count > 5_000 { copies.count += 1 }
            guard case .raft(let message)? = letter.message, case .appendRequest(let request) = message.body else {
                return false
            }
            return letter.to == id && !request.entries.isEmpty && copies.count > 0
        }
        world.command(follower, sized(5_000), 1)
        world.run(milliseconds: 3_500)
        #expect(copies.count == 1)
        let next = world.command(follower, write(1), 2)
        #expect(world.failure(follower, next) == .busy)
        #expect(world.servers[follower].replica.overloadCause == .behind)
        #expect(world.servers[world.followers[1]].replica.overloadCause == nil)
    }

    @Test("A follower counts its earlier commands against the window when the same server leads again")
    func sameLeaderAgain() {
        var world = World(3)
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(follower)
        let (id, bytes) = (world.servers[leader].replica.id, Counter())
        // The commands and probes are held up, and the follower hears no heartbeat for a while, several times.
        for round in 0..<8 {
            world.loses = { letter in
                guard case .forward? = letter.message else {
                    return round % 2 == 1 && letter.from == id && letter.to.rawValue == follower + 1
                }
                bytes.count += letter.bytes.count
                return true
            }
            if round == 0 { world.command(follower, sized(50_000), 1) }
            world.run(milliseconds: round % 2 == 1 ? 700 : 100)
        }
        #expect(
            world.servers[follower].notices.count {
                $0 == .leaderChanged(id, world.servers[leader].replica.status.term)
            } >= 3)
        #expect(bytes.count < 60_000)
    }

    @Test("A follower does not wait for entries that the leader no longer has")
    func shorterLog() {
        var lag = ApplyLag()
        let start = MonotonicTime(nanoseconds: 1_000_000_000)
        lag.leaderHas(LogIndex(1_000), at: start)
        lag.leaderHas(LogIndex(900), at: start)
        let measured = lag.measure(applied: LogIndex(900), at: start.advanced(byMilliseconds: 5_000))
        #expect(measured == 0)
    }

    @Test("A long command that is refused after an earlier sending ends at once, with its outcome unknown")
    func refusedLongCommand() {
        var world = World(3)
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(follower)
        let id = world.servers[leader].replica.id
        world.loses = { if case .forward? = $0.message { true } else { false } }
        let token = world.command(follower, sized(900_000), 1)
        world.run(milliseconds: 100)
        world.pass(follower) { $0.connectionLost(id) }
        world.run(milliseconds: 1_500)
        world.pass(follower) { $0.receiveRefused([CommandKey(session: SessionID(1), sequence: 1)]) }
        #expect(world.failure(follower, token) == .outcomeUnknown)
    }

    @Test("A leader proposes the end of a lease once, however long the commit takes")
    func expiry() {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        world.command(leader, .writeLeased(space: "s", tuple: Tuple([.int(1)]), leaseMilliseconds: 100), 1)
        world.settle()
        for follower in world.followers { world.servers[follower].diskIsStuck = true }
        let last = world.servers[leader].replica.status.last
        world.run(milliseconds: 3_000)
        #expect(world.servers[leader].replica.status.last == last.next)
    }
}
