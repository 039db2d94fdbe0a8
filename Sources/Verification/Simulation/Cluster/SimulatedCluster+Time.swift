import ByteCoding
import Raft
import Replica
import TupleSpace

/// The time that a leader must give to a batch.
enum ExpectedStamp {
    /// Too few clocks are right, or known to the leader.
    case any
    case near(UInt64)
}

/// Checks the time of the cluster.
extension SimulatedCluster {
    /// The difference that right clocks may have, plus what inexact monotonic clocks add until the next comparison.
    private static let toleranceMilliseconds: UInt64 = 60_000

    func checkTime(of write: StorageWrite, by server: SimulatedServer, _ process: ServerProcess) {
        for entry in write.entries where entry.kind == .command && entry.term == process.replica.status.term {
            let expected = process.postponedStamp.take() ?? expectedStamp(of: process.replica)
            guard case .near(let right) = expected, let time = BatchWriter.wallStamp(of: entry.payload),
                max(time, right) - min(time, right) > Self.toleranceMilliseconds
            else { continue }
            checker.report(
                "the cluster's time is that of the majority's clocks",
                "\(name(server)) leads and says \(time) at \(right), though most clocks are right")
        }
    }

    /// A postponed batch keeps its stamp, so the clocks count as they were when it got that stamp.
    func notePostponedBatch(of process: ServerProcess) {
        guard process.replica.hasPostponedBatch else { return process.postponedStamp = nil }
        process.postponedStamp = process.postponedStamp ?? expectedStamp(of: process.replica)
    }

    /// The time of a leader's entries must be right as long as a majority of the voters has a right clock that the leader knows. New voters tell their
    /// clocks soon after they join.
    private func expectedStamp(of replica: Replica) -> ExpectedStamp {
        guard replica.hasSettledTime, replica.featureLevel >= FeatureLevels.clocks,
            replica.configuration.isMajority({ id in
                self.server(id)?.hasRightClock ?? false && replica.clockDeviation(of: id) != nil
            })
        else { return .any }
        return .near(SimulatedServer.rightTime(now))
    }
}
