import Foundation
import Gateways
import Glibc
import Microblog
import StarlingSockets
import Testing
import TupleSpace

@testable import HTTPServer
@testable import TestGateway

/// Port 80 of a site whose pages are at https, and the responses to certificate authorities.
@Suite("The port without encryption")
struct PlainPortTests {
    private func withPlainPort(
        _ store: any SharedTupleStore = InMemoryTupleStore(), data: String? = nil,
        _ body: (RawClient) async throws -> Void
    ) async throws {
        // The port is known before the server runs.
        let probe = try ListeningSocket(host: "127.0.0.1", port: 0)
        let port = Int(probe.address.port)
        try await withServer(
            store: store,
            configured: {
                $0.publicAddress = PublicAddress("https://starling.example")
                $0.microblog.directory = data
                $0.plainPort = ("127.0.0.1", port, probe)
            }
        ) { _ in try await body(RawClient(port: port)) }
    }

    @Test("Browsers are led to the same page at the public address; programs and forms are refused")
    func leading() async throws {
        try await withPlainPort { client in
            let page = try await client.get("/topics/a?b=c")
            #expect(page.status == 301 && page.headers["location"] == "https://starling.example/topics/a?b=c")
            let absolute = try await client.get("http://elsewhere.example/x")
            #expect(absolute.headers["location"]?.hasPrefix("https://starling.example/") == true)
            for reply in [
                try await client.get("/api/v1/instance"), try await client.get("/v1/cluster"),
                try await client.form("/sign-in", [("name", "ada")]),
            ] {
                #expect(reply.status == 403 && reply.headers["location"] == nil && reply.body.contains("https-only"))
            }
        }
    }

    @Test("All servers serve an ACME challenge that one of them was given, but none that a stranger wrote")
    func challenges() async throws {
        let store = InMemoryTupleStore()
        let path = "/.well-known/acme-challenge/"
        // Before there are accounts everybody may write.
        _ = try await store.write(Tuple([.string("forged"), .string("x")]), to: "acme-challenges", key: nil)
        let data = FileManager.default.temporaryDirectory.path + "/challenges-\(UInt64.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: data) }
        let directory = SiteService.challengeDirectory(inData: data)
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        try Data("abc.def".utf8).write(to: URL(fileURLWithPath: "\(directory)/abc"))
        try await withPlainPort(store) { other in
            for token in ["forged", "abc"] {
                let status = try await other.get(path + token).status
                #expect(status == 404, "\(token)")
            }
            try await withPlainPort(store, data: data) { own in
                let answer = try await own.get(path + "abc").body
                #expect(answer == "abc.def")
                for token in ["..%2Fabc", "../abc", "", "abd"] {
                    let status = try await own.get(path + token).status
                    #expect(status == 404, "\(token)")
                }
            }
            let (shared, forged) = (try await other.get(path + "abc").body, try await other.get(path + "forged").status)
            #expect(shared == "abc.def" && forged == 404)
        }
        let late = try? await store.acting(as: .anonymous).write(
            Tuple([.string("late"), .string("x")]), to: "acme-challenges", key: nil)
        #expect(late == nil)
    }
}
