import Raft
import Replica

/// Runs with a steady load, in which links and disks are too slow for a while, and bursts arrive.
extension SimulatedCluster {
    /// The speeds without a fault, in bytes per second. The steady load needs at most a fifth of a link.
    static let defaultLinkSpeed: UInt64 = 1_000_000
    static let defaultDiskSpeed: UInt64 = 8_000_000
    /// The nanoseconds after the last fault from which on every write must succeed.
    private static let recoveryBound: UInt64 = 5_000_000_000
    /// The writes of this many milliseconds are checked, and each has one second for its answer.
    private static let checkedMilliseconds: UInt64 = 1_500

    /// Limits all links and disks to their usual speed, and begins a load of 20 writes a second.
    package func beginSteadyLoad(bytes: Int) {
        slowLinks(bytesPerSecond: Self.defaultLinkSpeed)
        for server in servers { server.diskBytesPerSecond = Self.defaultDiskSpeed }
        let client = SimulatedClient(number: clients.count, random: random.fork(), options: options, isScripted: true)
        clients.append(client)
        load = SteadyLoad(client: client, bytes: bytes, random: random.fork())
        plan(.loadWakes, after: 0)
    }

    /// Sends many writes to one server at once.
    package func burst(_ count: Int, bytes: Int, at server: Int) {
        guard let load, load.client.isOpen, load.client.operations.count < 2_000 else { return }
        trace.fault(now, "\(name(servers[server])) gets \(count) writes of \(bytes) bytes at once")
        for _ in 0..<count { load.write(bytes, at: server, in: self) }
    }

    func overload(_ server: SimulatedServer) {
        let hitsAll = faultRandom.chance(percent: 60)
        let whose = hitsAll ? "all servers" : name(server)
        switch faultRandom.below(5) {
        case 0, 1, 2:
            let speed: UInt64 = faultRandom.pick([12_500, 31_250, 62_500, 125_000]) ?? 62_500
            slowLinks(bytesPerSecond: speed, of: hitsAll ? nil : server.number)
            trace.fault(now, "the links of \(whose) carry \(speed) bytes a second")
        case 3:
            let speed: UInt64 = faultRandom.pick([40_000, 100_000, 400_000]) ?? 100_000
            for slowed in hitsAll ? servers : [server] { slowed.diskBytesPerSecond = speed }
            trace.fault(now, "the disks of \(whose) write \(speed) bytes a second")
        default:
            let bytes = faultRandom.pick([2_000, 50_000, 100_000]) ?? 50_000
            burst(min(500, faultRandom.within(1_000_000...10_000_000) / bytes), bytes: bytes, at: server.number)
        }
    }

    /// Call this when the faults have ended. Goes on with the steady load, and checks that all of it succeeds again in time.
    ///
    /// The bound is longer by the time that no cluster can avoid: that of an election, of sending committed entries to a server that lacks them, and of
    /// a burst whose clients still wait.
    package func checkRecoveryOfRate() {
        guard let load else { return }
        slowLinks(bytesPerSecond: Self.defaultLinkSpeed)
        for server in servers { server.diskBytesPerSecond = Self.defaultDiskSpeed }
        let healedAt = now
        let spare = Self.defaultLinkSpeed - UInt64(load.bytes) * 1_000_000_000 / SteadyLoad.intervalNanoseconds
        let bound =
            Self.recoveryBound + electionTime + UInt64(maximumMissingBytes + pendingBytes) * 1_000_000_000 / spare
        run(milliseconds: bound / 1_000_000 + Self.checkedMilliseconds)
        load.isOn = false
        run(milliseconds: 1_000)
        let checked = load.writes.filter { $0.begunAt >= healedAt + bound }
        let done = checked.count(where: load.isDone)
        load.stop(in: self)
        guard checked.isEmpty || done < checked.count else { return }
        checker.report(
            "the cluster returns to its usual rate",
            "\(bound / 1_000_000) ms after the last fault, \(done) of \(checked.count) writes succeed")
    }

    /// The longest time until an election, in nanoseconds, if a server lacks a leader or is down. Slow links make the timeouts long.
    private var electionTime: UInt64 {
        let statuses = members.map { $0.process?.replica.status }
        guard statuses.contains(where: { $0?.leader == nil }) else { return 0 }
        return 2_000_000 * (statuses.compactMap { $0?.electionTimeoutMilliseconds }.max() ?? 0)
    }

    private var pendingBytes: Int { servers.reduce(0) { $0 + ($1.process?.replica.pendingCommandBytes ?? 0) } }

    /// The size of the committed entries that the slowest member lacks.
    private var maximumMissingBytes: Int {
        let least = members.map(\.durable.last).min() ?? .zero
        return checker.committed.reduce(0) { $0 + ($1.entry.index > least ? $1.entry.payload.count : 0) }
    }
}
