import Raft
import Replica
import Synchronization
import TupleFiles
import TupleSpace
import WriteAheadLog

/// Notes that a process could not use its tuple file. A real one ends at once; a simulated one before the effects of its next pass.
final class TupleFileFailure: Sendable {
    private let first = Mutex<String?>(nil)

    var reason: String? { first.withLock { $0 } }

    func note(_ reason: String) { first.withLock { $0 = $0 ?? reason } }
}

/// Runs with `Faults.tupleFiles`: servers move the clients' tuples to real tuple files on their simulated disks.
extension SimulatedCluster {
    /// The first space moves as a whole. Of the second, only some tuples do.
    static func diskRule(_ faults: Faults) -> DiskRule {
        guard faults.contains(.tupleFiles) else { return .standard }
        let spaces = SimulatedClient.spaces
        return DiskRule([.init(spaces[0], fields: 2), .init(spaces[1], fields: 2, tags: ["t0", "t2"])])
    }

    /// Each process chooses anew whether to keep none, some 20 or all of these tuples in memory.
    func drawTupleFile(_ server: SimulatedServer, _ settings: inout ReplicaSettings) -> TupleFolder.Settings {
        var folder = TupleFolder.Settings()
        folder.rule = Self.diskRule(faults)
        folder.tupleMutations = options.tupleMutations(with: faults)
        folder.mutations = options.storageMutations
        guard faults.contains(.tupleFiles) else { return folder }
        var file = TupleFileSettings()
        file.keptBytes = server.random.pick([0, 0, 3_000, .max]) ?? 0
        file.stepBytes = server.random.pick([1_000, 1 << 20]) ?? 1_000
        file.readsPerEntry = server.random.pick([0, 4, 500]) ?? 500
        file.evictionsPerPass = server.random.pick([1, 256]) ?? 256
        file.retryMilliseconds = 300
        settings.tupleFile = file
        settings.diskForTuples = 1 << 32 + server.id.rawValue >> 40
        folder.spilledAbove = server.random.pick([0, .max]) ?? 0
        folder.rowsPerCommit = server.random.pick([3, 1_000]) ?? 3
        folder.checkMilliseconds = 1_000
        return folder
    }

    func moveTuples(_ server: SimulatedServer) {
        guard let process = server.process, let job = process.moveInFlight.take() else { return }
        do throws(TupleFileError) {
            let result = try process.states.tuples.perform(job.move)
            statistics.moves += 1
            trace.note(now, "\(name(server)) has moved the tuples of \(job.move.index) to its tuple file")
            receive(server, .moved(result))
        } catch {
            trace.note(now, "\(name(server)) cannot move tuples: \(error)")
            receive(server, .moved(nil))
        }
    }

    /// Lets a crash interrupt a move at any of its writes, or right after the last.
    func interruptMove(_ server: SimulatedServer, _ process: ServerProcess) {
        guard let job = process.moveInFlight.take(), server.random.chance(percent: 70) else { return }
        server.files.endProcess(after: server.random.below(server.random.chance(percent: 50) ? 40 : 400))
        _ = try? process.states.tuples.perform(job.move)
    }

    /// - Returns: whether the process has ended, because it cannot use its tuple file.
    func endsForTupleFile(_ server: SimulatedServer, _ process: ServerProcess) -> Bool {
        guard let reason = process.fileFailure.reason else { return false }
        if !server.isRotten, faults.isDisjoint(with: [.failingSync, .fullDisks]) {
            checker.report("a tuple file fails only with its disk", "\(name(server)): \(reason)")
        }
        trace.fault(now, "\(name(server)) stops: \(reason)")
        crash(server, .nothing)
        planRestart(server)
        return true
    }

    func positionsInTupleFiles(_ server: SimulatedServer) -> [(file: String, range: Range<Int>)] {
        positions(on: server) { $0.hasPrefix("tuples-") && $0.hasSuffix(".sqlite") }
    }

    /// Whether a tuple file with rotten bits may still be in use. A start reads too little of it to notice them.
    func hasRottenTupleFile(_ server: SimulatedServer) -> Bool {
        positionsInTupleFiles(server).contains { server.rottenFiles.contains($0.file) }
    }

    /// Full snapshots must not show where a server keeps its tuples, and must have the same debts of work.
    func checkFullSnapshots() {
        guard faults.contains(.tupleFiles) || faults.reachesLimits else { return }
        let expected = checker.reference.machine.comparableSnapshot
        for server in members {
            guard let process = server.process, process.replica.machine.comparableSnapshot != expected,
                process.fileFailure.reason == nil
            else { continue }
            checker.report(
                "all replicas end equal", "\(name(server)) would write another full snapshot than the log gives")
        }
    }
}
