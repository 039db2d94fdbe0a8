@testable import OutgoingHTTP
import Foundation
import SMTP
import Synchronization
import TestReceiver
import Testing

/// These tests contact only receivers in this process.
@Suite("What a host receives")
struct SentRequestTests {
    @Test("has none of libcurl's default headers, and forbids compression")
    func defaults() async throws {
        let receiver = try await Receiver.start()
        let client = try OutgoingHTTP.pinned(to: receiver.port)
        try await client.ask()
        // libcurl would add `Expect` to a body of this size.
        try await client.ask("POST", body: String(repeating: "x", count: 2 << 20))
        try await client.ask("POST")
        try await client.ask("DELETE")
        let always = ["Host: a.example", "User-Agent: Starling", "Accept-Encoding: identity"]
        let sent = receiver.requests.map { $0.headers.map { "\($0.name): \($0.value)" } }
        #expect(sent == [always, always + ["Content-Length: 2097152"], always + ["Content-Length: 0"], always])
    }

    @Test("has the caller's headers, even empty ones, except those that frame the request")
    func ownHeaders() async throws {
        let receiver = try await Receiver.start()
        let headers = [
            ("accept-encoding", "gzip"), ("Accept", "text/html"), ("Empty", ""), ("Content-Length", "1"),
            ("Transfer-Encoding", "chunked"), ("Host", "b.example"),
        ]
        try await OutgoingHTTP.pinned(to: receiver.port).ask("PUT", headers: headers, body: "abc")
        #expect(
            receiver.requests.first?.headers.map { "\($0.name): \($0.value)" } == [
                "Host: a.example", "accept-encoding: gzip", "Accept: text/html", "Empty: ", "User-Agent: Starling",
                "Content-Length: 3",
            ])
    }

    @Test(
        "has exactly the target that was signed", arguments: ["/a/../b/./c", "//a//b?c=%2f", "/%7e/%2E%2e/?", "/a+b?+"])
    func targets(target: String) async throws {
        let receiver = try await Receiver.start()
        try await OutgoingHTTP.pinned(to: receiver.port).ask("GET", "https://a.example\(target)")
        #expect(receiver.requests.map(\.target) == [target])
    }

    @Test("is nothing if a line break could add a header or a request")
    func lineBreaks() async throws {
        let receiver = try await Receiver.start()
        let client = try OutgoingHTTP.pinned(to: receiver.port)
        let url = try #require(OutgoingURL("https://a.example/"))
        let headers = [("A", "b\r\nC: d"), ("A", "b\nC: d"), ("A", "b\r"), ("A", "b\0"), ("A: b\nC", "d"), ("", "d")]
        let requests =
            headers.map { OutgoingRequest("GET", url, headers: [$0]) }
            + [OutgoingRequest("GET / HTTP/1.1\r\n", url), OutgoingRequest("GET", url.with(target: "/ HTTP/1.1\r\n"))]
        for request in requests {
            let failure = await #expect(throws: OutgoingFailure.self) { try await client.send(request) }
            #expect(failure?.kind == .refused)
        }
        #expect(receiver.connectionCount == 0)
    }

    @Test("does not go through a proxy of the environment, and no_proxy does not bypass the operator's")
    func environment() async {
        // The environment belongs to the whole process, so the test has its own.
        await #expect(processExitsWith: .success) {
            let (host, proxy) = try await (Receiver.start(), Receiver.start { _, _ in .init(403) })
            let address = "http://127.0.0.1:\(proxy.port)"
            for name in ["http_proxy", "all_proxy"] { setenv(name, address, 1) }
            try await OutgoingHTTP.pinned(to: host.port).ask()
            let mailServer = try LoopbackListener { $0.write("554 no mail\r\n") }
            #expect(try await SMTPServer(port: mailServer.port).sendSample()?.detail == "554 no mail")
            #expect(host.requests.count == 1 && proxy.connectionCount == 0 && mailServer.connectionCount == 1)
            setenv("no_proxy", "*", 1)
            _ = try? await OutgoingHTTP.own([:], proxy: address).ask("GET", "http://localhost:\(host.port)/")
            #expect(host.requests.count == 1 && proxy.requests.map(\.method) == ["CONNECT"])
        }
    }

    @Test("is a whole upload, even if its source returns small pieces")
    func uploads() async throws {
        let receiver = try await Receiver.start()
        let bytes = (0..<300_001).map { UInt8(truncatingIfNeeded: $0 >> 8 ^ $0) }
        _ = try await OutgoingHTTP.pinned(to: receiver.port).upload(bytes.count) { Array(bytes[$0].prefix(9_999)) }
        #expect(receiver.requests.map(\.body) == [bytes])
    }

    @Test("is no request if the source of an upload ends early")
    func shortUploads() async throws {
        let receiver = try await Receiver.start()
        let failure = OutgoingFailure(
            .unanswered, "a.example does not answer: the file to send cannot be read to its end")
        await #expect(throws: failure) {
            try await OutgoingHTTP.pinned(to: receiver.port).upload(10) { $0.lowerBound == 0 ? [1] : [] }
        }
        #expect(receiver.requests.isEmpty)
    }

    @Test("is only the beginning of an upload that it refuses, and the caller gets the refusal")
    func refusedUploads() async throws {
        let isOver = Atomic(false)
        defer { isOver.store(true, ordering: .relaxed) }
        let listener = try LoopbackListener { connection in
            guard connection.readHead() != nil else { return }
            connection.write("HTTP/1.1 413 Too Large\r\nConnection: close\r\nContent-Length: 2\r\n\r\nno")
            // Servers close in stages (RFC 9112, section 9.6). This one reads nothing more, so the client cannot wait to finish sending.
            while !isOver.load(ordering: .relaxed), !connection.waitForClose(within: .milliseconds(10)) {}
        }
        for _ in 0..<20 {
            let reply = try await OutgoingHTTP.pinned(to: listener.port).upload(1 << 40)
            #expect(reply.status == 413 && reply.body == Array("no".utf8))
        }
    }

    @Test(
        "is nothing of an upload whose head it refuses, so its reset cannot destroy the refusal",
        arguments: [false, true])
    func resetUploads(isSecure: Bool) async throws {
        let authority = isSecure ? try TestAuthority() : nil
        let listener = try LoopbackListener(tls: authority?.issue(for: "a.example")) { connection in
            guard connection.readHead() != nil else { return }
            connection.write("HTTP/1.1 413 Too Large\r\nConnection: close\r\nContent-Length: 2\r\n\r\n")
            connection.write("no")
        }
        let client = try OutgoingHTTP.pinned(to: listener.port, trusting: authority)
        for _ in 0..<20 {
            let reply = try await client.upload(1 << 40, continueTimeout: .seconds(60)) { range in
                Issue.record("the upload has begun")
                return Array(repeating: 1, count: range.count)
            }
            #expect(reply.status == 413 && reply.body == Array("no".utf8))
        }
    }

    @Test("is the upload as soon as it asks for it")
    func continuedUploads() async throws {
        let listener = try LoopbackListener { connection in
            guard connection.readHead() != nil, connection.write("HTTP/1.1 100 Continue\r\n\r\n") else { return }
            // The upload's bytes have the form of a head, so that the server can read them.
            if connection.readHead()?.target == "/tea" { connection.write("HTTP/1.1 204 No Content\r\n\r\n") }
        }
        let bytes = Array("GET /tea HTTP/1.1\r\n\r\n".utf8)
        let client = try OutgoingHTTP.pinned(to: listener.port)
        #expect(try await client.upload(bytes.count, continueTimeout: .seconds(600)) { Array(bytes[$0]) }.status == 204)
    }

    @Test("may end an upload by closing the connection, and no SIGPIPE ends the process")
    func brokenUploads() async throws {
        let authority = try TestAuthority()
        let listener = try LoopbackListener(tls: authority.issue(for: "a.example")) { _ = $0.readHead() }
        let client = try OutgoingHTTP.pinned(to: listener.port, trusting: authority)
        for _ in 0..<10 {
            let failure = await #expect(throws: OutgoingFailure.self) { try await client.upload(1 << 40) }
            #expect(failure?.kind == .unanswered)
        }
    }
}
