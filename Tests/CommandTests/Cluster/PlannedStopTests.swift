import Foundation
import HTTPServer
import Repository
import Testing

@Suite("A planned stop") struct PlannedStopTests {
    @Test("lets an upload finish, serves visitors meanwhile, and sends balancers to other servers", arguments: [1, 3])
    func upload(servers: Int) async throws {
        try await withCluster(servers: servers) { cluster in
            let port = try cluster.httpPort("a")
            let line = try #require(Ports.Line(port: port))
            let (padding, tuple) = (String(repeating: " ", count: 2_000), #"{"tuple":[1]}"#)
            let head = [
                "POST /v1/spaces/s/tuples HTTP/1.1", "Host: 127.0.0.1:\(port)", "Content-Type: application/json",
                "Content-Length: \(2 * padding.count + tuple.count)", "Expect: 100-continue", "\r\n",
            ]
            try #require(line.write(head.joined(separator: "\r\n")))
            try #require(line.read(until: "\r\n\r\n").hasPrefix("HTTP/1.1 100"))
            cluster.send(SIGTERM, to: "a")
            try await cluster.waitUntil("a", says: "the stop waits")
            for (path, status) in [("/about", 200), ("/readyz", servers == 1 ? 200 : 503)] {
                #expect(line.write(padding))
                #expect(Ports.ask(path, port: port).hasPrefix("HTTP/1.1 \(status)"), "\(path)")
            }
            #expect(line.write(tuple))
            #expect(line.read().hasPrefix("HTTP/1.1 201"))
            #expect(try await cluster.waitForEnd("a") == 0)
        }
    }

    @Test(
        "gets enough time from each service manager",
        arguments: [
            ("systemd/starling@.service", 0), ("systemd/starling-up.service", 0), ("compose.yaml", 0),
            ("kubernetes.yaml", 125),
        ])
    func managers(file: String, hookSeconds: Int) throws {
        let text = try String(contentsOf: Repository.url("packaging/\(file)"), encoding: .utf8)
        let found = try #require(text.firstMatch(of: #/(?:TimeoutStopSec=|grace_period: |GracePeriodSeconds: )(\d+)/#))
        let seconds = try #require(Int(found.1))
        #expect(seconds >= hookSeconds + GatewayLimits.stopTransferSeconds + 15)
    }
}
