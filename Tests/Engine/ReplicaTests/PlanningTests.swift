import Raft
import Testing
import TupleSpace

@testable import Replica

extension World {
    /// Lets time pass while every server sleeps until its next pass is due, or a message comes.
    /// - Returns: how often all servers together woke by themselves.
    mutating func sleep(milliseconds count: UInt64) -> Int {
        let end = milliseconds + count
        var wakes = 0
        while true {
            var due: [(at: UInt64, server: Int)] = []
            for i in servers.indices where !servers[i].isDown {
                // A server plans after its last pass. The passes of others do not put off its next one.
                let last = servers[i].replica.now
                due.append((last.nanoseconds / 1_000_000 + UInt64(servers[i].replica.planPass(at: last)), i))
            }
            guard let next = due.min(by: { ($0.at, $0.server) < ($1.at, $1.server) }), next.at <= end else { break }
            milliseconds = max(milliseconds, next.at)
            wakes += 1
            pass(next.server)
            settle()
        }
        milliseconds = max(milliseconds, end)
        return wakes
    }
}

/// Every task runs on time, although no server wakes without a reason.
@Suite("Sleeping until something is due")
struct PlanningTests {
    private func world(_ count: Int = 3, _ mutations: ReplicaMutations = []) -> (World, leader: Int) {
        var world = World(count) { $0.mutations = mutations }
        let leader = world.elect()
        world.open(leader, timeout: 3_600_000)
        _ = world.sleep(milliseconds: 3_000)
        return (world, leader)
    }

    @Test("Idle servers hardly wake, and keep their leader")
    func idle() {
        var (world, leader) = world()
        let (term, last) = (world.servers[leader].replica.status.term, world.servers[leader].replica.status.last)
        let wakes = world.sleep(milliseconds: 60_000)
        #expect(wakes < 60 * 35, "the leader's heartbeats, and whatever the others do by themselves")
        #expect(world.servers[leader].replica.status.term == term)
        #expect(world.servers[leader].replica.status.last == last)
        #expect(world.servers.allSatisfy { !$0.replica.isCutOff && $0.replica.clocksAgree })
        var (alone, _) = self.world(1)
        let wakesAlone = alone.sleep(milliseconds: 60_000)
        #expect(wakesAlone < 60 * 5)
    }

    @Test(
        "A leader that dies is replaced within 400 ms, although the servers sleep", arguments: 0..<10 as Range<UInt64>)
    func election(moment: UInt64) {
        var (world, leader) = world()
        _ = world.sleep(milliseconds: moment * 130)
        let followers = world.followers
        world.crash(leader)
        for follower in followers {
            world.pass(follower) { $0.connectionLost(NodeID(UInt64(leader + 1))) }
        }
        _ = world.sleep(milliseconds: 400)
        #expect(world.leader != nil)
    }

    @Test("A leader that falls silent is replaced when the first timeout ends", arguments: 0..<10 as Range<UInt64>)
    func electionAfterSilence(moment: UInt64) throws {
        var (world, leader) = world()
        _ = world.sleep(milliseconds: moment * 130)
        let first = try #require(world.followers.compactMap { world.servers[$0].replica.raft.nextElection }.min())
        let timeout = first.since(world.now) / 1_000_000
        // A resting leader's followers choose their timeouts between 300 and 600 ms.
        #expect(timeout < 600)
        world.crash(leader)
        _ = world.sleep(milliseconds: timeout + 5)
        #expect(world.leader != nil)
    }

    @Test("Time-outs of takes and reads, and leases, end in time")
    func deadlines() {
        var (world, leader) = world()
        let follower = world.followers[0]
        let taken = world.command(leader, take(.milliseconds(1_234), 7), 1)
        let read = world.query(follower, read(8), .local, timeout: .milliseconds(1_234))
        world.command(leader, .writeLeased(space: "s", tuple: Tuple([.int(9)]), leaseMilliseconds: 1_234), 2)
        world.settle()
        #expect(world.servers[leader].replica.machine.leaseCount == 1)
        _ = world.sleep(milliseconds: 1_200)
        #expect(world.reply(leader, taken) == nil && world.reply(follower, read) == nil)
        _ = world.sleep(milliseconds: 100)
        #expect(world.reply(leader, taken) == .noMatch && world.reply(follower, read) == .noMatch)
        #expect(world.servers[leader].replica.machine.leaseCount == 0)
    }

    @Test("A single server, which nothing else wakes, ends a take in time")
    func deadlineAlone() {
        func endsInTime(_ mutations: ReplicaMutations) -> Bool {
            var (world, leader) = self.world(1, mutations)
            let taken = world.command(leader, take(.milliseconds(1_234), 7), 1)
            world.settle()
            _ = world.sleep(milliseconds: 1_240)
            return world.reply(leader, taken) == .noMatch
        }
        #expect(endsInTime([]))
        #expect(!endsInTime(.deadlinesNotPlanned))
    }

    @Test("A session lives while a follower gets its keep-alives, and expires when they stop")
    func sessions() {
        var (world, leader) = world()
        let follower = world.followers[0]
        world.open(follower, session: 2, timeout: 2_000)
        for _ in 0..<10 {
            world.pass(follower) { $0.keepAlive(SessionID(2)) }
            _ = world.sleep(milliseconds: 600)
        }
        #expect(world.servers[leader].replica.machine.sessionCount == 2)
        _ = world.sleep(milliseconds: 3_000)
        #expect(world.servers[leader].replica.machine.sessionCount == 1)
    }

    @Test("A server without a leader sleeps although its clients' sessions are alive")
    func sessionsWithoutLeader() {
        var (world, leader) = world()
        let (follower, other) = (world.followers[0], world.followers[1])
        world.crash(leader)
        world.crash(other)
        _ = world.sleep(milliseconds: 2_000)
        world.pass(follower) { $0.keepAlive(SessionID(1)) }
        let wakes = world.sleep(milliseconds: 10_000)
        #expect(wakes < 10 * 50)
    }

    @Test("A request that the leader never got is sent again")
    func lost() {
        var (world, _) = world()
        let follower = world.followers[0]
        world.open(follower, session: 2)
        world.loses = { if case .forward? = $0.message { true } else { false } }
        let written = world.command(follower, write(1), session: 2, 1)
        world.settle()
        world.heal()
        _ = world.sleep(milliseconds: 1_200)
        #expect(world.written(follower, written) != nil)
    }

    @Test("A server that was paused until its election is due first hears what the leader sent meanwhile")
    func pauseBeforeElection() throws {
        var (world, _) = world()
        let follower = world.followers[0]
        func wait(milliseconds: UInt64) {
            _ = world.servers[follower].replica.planPass(at: world.now)
            world.milliseconds += milliseconds
            world.pass(follower)
        }
        func untilElection() throws -> UInt64 {
            try #require(world.servers[follower].replica.raft.nextElection).since(world.now) / 1_000_000
        }
        while try untilElection() > 100 { wait(milliseconds: 40) }
        wait(milliseconds: try untilElection() + 20)
        #expect(world.servers[follower].replica.leader != nil)
        // If there was nothing to hear, the election follows at once.
        for _ in 0..<6 { wait(milliseconds: 5) }
        #expect(world.servers[follower].replica.leader == nil)
    }

    @Test("A process counts as paused only if it missed the time that was planned")
    func standstill() {
        var standstill = Standstill()
        func time(_ milliseconds: UInt64) -> MonotonicTime { MonotonicTime(nanoseconds: milliseconds * 1_000_000) }
        standstill.awaits(passAt: time(1_200))
        let afterSleep = standstill.pass(at: time(1_210), after: time(1_000))
        #expect(!afterSleep && !standstill.isRecent)
        standstill.awaits(passAt: time(1_400))
        let afterPause = standstill.pass(at: time(1_460), after: time(1_210))
        #expect(afterPause && standstill.isRecent)
    }
}

/// The leader tells followers of a commit at once only if one of their clients waits for it.
@Suite("Announcing commits")
struct AnnouncementTests {
    /// The messages of the leader that have no entries, from a write to its answer.
    private func announcements(takeAt place: (World) -> Int) -> (count: Int, isAnswered: Bool) {
        var world = World(3)
        let leader = world.elect()
        let taker = place(world)
        world.open(leader)
        world.open(taker, session: 2)
        let taken = world.command(taker, take(), session: 2, 1)
        world.run(milliseconds: 100)
        world.command(leader, write(5), 1)
        var count = 0
        let before = world.milliseconds
        // Time does not pass, so that no timeout ends.
        for _ in 0..<20 {
            for i in world.servers.indices { world.sync(i) }
            let letters = world.network
            world.network = []
            for letter in letters {
                if case .raft(let message)? = letter.message, case .appendRequest(let request) = message.body,
                    request.entries.isEmpty
                {
                    count += 1
                }
                world.deliver(letter)
            }
        }
        #expect(world.milliseconds == before)
        return (count, world.found(taker, taken) == 5)
    }

    @Test("A take that waits at a follower is answered at once, and one at the leader costs no message")
    func takes() {
        #expect(announcements { $0.followers[0] } == (2, true))
        #expect(announcements { $0.leader ?? 0 } == (0, true))
    }
}
