import Cluster
import Foundation
import Testing

@testable import starling

/// Users of a server's machine reach its cluster without settings.
@Suite("The cluster of this machine's own server") struct MachineContextTests {
    private let directory: TemporaryDirectory
    private let paths: ServicePaths

    init() throws {
        directory = try TemporaryDirectory()
        paths = ServicePaths(settings: "\(directory.path)/etc")
        _ = try ClusterPlan(try ServerPlacement.parse(list: "a=127.0.0.1:1")).write(to: paths.settings)
    }

    private func settings(_ flags: [Setting: String] = [:]) throws -> Settings {
        let environment = ["HOME": directory.path, "XDG_CONFIG_HOME": "\(directory.path)/config"]
        return try Settings(flags: flags, config: nil, environment: environment, machine: paths)
    }

    @Test("Commands use its files if no other cluster is saved") func found() throws {
        let address = try ClusterAddress(try settings())
        #expect(address.endpoints.map { "\($0)" } == ["127.0.0.1:21"])
        #expect(address.keys == nil)
        #expect(try ClusterAddress(try settings(), as: .operator).keys != nil)
        _ = try directory.write(
            #"{"servers":["127.0.0.1:1004"],"client-file":"/other/client.json","saved-by":"a test"}"#,
            to: "config/starling/context.json")
        #expect(try settings()[.clientFile] == "/other/client.json")
        #expect(try settings()[.operatorFile] == nil)
    }

    @Test("Its operator file does not count for a client file of another cluster") func otherCluster() throws {
        let other = "\(directory.path)/other"
        _ = try ClusterPlan(try ServerPlacement.parse(list: "b=127.0.0.1:2")).write(to: other)
        let address = try ClusterAddress(try settings([.clientFile: "\(other)/client.json"]), as: .admin)
        #expect(address.endpoints.map { "\($0)" } == ["127.0.0.1:22"] && address.keys == nil)
    }

    @Test("After a restore, an operator file of the former cluster does not hide the server's own key")
    func formerCluster() throws {
        let former = "\(directory.path)/former"
        _ = try ClusterPlan(try ServerPlacement.parse(list: "a=127.0.0.1:1")).write(to: former)
        try FileManager.default.removeItem(atPath: paths.operatorFile)
        try FileManager.default.moveItem(atPath: "\(former)/operator.json", toPath: paths.operatorFile)
        #expect(try ClusterAddress(try settings(), as: .admin).keys == nil)
        // Naming a wrong file is an error.
        #expect(throws: CLIError.self) {
            try ClusterAddress(try settings([.operatorFile: paths.operatorFile]), as: .admin)
        }
    }

    @Test("Servers that it does not list may belong to another cluster, if they are used without encryption")
    func otherServers() throws {
        let own = try ClusterAddress(try settings([.servers: "127.0.0.1:21", .curve: "no"]))
        #expect(own.cluster != 0)
        #expect(try ClusterAddress(try settings([.servers: "127.0.0.1:9", .curve: "no"])).cluster == 0)
    }

    @Test("Without such a server, the message names the file") func missing() throws {
        try FileManager.default.removeItem(atPath: paths.clientFile)
        let failure = #expect(throws: CLIError.self) { try ClusterAddress(try settings()) }
        #expect(failure?.text.contains("no servers are known") == true)
        #expect(failure?.text.contains("/etc/starling/client.json") == true)
    }
}
