import ByteCoding
import Raft
import Replica
import TupleSpace

/// Checks the time of the cluster.
extension SimulatedCluster {
    /// The difference that right clocks may have, plus what inexact monotonic clocks add until the next comparison.
    private static let toleranceMilliseconds: UInt64 = 60_000

    /// The time of a leader's entries must be right as long as a majority of the voters has a right clock that the leader knows. New voters tell their
    /// clocks soon after they join.
    func checkTime(of write: StorageWrite, by server: SimulatedServer, _ process: ServerProcess) {
        let (replica, configuration) = (process.replica, process.replica.configuration)
        guard replica.hasSettledTime, configuration.featureLevel >= FeatureLevels.clocks,
            configuration.isMajority({ id in
                self.server(id)?.hasRightClock ?? false && replica.clockDeviation(of: id) != nil
            })
        else { return }
        let right = SimulatedServer.rightTime(now)
        for entry in write.entries where entry.kind == .command && entry.term == replica.status.term {
            guard let time = BatchWriter.wallStamp(of: entry.payload) else { continue }
            guard max(time, right) - min(time, right) > Self.toleranceMilliseconds else { continue }
            checker.report(
                "the cluster's time is that of the majority's clocks",
                "\(name(server)) leads and says \(time) at \(right), though most clocks are right")
        }
    }
}
