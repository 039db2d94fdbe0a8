import Foundation
import ServerLogging
import Testing
import TupleSpace

@testable import LegacyClients
@testable import TestGateway

@Suite("An adaptor for legacy clients")
struct AdaptorTests {
    private func withAdaptor(
        store: any TupleStore = InMemoryTupleStore(), clients: Int = 100, _ body: (RawClient) async throws -> Void
    ) async throws {
        let (ports, source) = AsyncStream.makeStream(of: Int.self)
        let server = AdaptorServer(
            store: store, configuration: .init(port: 0, clients: clients),
            logger: Logger.silent)
        let running = Task {
            defer { source.finish() }
            try await server.run { source.yield($0) }
        }
        var iterator = ports.makeAsyncIterator()
        let port = try #require(await iterator.next())
        let result: Result<Void, any Error>
        do { result = .success(try await body(RawClient(port: port))) } catch { result = .failure(error) }
        running.cancel()
        try await running.value
        try result.get()
    }

    private static func call(_ method: String, _ parameters: String...) -> String {
        let all = parameters.map { "<param><value>\($0)</value></param>" }.joined()
        return "<?xml version='1.0'?><methodCall><methodName>\(method)</methodName><params>\(all)</params></methodCall>"
    }

    private static let tuple = "<array><data><value>a</value></data></array>"
    private static let xml = ["Content-Type": "text/xml"]

    @Test("answers Python's own client rightly, whatever it calls", .timeLimit(.minutes(5)))
    func python() async throws {
        try await withAdaptor { client in
            let script = URL(fileURLWithPath: #filePath).deletingLastPathComponent().appending(path: "calls.py").path
            let output = FileManager.default.temporaryDirectory.appending(path: "calls-\(UUID().uuidString)").path
            defer { try? FileManager.default.removeItem(atPath: output) }
            _ = FileManager.default.createFile(atPath: output, contents: nil)
            let handle = try #require(FileHandle(forWritingAtPath: output))
            let process = Process()
            process.executableURL = URL(fileURLWithPath: "/usr/bin/python3")
            process.arguments = ["-B", script, "http://127.0.0.1:\(client.port)"]
            process.standardOutput = handle
            process.standardError = handle
            try process.run()
            while process.isRunning { try await Task.sleep(for: .milliseconds(10)) }
            #expect(process.terminationStatus == 0)
            let said = try String(contentsOfFile: output, encoding: .utf8)
            #expect(said == "all right\n", "\(said)")
        }
    }

    @Test("refuses calls from web pages and with an unknown host name")
    func pages() async throws {
        let store = InMemoryTupleStore()
        try await withAdaptor(store: store) { client in
            let call = Self.call("_out", Self.tuple)
            for headers in [
                ["Origin": "http://localhost"], ["Origin": "null"],
                ["Host": "evil.example", "Accept-Encoding": "gzip"],
            ] {
                let reply = try await client.request(
                    "POST", "/", headers: headers.merging(Self.xml) { a, _ in a }, body: call)
                #expect([403, 421].contains(reply.status), "\(headers): \(reply)")
            }
            #expect(try await store.count(Template([.any]), in: "blog").count == 0)
        }
    }

    @Test("cancels a waiting take when the client hangs up, so that no tuple is lost")
    func hangUp() async throws {
        let store = InMemoryTupleStore()
        try await withAdaptor(store: store) { client in
            let connection = try await client.connect()
            let call = Self.call("_in", Self.tuple, "<nil/>")
            try await connection.send(RawClient.head("POST", "/", headers: Self.xml, body: call) + call)
            try await eventually("it waits") { await store.waiterCount == 1 }
            try await connection.close()
            try await eventually("nobody waits") { await store.waiterCount == 0 }
            _ = try await store.write(Tuple([.string("a")]), to: "blog", key: nil)
            #expect(try await store.count(Template([.any]), in: "blog").count == 1)
        }
    }

    @Test("refuses requests that are not XML-RPC calls with a fitting status and a reason")
    func noCalls() async throws {
        try await withAdaptor { client in
            let call = Self.call("_rdp", Self.tuple)
            var reply = try await client.request("POST", "/", headers: ["Content-Type": "text/plain"], body: call)
            #expect(reply.status == 415 && reply.body.contains("send Content-Type: text/xml"))
            reply = try await client.request("POST", "/", headers: Self.xml, body: "<!DOCTYPE a><a/>")
            #expect(reply.status == 400 && reply.body == "a document type is not allowed\n")
            reply = try await client.request("GET", "/")
            #expect(reply.status == 405)
            let huge = String(repeating: " ", count: 1_500_000)
            reply = try await client.request("POST", "/", headers: Self.xml, body: huge)
            #expect(reply.status == 413)
            reply = try await client.request("POST", "/RPC2", headers: Self.xml, body: call)
            #expect(reply.status == 200 && reply.headers["content-type"] == "text/xml; charset=utf-8")
        }
    }

    @Test("returns an XML-RPC fault if the tuplespace refuses an operation or is unavailable")
    func failures() async throws {
        for code in [Failure.Code.notAllowed, .outcomeUnknown, .noLeader] {
            try await withAdaptor(store: FailingStore(code: code)) { client in
                let call = Self.call("_out", Self.tuple)
                let reply = try await client.request("POST", "/", headers: Self.xml, body: call)
                #expect(reply.status == 200)
                #expect(reply.body.contains("Uncaught exception a sentence about it in method _out"))
            }
        }
    }

    @Test("keeps a connection for call after call")
    func keepAlive() async throws {
        try await withAdaptor(clients: 1) { client in
            let connection = try await client.connect()
            let call = Self.call("_rdp", Self.tuple)
            for _ in 0..<3 {
                try await connection.send(RawClient.head("POST", "/", headers: Self.xml, body: call) + call)
                let reply = try #require(await connection.read(until: "</methodResponse>"))
                #expect(reply.contains("<nil/>"))
            }
            try await connection.close()
        }
    }
}
