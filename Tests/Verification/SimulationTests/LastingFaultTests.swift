import ByteCoding
import Raft
import Testing
import TupleSpace

@testable import Replica
@testable import Simulation

/// With the settings of real servers, over links of 8 Mbit/s.
@Suite("The cluster works while a fault lasts")
struct LastingFaultTests {
    private func cluster(
        servers: Int = 3, _ mutations: Mutations = [], replica: ReplicaMutations = [],
        _ adjust: (inout ReplicaSettings) -> Void = { _ in }
    ) throws -> (cluster: SimulatedCluster, leader: Int) {
        let cluster = SimulatedCluster.scripted(servers: servers) { settings in
            settings = ReplicaSettings()
            (settings.raft.mutations, settings.mutations) = (mutations, replica)
            adjust(&settings)
        }
        return (cluster, try #require(cluster.awaitLeader()))
    }

    private func transfers(_ cluster: SimulatedCluster) -> UInt64 {
        cluster.servers.reduce(0) { $0 + ($1.process?.replica.counters.transfersBegun ?? 0) }
    }

    @Test("A leader with a slow link hands over once, and blames itself", arguments: [true, false])
    func slowLeader(isUplink: Bool) throws {
        let (cluster, leader) = try cluster()
        cluster.checkSlowMachine(isUplink ? .uplink(of: leader, 12_500) : .downlink(of: leader, 12_500))
        #expect(cluster.violationText == nil)
        #expect(cluster.leader != leader && transfers(cluster) == 1)
        #expect(cluster.servers.map { $0.process?.replica.overloadCause } == (0..<3).map { $0 == leader ? .link : nil })
    }

    @Test("A leader hands over although the result of a link test waits in the queue of its slow downlink")
    func lateResult() throws {
        let (cluster, leader) = try cluster()
        cluster.beginSteadyLoad(bytes: 4_000)
        cluster.run(milliseconds: 2_000)
        cluster.slowLinks(bytesPerSecond: 20_000) { _, to in to == leader }
        // A router's queue fills gradually, and delays urgent messages too.
        for delay in stride(from: UInt64(100), through: 1_500, by: 100) {
            for follower in 0..<3 where follower != leader {
                cluster.setDistance(from: follower, to: leader, milliseconds: delay)
            }
            cluster.run(milliseconds: 100)
        }
        cluster.run(milliseconds: 8_500)
        cluster.checkWrites(for: 4_000, within: 1_000, "the followers' writes succeed") { $0 != leader }
        #expect(cluster.violationText == nil)
        #expect(cluster.leader != leader && transfers(cluster) == 1)
    }

    @Test("A follower with a slow link moves no leader", arguments: [true, false])
    func slowFollower(isUplink: Bool) throws {
        let (cluster, leader) = try cluster()
        let follower = (leader + 1) % 3
        cluster.checkSlowMachine(isUplink ? .uplink(of: follower, 12_500) : .downlink(of: follower, 12_500))
        #expect(cluster.violationText == nil)
        #expect(cluster.leader == leader && transfers(cluster) == 0)
        #expect(cluster.servers[follower].process?.replica.overloadCause == (isUplink ? .link : .behind))
    }

    @Test("A follower with a slow disk gets entries during its syncs, and answers its clients")
    func slowFollowerDisk() throws {
        let (cluster, leader) = try cluster()
        cluster.beginSteadyLoad(bytes: 100)
        // The requests that may be in flight last for less than a second at this rate.
        cluster.load?.interval = 10_000_000
        cluster.setWriteDelay((leader + 1) % 3, milliseconds: 2_000...2_000)
        cluster.checkWrites(for: 9_000, within: 1_000, "all writes succeed") { _ in true }
        #expect(cluster.violationText == nil)
    }

    @Test("A flood waits only briefly for a follower whose own link is slow")
    func floodBesideSlowFollower() throws {
        func written(_ mutations: ReplicaMutations) throws -> Int {
            let (cluster, leader) = try cluster(replica: mutations)
            cluster.beginSteadyLoad(bytes: 20_000)
            cluster.slowLinks(bytesPerSecond: 150_000)
            cluster.slowLinks(bytesPerSecond: 10_000) { _, to in to == (leader + 1) % 3 }
            cluster.run(milliseconds: 30_000)
            let load = try #require(cluster.load)
            return load.writes.count(where: load.isDone)
        }
        let (waiting, ignoring) = (try written([]), try written(.stragglersAreIgnored))
        #expect(ignoring > 100 && waiting * 10 >= ignoring * 8, "\(waiting) writes instead of \(ignoring)")
    }

    @Test("A follower with a small share of the uplink answers its clients, even if the majority commits in time")
    func stragglerBesideTimelyMajority() throws {
        let (cluster, leader) = try cluster()
        cluster.beginSteadyLoad(bytes: 500)
        cluster.load?.interval = 200_000_000
        let heavy = SteadyLoad(client: cluster.addScriptedClient(), bytes: 0, random: cluster.random.fork())
        cluster.slowLinks(bytesPerSecond: 100_000)
        let weights: [UInt64] = (0..<3).map { $0 == (leader + 1) % 3 ? 1 : 4 }
        cluster.sharedUplinks = SharedUplinks(bytesPerSecond: 200_000, weights: weights)
        // 120 kB a second, of which one follower can get 160 and the other 40.
        for _ in 0..<48 {
            heavy.write(30_000, at: leader, in: cluster)
            cluster.run(milliseconds: 250)
        }
        cluster.checkWrites(for: 2_000, within: 2_000, "all writes succeed") { _ in true }
        let load = try #require(cluster.load)
        let early = load.writes.filter { $0.begunAt < cluster.now - 4_000_000_000 }
        #expect(cluster.violationText == nil && early.count > 50 && early.allSatisfy(load.isDone))
    }

    @Test("Two followers with small shares of the uplink answer their clients during a flood of short writes")
    func twoStragglers() throws {
        let (cluster, leader) = try cluster(servers: 5)
        var weights: [UInt64] = [1, 2, 4, 4]
        weights.insert(2, at: leader)
        cluster.checkFlood(Flood(speed: 100_000, bytes: 2_000, weights: weights))
        #expect(cluster.violationText == nil)
    }

    @Test("A follower that waits for a snapshot repeats a command for which it had no connection")
    func unconnectedWhileBehind() throws {
        let (cluster, leader) = try cluster {
            ($0.snapshotEntries, $0.trailingEntries, $0.snapshotBytesPerSecond) = (10, 0, 0)
        }
        let (late, client) = ((leader + 1) % 3, cluster.addScriptedClient())
        cluster.crash(late)
        cluster.beginSteadyLoad(bytes: 100)
        cluster.run(milliseconds: 3_000)
        cluster.load?.stop(in: cluster)
        cluster.restart(late)
        cluster.run(milliseconds: 500)
        var unsent: [UInt8]?
        cluster.drops = { message, _, _ in
            guard unsent == nil, case .forward = message else { return false }
            var writer = ByteWriter()
            message.encode(into: &writer)
            unsent = writer.take()
            return true
        }
        let take = Operation.take(space: "jobs", template: Template([.any]), timeout: .forever, holds: false)
        _ = cluster.begin(take, by: client, at: late, once: true)
        cluster.run(upTo: 100) { _ in unsent != nil }
        let message = ReplicaEffects.PeerBytes(to: cluster.id(leader), bytes: try #require(unsent), haste: .ordered)
        cluster.servers[late].process?.replica.lackedConnection(for: message)
        #expect(cluster.run(upTo: 2_000) { $0.machine(leader)?.waiterCount == 1 })
        #expect(cluster.commit - cluster.appliedIndex(late) > 10)
    }

    @Test("If all links are slow, the leader stays, and tests the others less and less often")
    func backOff() throws {
        let (cluster, leader) = try cluster()
        var tests = 0
        cluster.drops = { message, _, _ in
            if case .linkTest(let test) = message, case .request = test.content { tests += 1 }
            return false
        }
        cluster.checkSlowMachine(.allLinks(25_000))
        let early = tests
        cluster.run(milliseconds: 20_000)
        #expect(cluster.violationText == nil && cluster.leader == leader)
        #expect(early > 0 && tests - early < early, "\(early) tests, then \(tests - early)")
    }

    @Test("With slow disks everywhere, all writes succeed without an election", arguments: [1, 2, 3, 5], [800, 2_000])
    func slowDisks(servers: Int, sync: Int) throws {
        let (cluster, _) = try cluster(servers: servers)
        let before = cluster.elections
        cluster.checkSlowMachine(.allDisks(UInt64(sync), losesLeader: false))
        #expect(cluster.violationText == nil && cluster.elections == before)
    }

    @Test("A server with a fast disk waits for a majority with slow ones, and names them")
    func slowMajority() throws {
        let (cluster, leader) = try cluster()
        let slow = [leader, (leader + 1) % 3]
        cluster.beginSteadyLoad(bytes: 500)
        cluster.run(milliseconds: 1_000)
        cluster.load?.interval = 1_000_000_000
        for server in slow { cluster.setWriteDelay(server, milliseconds: 2_000...2_000) }
        cluster.checkWrites(for: 15_000, within: 8_000, "all writes succeed") { _ in true }
        #expect(cluster.violationText == nil && cluster.leader == leader)
        #expect(cluster.servers[(leader + 2) % 3].process?.replica.slowDisks == slow.map(cluster.id).sorted())
    }

    @Test("A candidate with a fast disk waits for the votes of slow ones")
    func slowVoters() throws {
        let (cluster, leader) = try cluster()
        cluster.run(milliseconds: 500)
        cluster.setWriteDelay((leader + 1) % 3, milliseconds: 2_000...2_000)
        cluster.crash(leader)
        #expect(cluster.awaitLeader(within: 15_000) != nil)
    }

    @Test("A snapshot that takes longer than several later ones is sent once")
    func slowSnapshot() throws {
        func catchesUp(_ mutations: ReplicaMutations) throws -> Bool {
            let (cluster, leader) = try cluster(replica: mutations) {
                ($0.snapshotEntries, $0.trailingEntries) = (40, 4)
            }
            let (late, client) = ((leader + 1) % 3, cluster.addScriptedClient())
            cluster.crash(late)
            // With their events, these make a snapshot of 400 kB. The simulated disk reads its pieces out of order, so it takes about 30 s.
            for number in 0..<5 {
                let tuple = Tuple([.bytes([UInt8](repeating: 1, count: 40_000)), .int(Int64(-number))])
                _ = cluster.reply(
                    to: cluster.begin(.write(space: "big", tuple: tuple), by: client, at: leader), of: client)
            }
            cluster.beginSteadyLoad(bytes: 100)
            cluster.run(milliseconds: 5_000)
            cluster.slowLinks(bytesPerSecond: 50_000) { _, to in to == late }
            cluster.restart(late)
            return cluster.run(upTo: 60_000) { $0.commit - $0.appliedIndex(late) < 5 }
        }
        #expect(try catchesUp([]))
        #expect(try !catchesUp(.compactionIgnoresCatchUps))
    }
}
