import InputFiles
import Cluster
import ClusterStatus
import Foundation
import Raft
import Testing

@testable import starling

/// Clusters from a list of names and a secret. packaging/check_orchestration.py runs them as Compose and Kubernetes do.
@Suite struct ListedStartTests {
    private static let secret = String(repeating: "0f", count: 16)
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    private func names(_ more: [Setting: String] = [:]) throws -> ServerNames {
        let flags: [Setting: String] = [
            .name: "a", .clusterServers: "c.example,a.example,b", .clusterSecret: Self.secret,
        ]
        return try ServerNames(
            Settings(flags: flags.merging(more) { $1 }, config: nil, environment: ["HOME": directory.path]))
    }

    @Test("Only the first server founds a cluster, and only if all others say that they are empty")
    func founding() throws {
        let names = try names()
        let empty = RollCall.Answer.empty(list: "a=a.example:7440,b=b:7440,c=c.example:7440")
        #expect(RollCall(names: names, answers: ["b": empty, "c": empty]).decision == .found)
        #expect(RollCall(names: try self.names([.name: "b"]), answers: ["a": empty, "c": empty]).decision != .found)
        var status = ClusterStatus(id: ClusterID(1), server: "c")
        status.members = [MemberStatus(names.all[2].server.member(id: NodeID(3)))]
        let obstacles: [(RollCall.Answer, String)] = [
            (.silent, "does not answer"), (.otherKey, "cluster-secret"), (.running(status), "no leader"),
            (.empty(list: "c=c.example:7440"), "another list"),
        ]
        for (answer, reason) in obstacles {
            let decision = "\(RollCall(names: names, answers: ["b": empty, "c": answer]).decision)"
            #expect(decision.hasPrefix("wait") && decision.contains(reason))
        }
        status.leader = "c"
        #expect(RollCall(names: names, answers: ["b": empty, "c": .running(status)]).decision == .join(status))
    }

    @Test("A wrong list, name or secret is refused with the remedy")
    func mistakes() {
        let mistakes: [(Setting, String, String)] = [
            (.name, "d", "add it to the list"), (.clusterSecret, "short", "at least 32"),
            (.clusterServers, "a,,b", "NAME=HOST:PORT"), (.clusterServers, "a,10.0.0.2", "NAME=HOST:PORT"),
            (.clusterServers, "a=*", "NAME=HOST:PORT"), (.clusterServers, "a.one,a.two", "repeats a name"),
            (.clusterServers, "a,b,c,d,e,f,g,h", "at most 7"), (.plan, "file", "remove --plan"),
            (.curve, "no", "curve: yes"),
        ]
        for (setting, value, part) in mistakes {
            let error = #expect(throws: CLIError.self) { try names([setting: value]) }
            #expect(error?.text.contains(part) == true, "\(value)")
        }
    }

    @Test("An empty server's port is free as soon as it is closed")
    func portIsFree() async throws {
        let (names, address) = try (names(), ListenAddress("127.0.0.1:\(Ports.base(for: 1))", "--client"))
        for _ in 0..<50 {
            let port = EmptyServerPort()
            port.close()
            let obstacle = try await blocking { () throws -> String? in
                try port.run(at: address.endpoint, names)
                return address.obstacle
            }
            try #require(obstacle == nil)
        }
    }

    @Test("Three servers form a cluster, and the founder returns as a new member after it lost its data")
    func forming() async throws {
        let base = Ports.base(for: 3)
        let list = (0..<3).map { "s\($0)=127.0.0.1:\(base + $0)" }.joined(separator: ",")
        func start(_ number: Int, secret: String = Self.secret) throws -> RunningProgram {
            try RunningProgram(
                ["serve", "--name", "s\(number)", "--data", "s\(number)", "--cluster-servers", list], in: directory,
                environment: ["STARLING_CLUSTER_SECRET": secret])
        }
        func ready(_ number: Int) async throws {
            for _ in 0..<900 {
                if Ports.ask("/readyz", port: base + 40 + number).hasPrefix("HTTP/1.1 200") { return }
                try await Task.sleep(for: .milliseconds(100))
            }
            throw DidNotEnd(description: Ports.ask("/readyz", port: base + 40 + number))
        }
        var servers = [try start(0), try start(1), try start(2, secret: Self.secret + "x")]
        defer { for server in servers { server.kill() } }
        try await servers[2].waitUntil(says: "the same STARLING_CLUSTER_SECRET", times: 2)
        #expect(Ports.ask("/livez", port: base + 40).hasPrefix("HTTP/1.1 200"))
        #expect(Ports.ask("/readyz", port: base + 40).hasPrefix("HTTP/1.1 503"))
        #expect((0..<3).allSatisfy { PlanSource.isEmpty("\(directory.path)/s\($0)") })
        servers[2].kill()
        servers[2] = try start(2)
        for number in 0..<3 { try await ready(number) }
        let client = ["--client-file", "s1/client.json", "--servers", "127.0.0.1:\(base + 20)"]
        #expect(try await Program.run(["tuple", "write", "notes", #"["kept"]"#] + client, in: directory).code == 0)

        servers[0].kill()
        let refused = try start(0, secret: Self.secret + "x")
        #expect(try await refused.end() == 2 && refused.said.contains("give the original secret"))
        try FileManager.default.removeItem(atPath: "\(directory.path)/s0")
        servers[0] = try start(0)
        try await ready(0)
        #expect(servers[0].said.contains("joins it as a new member"))
        #expect(
            try await Program.run(["tuple", "read", "notes", "[null]"] + client, in: directory).output.contains("kept"))
    }
}
