import Cluster
import Foundation
import Raft
import WriteAheadLog

/// The files of the servers that `starling setup` installs on this machine. Other commands find their cluster there.
struct ServicePaths: Equatable {
    var settings = "/etc/starling"
    var data = "/var/lib/starling"
    /// Outside the data, which admins delete or move aside just when they need the backups.
    var backups = "/var/backups/starling"

    func settings(of server: String) -> String { "\(settings)/\(server).yaml" }
    func plan(of server: String) -> String { "\(settings)/\(server).plan.json" }
    /// The plan of a server whose setup was undone. The next attempt to join needs its key.
    func withdrawnPlan(of server: String) -> String { "\(settings)/\(server).withdrawn.json" }
    func data(of server: String) -> String { "\(data)/\(server)" }
    var clientFile: String { "\(settings)/client.json" }
    var operatorFile: String { "\(settings)/operator.json" }
    /// The certificate that certbot got for an earlier release.
    var webCertificate: String { "\(settings)/web/fullchain.pem" }
    var webKey: String { "\(settings)/web/privkey.pem" }

    /// The names of the servers that have settings here.
    var servers: [String] {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: settings)) ?? []
        return files.filter { $0.hasSuffix(".yaml") && $0 != "cluster.yaml" }.map { String($0.dropLast(5)) }
            .sorted()
    }

    /// The plan of a server here that belongs to the cluster. Only root and the service can read it.
    func plan(ofCluster cluster: UInt64) -> String? {
        servers.map { LogDirectory<PosixFileSystem>.planFile(in: data(of: $0)) }.first {
            (try? ServerPlan.read(from: $0))?.cluster.rawValue == cluster
        }
    }

    /// Whether the client file here is of this cluster.
    func isOfCluster(_ cluster: ClusterID) -> Bool {
        (try? ClientPlan.read(from: clientFile))?.cluster == cluster
    }
}
