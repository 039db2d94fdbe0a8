import Raft
import Replica

/// A part of the cluster that becomes slow, and stays so. Links have bytes per second, and disks milliseconds per sync.
enum SlowMachine: Equatable {
    case uplink(of: Int, UInt64)
    case downlink(of: Int, UInt64)
    case link(from: Int, to: Int, UInt64)
    case allLinks(UInt64)
    case disk(of: Int, UInt64)
    /// - Parameter losesLeader: whether the leader also crashes, so that the slow disks must carry an election.
    case allDisks(UInt64, losesLeader: Bool)
}

/// Checks that the cluster works *while* a part of it is slow.
extension SimulatedCluster {
    /// The milliseconds after which a fault that a majority does not share must cost the other servers no write.
    private static let adaptingMilliseconds: UInt64 = 10_000

    /// Waits for a leader, so that the fault can choose it.
    func drawSlowMachine() -> SlowMachine {
        let leader = awaitLeader() ?? 0
        let victim = faultRandom.chance(percent: 70) ? leader : faultRandom.below(servers.count)
        let other = (victim + faultRandom.within(1...max(1, servers.count - 1))) % servers.count
        let speed: UInt64 = faultRandom.pick([12_500, 25_000, 37_500]) ?? 25_000
        let sync: UInt64 = faultRandom.pick([400, 800, 1_200, 2_000]) ?? 800
        let allDisks = SlowMachine.allDisks(sync, losesLeader: faultRandom.chance(percent: 50))
        guard servers.count >= 3 else { return allDisks }
        let kinds: [SlowMachine] = [
            .uplink(of: victim, speed), .uplink(of: victim, speed), .downlink(of: victim, speed),
            .link(from: victim, to: other, speed), .link(from: other, to: victim, speed), .allLinks(speed),
            .disk(of: victim, sync), allDisks, allDisks,
        ]
        return faultRandom.pick(kinds) ?? allDisks
    }

    func checkSlowMachine(_ fault: SlowMachine) {
        if case .allDisks(let sync, let losesLeader) = fault { return checkSlowDisks(sync, losesLeader: losesLeader) }
        beginSteadyLoad(bytes: faultRandom.pick([2_000, 5_000, 10_000]) ?? 5_000)
        run(milliseconds: 2_000)
        trace.fault(now, "this becomes slow, with servers counted from 0: \(fault)")
        let electionsBefore = elections
        let victims = begin(fault)
        run(milliseconds: Self.adaptingMilliseconds)
        if case .allLinks = fault {
            run(milliseconds: Self.adaptingMilliseconds)
            guard servers.contains(where: { $0.process?.replica.counters.transfersBegun ?? 0 > 0 }) else { return }
            return checker.report("no leader hands over in vain", "all links are equally slow")
        }
        checkWrites(for: 4_000, within: 1_000, "a slow machine costs the others no write") { !victims.contains($0) }
        guard elections - electionsBefore > 3 else { return }
        checker.report("leadership settles", "\(elections - electionsBefore) elections for one slow machine")
    }

    /// - Returns: the servers whose own clients may suffer.
    private func begin(_ fault: SlowMachine) -> [Int] {
        switch fault {
        case .uplink(let server, let speed):
            slowLinks(bytesPerSecond: speed) { from, _ in from == server }
            return [server]
        case .downlink(let server, let speed):
            slowLinks(bytesPerSecond: speed) { _, to in to == server }
            return [server]
        case .link(let sender, let receiver, let speed):
            slowLinks(bytesPerSecond: speed) { $0 == sender && $1 == receiver }
            return [sender, receiver]
        case .allLinks(let speed): slowLinks(bytesPerSecond: speed)
        case .disk(let server, let sync): setWriteDelay(server, milliseconds: sync...sync)
        case .allDisks(let sync, _):
            for server in servers.indices { setWriteDelay(server, milliseconds: sync...sync + sync / 10) }
        }
        return []
    }

    private func checkSlowDisks(_ sync: UInt64, losesLeader: Bool) {
        let invariant = "the cluster works with slow disks"
        beginSteadyLoad(bytes: 500)
        run(milliseconds: 2_000)
        load?.interval = 1_000_000_000
        trace.fault(now, "every sync takes \(sync) ms")
        _ = begin(.allDisks(sync, losesLeader: losesLeader))
        checkWrites(for: 10_000, within: 4 * sync, invariant) { _ in true }
        if losesLeader, let leader {
            crash(leader, loss: .nothing)
            restart(leader)
            // An election takes two syncs, and its first commit another. Votes may be split once or twice.
            let bound = 2_000 + 12 * sync
            guard awaitLeader(within: bound) != nil else {
                return checker.report(invariant, "no leader commits within \(bound) ms")
            }
            run(milliseconds: 2 * sync)
            checkWrites(for: 5_000, within: 4 * sync, invariant) { _ in true }
        }
        load?.interval = SteadyLoad.intervalNanoseconds
    }

    /// Runs, and requires that all writes of the steady load succeed that begin at the chosen servers in this time.
    /// - Parameter answerTime: the milliseconds that the last write has for its answer.
    func checkWrites(
        for milliseconds: UInt64, within answerTime: UInt64, _ invariant: String, at isChosen: (Int) -> Bool
    ) {
        let period = now..<now + milliseconds * 1_000_000
        guard run(milliseconds: milliseconds + answerTime), let load else { return }
        let checked = load.writes.filter { period.contains($0.begunAt) && isChosen($0.server) }
        let done = checked.count(where: load.isDone)
        guard checked.isEmpty || done < checked.count else { return }
        checker.report(
            invariant, "from \(period.lowerBound / 1_000_000) ms on, \(done) of \(checked.count) writes succeed")
    }
}
