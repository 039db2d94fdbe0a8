import Certificates
import Cluster
import Foundation
import InputFiles
import PluralNouns

/// A demo's directory: `plan/`, and a data directory and a log file for each server. Only its owner can read it,
/// because a log contains the link that creates the first admin.
struct DemoDirectory: Sendable {
    let path: String

    static func standard() -> String { UserDirectories().data + "/demo" }

    var planDirectory: String { path + "/plan" }
    var clientFile: String { "\(planDirectory)/\(ClusterPlan.clientFileName)" }
    /// The operator file, or nil if an earlier version without operators made this demo.
    var operatorFile: String? {
        let path = "\(planDirectory)/\(ClusterPlan.operatorFileName)"
        return FileManager.default.fileExists(atPath: path) ? path : nil
    }
    func planFile(_ name: String) -> String { "\(planDirectory)/\(ClusterPlan.fileName(ofServer: name))" }
    func data(_ name: String) -> String { "\(path)/\(name)" }
    func log(_ name: String) -> String { "\(path)/\(name).log" }

    func logTail(_ name: String, lines count: Int = 5) -> String {
        let bytes = FileManager.default.contents(atPath: log(name)) ?? Data()
        let lines = String(decoding: bytes.suffix(4_096), as: UTF8.self).split(separator: "\n").suffix(count)
        return lines.isEmpty ? "  (nothing)" : lines.map { "  " + $0 }.joined(separator: "\n")
    }

    /// Reads the plan in this directory, or makes a new one.
    /// - Parameters:
    ///   - servers: the number of servers. Nil means as many as the plan has, or 3 for a new one.
    ///   - portBase: the port of the first server for its peers. Nil means the one in the plan, or 7440 for a new one.
    func plan(servers: Int?, portBase: Int?) throws(InputError) -> (plan: ClientPlan, isNew: Bool) {
        if FileManager.default.fileExists(atPath: clientFile) {
            let plan = try ClientPlan.read(from: clientFile)
            try check(plan, servers, portBase)
            // Logs of earlier versions were readable for everybody.
            for server in plan.servers { chmod(log(server.name), 0o600) }
            return (plan, false)
        }
        try make()
        let base = portBase ?? 7440
        let placements = (0..<(servers ?? 3)).map { index in
            ServerPlacement(
                name: String(UnicodeScalar(UInt8(ascii: "a") + UInt8(index))), host: "127.0.0.1",
                peerPort: UInt16(base + index))
        }
        let plan = try ClusterPlan(placements)
        try write(plan)
        return (plan.client, true)
    }

    /// Creates the directory. An existing one keeps its mode, because it may contain other things, too.
    private func make() throws(InputError) {
        do {
            try FileManager.default.createDirectory(
                atPath: UserDirectories.parent(path), withIntermediateDirectories: true)
        } catch {
            throw Self.problem(path, error.localizedDescription)
        }
        guard mkdir(path, 0o700) == 0 || errno == EEXIST else {
            throw Self.problem(path, String(cString: strerror(errno)))
        }
    }

    private static func problem(_ path: String, _ reason: String) -> InputError {
        InputError(path, "cannot be made: \(reason)\nName another directory: starling demo --data DIRECTORY")
    }

    /// Writes either all files or none, because an incomplete plan would be useless.
    private func write(_ plan: ClusterPlan) throws(InputError) {
        let draft = planDirectory + ".draft"
        let files = FileManager.default
        try? files.removeItem(atPath: draft)
        _ = try plan.write(to: draft)
        do {
            try files.moveItem(atPath: draft, toPath: planDirectory)
        } catch {
            throw InputError(planDirectory, error.localizedDescription)
        }
    }

    /// Creates certificates from an authority for this demo only, and keeps existing valid ones.
    func makeCertificates(_ plan: ClientPlan) throws(InputError) {
        let isPresent = FileManager.default.fileExists(atPath: CertificateFiles.authorityKeyFile(in: planDirectory))
        let authority =
            try isPresent
            ? CertificateAuthority(readFrom: planDirectory)
            : CertificateAuthority(named: "starling demo \(plan.cluster)", days: 3_650)
        if !isPresent { _ = try authority.write(to: planDirectory) }
        for server in plan.servers {
            let files = CertificateFiles(inDirectory: planDirectory, ofServer: server.name)
            if (try? files.load(for: server.publicKey)) != nil { continue }
            try authority.issue(for: server.publicKey, named: server.name, hosts: ["127.0.0.1"], days: 365)
                .write(to: files, authority: authority)
        }
    }

    private func check(_ plan: ClientPlan, _ servers: Int?, _ portBase: Int?) throws(InputError) {
        if let servers, servers != plan.servers.count {
            throw InputError(
                path,
                "holds a demo of \(plan.servers.count, "server"), and not of \(servers); give another directory with "
                    + "--data"
            )
        }
        let first = plan.servers.map(\.clientAddress).min() ?? ""
        if let portBase, !first.hasSuffix(":\(portBase + 20)") {
            throw InputError(
                path,
                "holds a demo whose first server has its clients at \(first), which --port-base \(portBase) cannot "
                    + "change; give another directory with --data"
            )
        }
    }
}
