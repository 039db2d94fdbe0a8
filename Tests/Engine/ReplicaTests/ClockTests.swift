import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("One wrong clock does not change the time")
struct ClockTests {
    private static let hour: UInt64 = 3_600_000
    private static let right: UInt64 = 1_700_000_000_000
    /// 2002 and 2099, and two that are not so far off.
    static let wrongOffsets: [UInt64] = [1_009_843_200_000, 4_070_908_800_000, right - hour, right + hour]

    private func write(_ number: Int64) -> TupleSpace.Operation {
        .write(space: "s", tuple: Tuple([.int(number)]))
    }

    /// Writes a tuple at a server.
    /// - Returns: by how many milliseconds its time is later than the right one; nil if it was not written.
    private func error(_ world: inout World, at i: Int, _ sequence: UInt64) -> Int64? {
        let token = world.command(i, write(1), sequence)
        world.settle()
        world.run(milliseconds: 200)
        guard let id = world.written(i, token) else { return nil }
        let times = Set(
            world.servers.filter { !$0.isDown }.map { $0.replica.machine.corrections.time(of: id) })
        guard let time = times.first, times.count == 1 else { return nil }
        return Int64(time) - Int64(Self.right + world.milliseconds)
    }

    private func isRight(_ error: Int64?) -> Bool { error.map { $0.magnitude < 1_500 } ?? false }

    private func lead(_ world: inout World, _ i: Int) {
        guard world.leader != i else { return }
        _ = world.ask(i, .transfer(to: NodeID(UInt64(i + 1))))
        world.run(milliseconds: 1_000)
        #expect(world.leader == i)
    }

    @Test("even if it is the leader's, from a new cluster's first entry on", arguments: wrongOffsets)
    func firstEntry(offset: UInt64) {
        for mutations in [[], .leaderTrustsItsClock] as [ReplicaMutations] {
            var world = World(3, featureLevel: 1) { $0.mutations = mutations }
            // Find the server that will be the first leader.
            let leader = World(3, featureLevel: 1).firstLeader
            world.servers[leader].wallOffset = offset
            #expect(world.elect() == leader)
            world.open(leader)
            #expect(isRight(error(&world, at: leader, 1)) == mutations.isEmpty)
        }
    }

    @Test("even if its server leads later, or it is set while that server leads", arguments: wrongOffsets)
    func laterLeader(offset: UInt64) {
        var world = World(3)
        let first = world.elect()
        let other = (first + 1) % 3
        world.open(first)
        world.servers[other].wallOffset = offset
        world.run(milliseconds: 100)
        lead(&world, other)
        #expect(isRight(error(&world, at: other, 1)))
        world.servers[other].wallOffset = Self.right
        world.run(milliseconds: 50)
        #expect(isRight(error(&world, at: other, 2)))
        world.servers[other].wallOffset = offset
        #expect(isRight(error(&world, at: other, 3)))
    }

    @Test("even while only two of three servers are up", arguments: wrongOffsets)
    func twoOfThree(offset: UInt64) {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        world.run(milliseconds: 2_000)
        let (wrong, down) = ((leader + 1) % 3, (leader + 2) % 3)
        world.crash(down)
        world.servers[wrong].wallOffset = offset
        world.run(milliseconds: 2_000)
        #expect(isRight(error(&world, at: leader, 1)))
        lead(&world, wrong)
        #expect(isRight(error(&world, at: wrong, 2)))
    }

    @Test("After a restart with one wrong clock and one server down, the time continues from the log")
    func restartsBesideWrongClock() {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        #expect(isRight(error(&world, at: leader, 1)))
        let (wrong, down) = ((leader + 1) % 3, (leader + 2) % 3)
        world.crash(down)
        world.servers[wrong].wallOffset -= Self.hour
        for i in [leader, wrong] { world.crash(i) }
        for i in [leader, wrong] { world.restart(i) }
        let new = world.elect()
        world.run(milliseconds: 1_500)
        // The time without a leader is missing from the cluster's clock.
        #expect(error(&world, at: new, 2).map { (-10_000...1_500).contains($0) } ?? false)
        world.restart(down)
        world.run(milliseconds: 2_000)
        #expect(isRight(error(&world, at: new, 3)))
    }

    @Test("When all machines have slept, the time is right from the first entry on")
    func sleep() {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        world.run(milliseconds: 2_000)
        // Their monotonic clocks stood still.
        for i in world.servers.indices { world.servers[i].wallOffset += Self.hour }
        let shift = Int64(Self.hour)
        #expect(isRight(error(&world, at: leader, 1).map { $0 - shift }))
    }

    @Test("A server alone follows its own clock, but not to a time before there was any release")
    func single() {
        var world = World(1)
        world.elect()
        world.open(0)
        #expect(isRight(error(&world, at: 0, 1)))
        for offset in [Self.right + Self.hour, Self.right - Self.hour] {
            world.servers[0].wallOffset = offset
            #expect(isRight(error(&world, at: 0, offset).map { $0 + Int64(Self.right) - Int64(offset) }))
        }
        // Its battery is empty.
        world.servers[0].wallOffset = Self.right
        #expect(isRight(error(&world, at: 0, 2)))
        world.crash(0)
        world.servers[0].wallOffset = Self.wrongOffsets[0]
        world.restart(0)
        world.elect()
        world.run(milliseconds: 3_000)
        #expect(error(&world, at: 0, 3).map { (-10_000...1_500).contains($0) } ?? false)
        #expect(world.servers[0].notices.contains { if case .clockIsWrong = $0 { true } else { false } })
    }

    @Test("The log names the wrong clock, by how much it is wrong, and when it is right again")
    func notices() {
        var world = World(3)
        let leader = world.elect()
        let wrong = (leader + 1) % 3
        let id = NodeID(UInt64(wrong + 1))
        world.run(milliseconds: 2_000)
        func told(_ i: Int) -> [Notice] {
            world.servers[i].notices.filter {
                switch $0 {
                case .clockIsWrong, .clockIsRight: true
                default: false
                }
            }
        }
        #expect(world.servers.indices.allSatisfy { told($0).isEmpty })
        world.servers[wrong].wallOffset += Self.hour
        world.run(milliseconds: 5_000)
        for i in world.servers.indices {
            #expect(told(i).count == 1)
            guard case .clockIsWrong(id, let ahead, isCertain: true)? = told(i).first else {
                Issue.record("\(told(i))")
                return
            }
            #expect((ahead - Int64(Self.hour)).magnitude < 100)
            #expect(world.servers[i].replica.clockDeviation(of: id) == ahead)
        }
        world.servers[wrong].wallOffset -= Self.hour
        world.run(milliseconds: 5_000)
        #expect(world.servers.indices.allSatisfy { told($0).last == .clockIsRight(id) && told($0).count == 2 })
    }

    @Test("With two servers it is unknown which clock is right: that is reported, and the time continues as before")
    func two() {
        var world = World(2)
        let leader = world.elect()
        world.open(leader)
        world.run(milliseconds: 2_000)
        world.servers[leader].wallOffset += Self.hour
        world.run(milliseconds: 6_000)
        #expect(isRight(error(&world, at: leader, 1)))
        #expect(
            world.servers[1 - leader].notices.contains {
                if case .clockIsWrong(_, _, isCertain: false) = $0 { true } else { false }
            })
    }

    @Test("A new leader that knows all clocks does not wait for them, even if no majority agrees")
    func evenSplit() throws {
        var world = World(4)
        for i in [0, 1] { world.servers[i].wallOffset += Self.hour }
        let first = world.elect()
        world.run(milliseconds: 2_000)
        world.crash(first)
        let leader = world.elect()
        try #require(!world.servers[leader].replica.hasSettledTime)
        let began = world.milliseconds
        let token = world.command(leader, .openSession(timeoutMilliseconds: 60_000), 0)
        world.settle()
        #expect(world.reply(leader, token) == .done && world.milliseconds - began < 100)
    }

    @Test("Earlier releases are sent no clock messages, and writes do not wait for their clocks")
    func earlierReleases() {
        let old = FeatureLevels.shares
        var world = World(3, featureLevel: old) { $0.raft.supportedFeatureLevel = old }
        world.elect()
        world.settings.raft.supportedFeatureLevel = FeatureLevels.highest
        world.crash(0)
        world.restart(0)
        var told = false
        world.loses = { letter in
            if case .clock? = letter.message { told = true }
            return false
        }
        world.elect()
        world.run(milliseconds: 2_000)
        lead(&world, 0)
        let token = world.command(0, .openSession(timeoutMilliseconds: 60_000), 0)
        world.settle()
        #expect(world.reply(0, token) == .done && !told)
    }
}

extension World {
    /// The same world always elects the same.
    fileprivate var firstLeader: Int {
        var world = self
        return world.elect()
    }
}
