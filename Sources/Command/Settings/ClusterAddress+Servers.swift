import Cluster
import Foundation
import StarlingClient
import WebBasics
import ZeroMQ

extension ClusterAddress {
    /// A connection that does not depend on settings.
    init(servers: [PlannedServer], keys: CurveKeyPair, timeout: UInt64) {
        endpoints = servers.compactMap { ServerEndpoint($0.clientAddress, publicKey: $0.publicKey) }
        cluster = 0
        self.timeout = timeout
        self.keys = keys
    }

    /// Tries this machine's own addresses first, if its server announces another one. Many routers do not forward connections from inside.
    mutating func preferOwnServer(in file: ClientFile, _ paths: ServicePaths = .init()) {
        for server in file.servers where FileManager.default.fileExists(atPath: paths.settings(of: server.name)) {
            guard endpoints.contains(server.endpoint), !Machine.has(server.endpoint.address.host) else { continue }
            let local = (["127.0.0.1"] + Machine.addresses().map(\.description)).map {
                ServerEndpoint(
                    Endpoint(host: $0, port: server.endpoint.address.port), publicKey: server.endpoint.publicKey)
            }
            endpoints = local + endpoints
            startsAnywhere = false
            prefersLeader = false
        }
    }
}
