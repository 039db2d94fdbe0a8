import ByteCoding
import Raft
import Replica
import WriteAheadLog

extension Server {
    /// Asks the cluster to change its members or its leader, whether this server leads or not. It takes little longer than
    /// `ReplicaSettings.clusterTimeoutMilliseconds`.
    public func request(_ request: ClusterRequest) async -> ClusterOutcome {
        await localClient.cluster(request)
    }
}

extension Entry {
    fileprivate var configuration: Configuration? {
        payload.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            return try? Configuration(from: &reader)
        }
    }
}

extension RecoveredLog {
    /// The reason why this program must not run on this log: the cluster uses features that it does not know. Nil if it may run.
    func reasonNotToStart(supportedFeatureLevel supported: UInt32) -> String? {
        var newest = (level: snapshot.configuration.featureLevel, index: snapshot.configurationIndex)
        for entry in entries where entry.kind == .configuration {
            // Consensus decides about entries that cannot be decoded.
            guard let configuration = entry.configuration else { continue }
            if configuration.featureLevel > newest.level { newest = (configuration.featureLevel, entry.index) }
        }
        guard newest.level > supported else { return nil }
        return
            "the cluster uses feature level \(newest.level), by the configuration at log index \(newest.index), and this program"
            + " supports levels up to \(supported): start this server with a newer program"
    }
}
