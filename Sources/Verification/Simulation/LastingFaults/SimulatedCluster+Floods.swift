import Raft
import TupleSpace

/// One user writes twice what the links carry.
struct Flood {
    /// The speed of each link, in bytes per second.
    var speed: UInt64
    /// The size of each write.
    var bytes: Int
    /// The server that gets the writes; nil for all.
    var target: Int?
    /// The servers' shares of each uplink; nil if the links are independent.
    var weights: [UInt64]?
}

/// Checks that one user who writes more than the links carry does not starve another.
extension SimulatedCluster {
    private static let stepMilliseconds: UInt64 = 100

    func drawFlood() -> Flood {
        var flood = Flood(
            speed: faultRandom.pick([100_000, 250_000]) ?? 100_000,
            bytes: faultRandom.pick([2_000, 10_000, 30_000]) ?? 30_000)
        if faultRandom.chance(percent: 70) { flood.target = faultRandom.below(servers.count) }
        if servers.count > 2, faultRandom.chance(percent: 50) {
            flood.weights = servers.map { _ in UInt64(faultRandom.within(1...4)) }
        }
        return flood
    }

    func checkFlood(_ shape: Flood) {
        awaitLeader()
        beginSteadyLoad(bytes: 500)
        load?.interval = 200_000_000
        let flood = SteadyLoad(client: addScriptedClient(), bytes: 0, random: random.fork())
        let (speed, bytes, target) = (shape.speed, shape.bytes, shape.target)
        slowLinks(bytesPerSecond: speed)
        let place = target.map { name(servers[$0]) } ?? "all servers"
        trace.fault(
            now, "links carry \(speed) bytes a second, and one user writes twice that at \(place), \(bytes) at a time")
        if let weights = shape.weights {
            sharedUplinks = SharedUplinks(bytesPerSecond: speed * UInt64(servers.count - 1), weights: weights)
            trace.fault(now, "each server's links share one uplink, in the proportion \(weights)")
        }
        let checkedFrom = now
        var owed = 0
        for _ in 0..<12_000 / Self.stepMilliseconds {
            owed += Int(2 * speed * Self.stepMilliseconds / 1_000)
            while owed >= bytes {
                flood.write(bytes, at: target ?? faultRandom.below(servers.count), in: self)
                owed -= bytes
            }
            guard run(milliseconds: Self.stepMilliseconds) else { return }
        }
        let period = checkedFrom..<now
        run(milliseconds: 4_000)
        flood.stop(in: self)
        guard let load else { return }
        load.interval = SteadyLoad.intervalNanoseconds
        let checked = load.writes.filter { period.contains($0.begunAt) }
        let done = checked.count(where: load.isDone)
        guard checked.isEmpty || done < checked.count else { return }
        checker.report(
            "no caller starves another", "beside the flood, \(done) of \(checked.count) small writes succeed")
    }
}
