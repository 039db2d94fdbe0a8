import Cluster
import Foundation
import Testing

@testable import starling

@Suite("Addresses that commands and servers are told") struct AddressTests {
    private static let hasVersion6 =
        (try? String(contentsOfFile: "/proc/net/if_inet6", encoding: .utf8))?.contains(" lo") == true

    @Test(
        "A server at an IPv6 address serves commands and browsers there",
        .enabled(if: hasVersion6, "the loopback has no IPv6 address"))
    func version6() async throws {
        let cluster = try await TestCluster(servers: 1, host: "[::1]")
        defer { cluster.end() }
        try cluster.start("a")
        try await cluster.waitUntil("a", says: "page at http://\(cluster.httpAddress("a"))/")
        #expect(cluster.log("a").contains("clients at \(cluster.clientAddress("a")), peers at [::1]:\(cluster.base)"))
        let written = try await cluster.run(["tuple", "write", "s", "[1]"])
        #expect(written.code == 0, "\(written.errors)")
        let page = "http://\(cluster.httpAddress("a"))/v1/cluster"
        let answer = try await Program.run(
            at: "/usr/bin/curl", ["-gs", "--max-time", "60", page], in: cluster.directory)
        #expect(answer.output.contains("\"http\":\"\(cluster.httpAddress("a"))\""), "\(answer)")
    }

    // MARK: - Without servers

    private let directory: TemporaryDirectory

    /// A context is saved of the cluster `own`, and there is the plan of `other`.
    init() throws {
        directory = try TemporaryDirectory()
        for name in ["own", "other"] {
            let placements = try ServerPlacement.parse(list: "a=localhost:1,b=127.0.0.1:2,c=[::1]:3,d=Db1.example:4")
            _ = try ClusterPlan(placements).write(to: "\(directory.path)/\(name)")
        }
        _ = try directory.write(
            """
            {"servers":["localhost:21"],"client-file":"\(directory.path)/own/client.json",
             "operator-file":"\(directory.path)/own/operator.json","saved-by":"a test"}
            """, to: "config/starling/context.json")
    }

    private func address(_ flags: [Setting: String], as role: ClusterAddress.Role = .user) throws -> ClusterAddress {
        let environment = ["HOME": directory.path, "XDG_CONFIG_HOME": "\(directory.path)/config"]
        let settings = try Settings(flags: flags, config: nil, environment: environment)
        return try ClusterAddress(settings, as: role)
    }

    @Test("The client file's servers are known in every spelling, and reached by that of the file")
    func spellings() throws {
        for (servers, own) in [
            ("localhost:21, LocalHost:21 ,127.0.0.1:21,[::1]:21", "localhost:21"), ("localhost:22", "127.0.0.1:22"),
            ("localhost:23", "[::1]:23"), ("db1.example.:24", "Db1.example:24"),
        ] {
            // Without a server's key this throws.
            let found = try address([.servers: servers]).endpoints.map { "\($0)" }
            #expect(Set(found) == [own], "\(servers)")
        }
    }

    @Test("The saved operator file is ignored if the given client file belongs to another cluster")
    func operatorFile() throws {
        let (own, other) = ("\(directory.path)/own/client.json", "\(directory.path)/other/client.json")
        for role in [ClusterAddress.Role.admin, .speaker(for: "alice")] {
            #expect(try address([:], as: role).keys != nil)
            #expect(try address([.clientFile: own], as: role).keys != nil)
            let stranger = try address([.clientFile: other], as: role)
            #expect(stranger.keys == nil && stranger.user.isEmpty)
            // Two that are named contradict each other.
            let failure = #expect(throws: CLIError.self) {
                try address([.clientFile: other, .operatorFile: "\(directory.path)/own/operator.json"], as: role)
            }
            #expect(failure?.text.contains("is of cluster") == true)
        }
        let failure = #expect(throws: CLIError.self) { try address([.clientFile: other], as: .operator) }
        #expect(failure?.text.contains("--operator-file") == true)
    }
}
