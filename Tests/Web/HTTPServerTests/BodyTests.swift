import Testing

@testable import HTTPServer
@testable import TestGateway

@Suite("Bodies that are large, or not wanted")
struct BodyTests {
    private static func head(_ path: String, length: Int, _ headers: [String: String] = [:]) -> String {
        let json = ["Content-Type": "application/json", "Content-Length": "\(length)"]
        return RawClient.head("POST", path, headers: json.merging(headers) { $1 }, body: nil)
    }

    @Test("a client that waits for it is told to send its body")
    func continues() async throws {
        try await withServer { client in
            let connection = try await client.connect()
            let body = #"{"tuple":["job",1]}"#
            for _ in 0..<2 {
                try await connection.send(
                    Self.head("/v1/spaces/s/tuples", length: body.utf8.count, ["Expect": "100-continue"]))
                #expect(await connection.read(until: "\r\n\r\n") == "HTTP/1.1 100 Continue\r\n\r\n")
                try await connection.send(body)
                #expect(await connection.read(until: "}\n")?.hasPrefix("HTTP/1.1 201") == true)
            }
            try await connection.close()
        }
    }

    @Test("a refusal is sent before the body, and ends the connection", arguments: [("s/tuples", 413), ("s/no", 404)])
    func refuses(path: String, status: Int) async throws {
        try await withServer { client in
            let connection = try await client.connect()
            try await connection.send(Self.head("/v1/spaces/\(path)", length: 9_000_000, ["Expect": "100-continue"]))
            let reply = try RawClient.parse(try await connection.rest())
            #expect(reply.status == status && reply.headers["connection"] == "close", "\(reply)")
            try await connection.close()
        }
    }

    @Test("a client that sends an oversized body before it reads anything still gets the 413")
    func sendsEverything() async throws {
        try await withServer { client in
            let reply = try await client.json("/v1/spaces/s/tuples", String(repeating: "a", count: 20_000_000))
            #expect(reply.status == 413 && reply.body.contains("too-large"))
        }
    }

    @Test("the rest of a body that arrives after the response is dropped, and the connection stays usable")
    func dropsRest() async throws {
        try await withServer { client in
            let connection = try await client.connect()
            try await connection.send(Self.head("/v1/nowhere", length: 10) + "01234")
            #expect(await connection.read(until: "}\n")?.hasPrefix("HTTP/1.1 404") == true)
            try await connection.send("56789" + RawClient.head("GET", "/v1/cluster", headers: [:], body: nil))
            #expect(await connection.read(until: "}\n")?.hasPrefix("HTTP/1.1 200") == true)
            try await connection.close()
        }
    }
}
