import Gateways
import Glibc
import StarlingSockets
import Synchronization
import Testing
import Waiting

@testable import HTTPServer
@testable import TestGateway

/// As systemd does it with `FileDescriptorStoreMax`: somebody else holds the same socket.
@Suite("A port that stays open")
struct ListeningSocketTests {
    @Test("Connections wait while no server runs, and the next one answers them")
    func restart() async throws {
        let first = try ListeningSocket(host: "127.0.0.1", port: 0)
        let kept = dup(first.descriptor)
        var port = 0
        try await withServer(configured: { $0.socket = first }) { client in
            port = client.port
            let status = try await client.get("/livez").status
            #expect(status == 200)
        }
        let waiting = try await RawClient(port: port).connect()
        try await waiting.send(RawClient.head("GET", "/livez", headers: [:], body: nil, close: true))
        let next = try #require(ListeningSocket(open: kept, host: "127.0.0.1", port: port))
        try await withServer(configured: { $0.socket = next }) { _ in
            let answer = try await waiting.rest()
            #expect(answer.hasPrefix("HTTP/1.1 200"))
        }
    }

    private final class Flag: Sendable {
        let isSet = Atomic(false)
    }

    @Test("No client notices that one server after another takes the port")
    func replacements() async throws {
        let first = try ListeningSocket(host: "127.0.0.1", port: 0)
        let kept = dup(first.descriptor)
        defer { close(kept) }
        let isOver = Flag()
        var (socket, clients) = (first, [Task<Void, any Error>]())
        for number in 1...8 {
            var port = 0
            try await withServer(configured: { [socket] in $0.socket = socket }) { client in
                port = client.port
                if number == 1 {
                    clients = (1...8).map { _ in
                        Task {
                            while !isOver.isSet.load(ordering: .relaxed) {
                                let status = try await client.get("/livez").status
                                #expect(status == 200)
                            }
                        }
                    }
                } else if number == 8 {
                    isOver.isSet.store(true, ordering: .relaxed)
                    for client in clients { try await client.value }
                }
            }
            if number < 8 { socket = try #require(ListeningSocket(open: dup(kept), host: "127.0.0.1", port: port)) }
        }
    }

    @Test("A request on an open connection is answered while the server stops, and the response closes the connection")
    func lastRequest() async throws {
        var last = try await askWhileStopping()
        // A stopping server waits a second for requests, and a busy machine may need longer.
        for _ in 1..<10 where last.isEmpty {
            Retries.note("the request came too late")
            last = try await askWhileStopping()
        }
        #expect(last.hasPrefix("HTTP/1.1 200") && last.contains("Connection: close"), "\(last)")
    }

    private func askWhileStopping() async throws -> String {
        var asking: Task<String, any Error>?
        try await withServer { client in
            let idle = try await client.connect()
            try await idle.send(RawClient.head("GET", "/livez", headers: [:], body: nil))
            #expect(await idle.read(until: "ok\n")?.contains("Connection: close") == false)
            asking = Task {
                // Once it stops it takes no new ones.
                while let other = try? await client.connect() {
                    try? await other.close()
                    try await Task.sleep(for: .milliseconds(5))
                }
                try? await idle.send(RawClient.head("GET", "/livez", headers: [:], body: nil))
                return try await idle.rest()
            }
        }
        return try await #require(asking).value
    }

    @Test("An inherited descriptor is refused if it is bound to another address or is not a socket")
    func otherAddresses() throws {
        let socket = try ListeningSocket(host: "127.0.0.1", port: 0)
        defer { close(socket.descriptor) }
        #expect(ListeningSocket(open: socket.descriptor, host: "127.0.0.1", port: 1) == nil)
        #expect(ListeningSocket(open: STDERR_FILENO, host: "127.0.0.1", port: 1) == nil)
    }
}
