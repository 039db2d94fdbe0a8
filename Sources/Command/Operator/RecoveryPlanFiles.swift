import Cluster
import Foundation
import Glibc
import InputFiles
import Raft
import WriteAheadLog
import ZeroMQ

/// The plan, operator file and client file of a recovered server. They are written before the recovery, and used again if it is repeated.
struct RecoveryPlanFiles {
    let directory: String
    let server: Member
    /// The cluster to which the server still belongs.
    let present: ClusterID

    var planPath: String { "\(directory)/\(ClusterPlan.fileName(ofServer: server.name))" }
    var clientPath: String { "\(directory)/\(ClusterPlan.clientFileName)" }
    var operatorPath: String { "\(directory)/\(ClusterPlan.operatorFileName)" }

    /// Reads the plan of an earlier attempt, or returns nil if there is none.
    func read() throws -> ServerPlan? {
        guard try OptionalFile.exists(planPath) else { return nil }
        let plan = try ServerPlan.read(from: planPath)
        guard plan.name == server.name, plan.servers.count == 1 else {
            throw InputError(planPath, "exists already, is not a recovered server's, and is not overwritten")
        }
        return plan
    }

    /// Makes a plan with a new cluster id, and with the keys of `kept` or new ones.
    func make(keys kept: ServerPlan?) throws -> ServerPlan {
        let keys = try kept?.keys ?? CurveKeyPair.generate()
        let own = PlannedServer(
            name: server.name, peerAddress: server.peerAddress, clientAddress: server.clientAddress,
            httpAddress: server.httpAddress, publicKey: keys.publicKey)
        let key = try newOperator()
        return ServerPlan(
            cluster: key.cluster, name: server.name, keys: keys, servers: [own], operators: [key.keys.publicKey])
    }

    /// Creates the operator of the new cluster. Its file is written before the plan, whose existence shows that all
    /// files exist.
    private func newOperator() throws -> OperatorKey {
        if try OptionalFile.exists(operatorPath) {
            let key = try OperatorKey.read(from: operatorPath)
            guard key.cluster != present else {
                throw InputError(operatorPath, "belongs to the current cluster: name another directory with --out")
            }
            return key
        }
        let key = OperatorKey(cluster: ClusterID(.random(in: 1 ... .max)), keys: try CurveKeyPair.generate())
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try publish(key.encoded(), operatorPath, mode: 0o600)
        return key
    }

    /// Writes each file atomically and durably. An existing file with the same contents is accepted.
    func write(_ plan: ServerPlan) throws {
        let client = ClientPlan(cluster: plan.cluster, servers: plan.servers)
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try publish(plan.encoded(), planPath, mode: 0o600)
        try publish(client.encoded(), clientPath, mode: 0o644)
    }

    private func publish(_ data: Data, _ path: String, mode: mode_t) throws {
        guard let there = try OptionalFile.contents(path) else {
            return try NewFile.replace(path, [UInt8](data), mode: mode)
        }
        guard there == [UInt8](data) else { throw InputError(path, "exists already, and is not overwritten") }
    }
}
