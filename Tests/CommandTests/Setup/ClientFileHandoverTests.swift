import Cluster
import Foundation
import Raft
import Testing

@testable import starling

/// packaging/check_three_machines.py runs the handover with systemd.
@Suite struct ClientFileHandoverTests {
    private let directory: TemporaryDirectory
    private var paths = ServicePaths()
    private let handover: ClientFileHandover
    private let all: ClientPlan
    private var offer: String { handover.directory + "/client.json" }

    init() throws {
        directory = try TemporaryDirectory()
        paths.settings = UserDirectories.parent(try directory.write("", to: "a.yaml"))
        handover = ClientFileHandover(directory: paths.settings + "/run")
        try FileManager.default.createDirectory(atPath: handover.directory, withIntermediateDirectories: true)
        all = try ClusterPlan(
            ["a", "b"].enumerated().compactMap { ServerPlacement(name: $1, at: "192.0.2.\($0 + 1):7440") }
        ).client
        try ClientPlan(cluster: all.cluster, servers: [all.servers[0]]).encoded().write(
            to: URL(fileURLWithPath: paths.clientFile))
    }

    private func members() throws -> [String] { try ClientPlan.read(from: paths.clientFile).servers.map(\.name) }

    @Test("The machine's client file gets the members that its server offers")
    func installs() throws {
        try all.encoded().write(to: URL(fileURLWithPath: offer))
        #expect(try handover.install(for: "a", paths) == all && members() == ["a", "b"])
        #expect(try FileManager.default.contentsOfDirectory(atPath: handover.directory).isEmpty)
    }

    @Test("Root passes on neither other text nor the target of a link, and takes the offer away all the same")
    func refuses() throws {
        try "secret".write(toFile: offer, atomically: false, encoding: .utf8)
        #expect(throws: (any Error).self) { try handover.install(for: "a", paths) }
        let target = try directory.write(String(decoding: try all.encoded(), as: UTF8.self), to: "target")
        try FileManager.default.createSymbolicLink(atPath: offer, withDestinationPath: target)
        #expect(throws: CLIError.self) { try handover.install(for: "a", paths) }
        #expect(try members() == ["a"] && FileManager.default.contentsOfDirectory(atPath: handover.directory).isEmpty)
    }

    @Test("A second server of the machine does not take the file for its own cluster")
    func otherCluster() throws {
        _ = try directory.write("", to: "x.yaml")
        try ClientPlan(cluster: ClusterID(7), servers: all.servers).encoded().write(to: URL(fileURLWithPath: offer))
        #expect(try handover.install(for: "x", paths) == nil && members() == ["a"])
    }
}
