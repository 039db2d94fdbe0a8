import Raft
import Replica

/// Lets a run go on after a violation, to show what becomes of its clients. The checkers report only the first
/// violation, because they assume that there is one committed log.
extension SimulatedCluster {
    /// - Parameter events: the run ends after so many, because broken servers may exchange messages for ever.
    package func playOn(forEvents events: UInt64) { lastStep = step + events }

    var playsOn: Bool { lastStep != nil }

    package var hasEnded: Bool { lastStep.map { step >= $0 } ?? (checker.violation != nil) }

    /// Ends a process that cannot go on after a violation, as a real one would end.
    func halt(_ server: SimulatedServer, because reason: String) {
        guard playsOn else { return }
        tell("Server \(name(server)) stops itself, because \(reason).")
        crash(server, .nothing)
    }

    /// A replica relies on having its committed entries, and would trap without them.
    func haltsForLostCommit(_ server: SimulatedServer, _ process: ServerProcess) -> Bool {
        guard playsOn else { return false }
        let status = process.replica.status
        guard max(status.commit, process.replica.appliedIndex) > status.last else { return false }
        checker.report("committed entries stay", "\(name(server)) drops the committed entry \(status.last.next)")
        halt(server, because: "it has dropped a committed entry")
        return true
    }
}
