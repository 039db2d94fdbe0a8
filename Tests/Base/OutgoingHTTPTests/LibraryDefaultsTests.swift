@testable import OutgoingHTTP
import CCurl
import Foundation
import Synchronization
import TestReceiver
import Testing
import StarlingThreads
import Waiting

/// These tests contact only receivers in this process.
@Suite("libcurl, unlike by default,")
struct LibraryDefaultsTests {
    @Test("offers only HTTP/1.1")
    func version() async throws {
        let silent = try SilentPort(isDead: false)
        let request = Task { try await OutgoingHTTP.own([:]).ask("GET", "https://127.0.0.1:\(silent.port)/") }
        let hello = try await eventually("the handshake begins") { silent.firstBytes() }
        // The extension 16 with a list of one protocol (RFC 7301, section 3.1).
        #expect(hello.contains([0, 16, 0, 11, 0, 9, 8] + "http/1.1".utf8))
        await #expect(throws: OutgoingFailure.self) { try await request.value }
    }

    @Test("speaks no other protocol, whatever the origin says")
    func protocols() async throws {
        let listener = try LoopbackListener { _ in }
        let code = await blocking { Self.code(of: "dict://127.0.0.1:\(listener.port)") }
        #expect(code == starling_curl_unknown_protocol && listener.connectionCount == 0)
    }

    /// Runs a transfer without `OutgoingURL`, which would refuse the origin.
    private static func code(of origin: String) -> Int? {
        var code: Int32 = 0
        guard let pool = starling_http_open(1, 1, &code) else { return nil }
        defer { starling_http_close(pool) }
        let texts = [origin, "GET", ""].map { (text: String) in UnsafePointer(strdup(text)) }
        defer { for text in texts { free(UnsafeMutablePointer(mutating: text)) } }
        var request = starling_http_request()
        (request.origin, request.method, request.target, request.body_bytes) = (texts[0], texts[1], texts[2], -1)
        (request.headers, request.connect_to) = (texts[2], texts[2])
        (request.proxy, request.proxy_headers) = (texts[2], texts[2])
        guard let transfer = starling_http_add(pool, &request, &code) else { return nil }
        defer { starling_http_remove(transfer) }
        var result = starling_http_result()
        repeat {
            starling_http_wait(pool, 10)
            starling_http_advance(pool)
        } while starling_http_next_finished(pool, &result) == nil
        return Int(result.code)
    }

    @Test("leaves the process's handler for SIGPIPE alone")
    func signalHandler() async {
        await #expect(processExitsWith: .success) {
            signal(SIGPIPE, SIG_DFL)
            let receiver = try await Receiver.start { _, _ in .init(200, body: [1]) }
            let isDefault = Atomic(false)
            let streams = OutgoingStreams(sink: { _ in
                isDefault.store(signal(SIGPIPE, SIG_DFL) == nil, ordering: .sequentiallyConsistent)
            })
            let request = OutgoingRequest("GET", try #require(OutgoingURL("https://a.example/")))
            _ = try await OutgoingHTTP.pinned(to: receiver.port).send(request, streams: streams)
            #expect(isDefault.load(ordering: .sequentiallyConsistent) == true)
        }
    }

    @Test("runs on a thread that blocks SIGPIPE")
    func signalMask() async {
        let isBlocked = await blocking {
            var (mask, code) = (sigset_t(), Int32(0))
            // The thread has inherited the mask of Swift's tasks.
            pthread_sigmask(SIG_SETMASK, &mask, nil)
            starling_http_open(1, 1, &code).map(starling_http_close)
            pthread_sigmask(SIG_BLOCK, nil, &mask)
            return sigismember(&mask, SIGPIPE) == 1
        }
        #expect(isBlocked)
    }

    @Test("gives up a connection after the time for connecting")
    func connecting() async throws {
        let dead = try SilentPort(isDead: true)
        var limits = OutgoingHTTP.Limits.patient
        limits.connecting = .milliseconds(20)
        await #expect(throws: OutgoingFailure(.unanswered, "a.example does not answer: the connection timed out")) {
            try await OutgoingHTTP.pinned(to: dead.port, limits: limits).ask()
        }
        withExtendedLifetime(dead) {}
    }

    @Test("reads no list of authorities of its own")
    func authorities() async {
        await #expect(processExitsWith: .success) {
            let authority = try TestAuthority()
            let identity = try authority.issue(for: "a.example")
            let receiver = try await Receiver.start(certificate: identity.certificate, key: identity.key)
            let clients = try (0..<5).map { _ in try OutgoingHTTP.pinned(to: receiver.port, trusting: authority) }
            try await clients[0].ask()
            let before = try ProcessUsage().bytes
            for client in clients.dropFirst() { try await client.ask() }
            let bytesPerClient = try (ProcessUsage().bytes - before) / 4
            // Debian's list takes 900 KB.
            #expect(bytesPerClient < 500_000)
            withExtendedLifetime(clients) {}
        }
    }
}
