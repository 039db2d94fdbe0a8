@testable import OutgoingHTTP
import Certificates
import TestReceiver
import Testing
import ZeroMQ

/// These tests contact only receivers in this process.
@Suite("Requests to the outside")
struct OutgoingHTTPTests {
    private static func request(_ target: String = "/x", host: String = "push.example") throws -> OutgoingRequest {
        OutgoingRequest(
            "POST", try #require(OutgoingURL("https://\(host)\(target)")), headers: [("TTL", "5")],
            body: Array("hello".utf8))
    }

    private static func client(
        to receiver: Receiver, scheme: String = "http", limits: OutgoingHTTP.Limits = .init(), authority: [UInt8] = []
    ) throws -> OutgoingHTTP {
        let hosts = try ["push.example", "other.example"].map {
            try #require(OutgoingHost("\($0)=\(scheme)://127.0.0.1:\(receiver.port)"))
        }
        return OutgoingHTTP(reach: .publicHosts(and: hosts), limits: limits, authorities: .init(and: authority))
    }

    @Test("arrive intact with the Host header, and return the response")
    func exchange() async throws {
        let receiver = try await Receiver.start { _, _ in
            .init(202, headers: [("Retry-After", "7")], body: Array("thanks".utf8))
        }
        let reply = try await Self.client(to: receiver).send(Self.request("/a%20b?c=d"))
        #expect(reply.status == 202 && reply.header("retry-after") == "7" && reply.body == Array("thanks".utf8))
        let request = try #require(receiver.requests.first)
        #expect(request.method == "POST" && request.target == "/a%20b?c=d" && request.body == Array("hello".utf8))
        #expect(request.header("host") == "push.example" && request.header("ttl") == "5")
        #expect(request.header("user-agent") == "Starling")
    }

    @Test("arrive intact with a long body, and may set their own User-Agent")
    func longBody() async throws {
        let receiver = try await Receiver.start()
        let body = (0..<1_000_003).map { UInt8(truncatingIfNeeded: $0 >> 8 ^ $0) }
        var limits = OutgoingHTTP.Limits()
        (limits.connecting, limits.silence, limits.inAll) = (.seconds(60), .seconds(60), .seconds(60))
        var request = try Self.request()
        (request.body, request.headers) = (body, [("user-agent", "Magpie")])
        #expect(try await Self.client(to: receiver, limits: limits).send(request).status == 201)
        let sent = try #require(receiver.requests.first)
        #expect(sent.body == body && sent.header("Content-Length") == "1000003")
        #expect(sent.headers.filter { $0.name.lowercased() == "user-agent" }.map(\.value) == ["Magpie"])
    }

    @Test("for a page follow some redirects if wanted, with headers for each address")
    func followedRedirects() async throws {
        let receiver = try await Receiver.start { request, _ in
            guard let number = Int(request.target.dropFirst()) else {
                return .init(302, headers: [("Location", "inside")])
            }
            let next = number == 1 ? "https://other.example/0" : "/\(number - 1)"
            return number == 0 ? .init(200) : .init(302, headers: [("Location", next)])
        }
        let client = try Self.client(to: receiver)
        let (reply, url) = try await client.get(#require(OutgoingURL("https://push.example/3"))) { url in
            [(name: "For", value: url.description)]
        }
        #expect(reply.status == 200 && url.description == "https://other.example/0")
        #expect(
            receiver.requests.map { $0.header("For") } == [
                "https://push.example/3", "https://push.example/2", "https://push.example/1", "https://other.example/0",
            ])
        await #expect(throws: OutgoingFailure(.refused, "other.example redirects too many times")) {
            try await client.get(#require(OutgoingURL("https://push.example/4")))
        }
        let inside = try await Receiver.start { _, _ in .init(302, headers: [("Location", "https://127.0.0.1/")]) }
        let refused = await #expect(throws: OutgoingFailure.self) {
            try await Self.client(to: inside).get(#require(OutgoingURL("https://push.example/")))
        }
        #expect(refused?.kind == .refused && inside.requests.count == 1)
    }

    @Test("follow no redirect")
    func redirects() async throws {
        let receiver = try await Receiver.start { _, _ in .init(307, headers: [("Location", "https://push.example/y")])
        }
        #expect(try await Self.client(to: receiver).send(Self.request()).status == 307)
        #expect(receiver.requests.count == 1)
    }

    @Test("fail if they time out, or if the response exceeds the size limit")
    func bounds() async throws {
        let receiver = try await Receiver.start { request, _ in
            request.target == "/slow" ? .init(after: .seconds(60)) : .init(body: [UInt8](repeating: 0, count: 1_001))
        }
        var limits = OutgoingHTTP.Limits()
        // On a busy machine only that time is short which is to end.
        (limits.connecting, limits.silence, limits.inAll) = (.seconds(60), .seconds(60), .seconds(60))
        limits.replyBytes = 1_000
        let patient = try Self.client(to: receiver, limits: limits)
        await #expect(throws: OutgoingFailure(.refused, "the response from push.example has more than 1000 bytes")) {
            try await patient.send(Self.request("/large"))
        }
        #expect(try await patient.send(Self.request("/large"), replyBytes: 1_001).body.count == 1_001)
        limits.silence = .seconds(1)
        let impatient = try Self.client(to: receiver, limits: limits)
        await #expect(throws: OutgoingFailure(.unanswered, "push.example sent nothing for 1 seconds")) {
            try await impatient.send(Self.request("/slow"))
        }
        (limits.silence, limits.inAll) = (.seconds(60), .seconds(1))
        let brief = try Self.client(to: receiver, limits: limits)
        await #expect(throws: OutgoingFailure(.unanswered, "push.example did not answer within 1 seconds")) {
            try await brief.send(Self.request("/slow"))
        }
    }

    @Test(
        "for pages may use plain HTTP, but only with host names and default ports, and may truncate long responses"
    )
    func pages() async throws {
        let receiver = try await Receiver.start { _, _ in .init(200, body: Array(repeating: 7, count: 3_000_000)) }
        var limits = OutgoingHTTP.Limits()
        (limits.connecting, limits.silence, limits.inAll) = (.seconds(60), .seconds(60), .seconds(60))
        (limits.replyBytes, limits.cutsReplies) = (100_001, true)
        let hosts = try [#require(OutgoingHost("a.example=http://127.0.0.1:\(receiver.port)"))]
        let client = OutgoingHTTP(reach: .publicPages(and: hosts), limits: limits)
        for address in ["http://a.example/", "https://a.example/"] {
            let reply = try await client.send(OutgoingRequest("GET", #require(OutgoingURL(address))))
            #expect(reply.body == Array(repeating: 7, count: 100_001))
        }
        for address in ["http://a.example:443/", "https://a.example:8443/", "http://127.0.0.1/", "http://[::1]/"] {
            let request = try OutgoingRequest("GET", #require(OutgoingURL(address)))
            let failure = await #expect(throws: OutgoingFailure.self) { try await client.send(request) }
            #expect(failure?.kind == .refused)
        }
        #expect(receiver.requests.count == 2)
    }

    @Test("over TLS need a certificate for the host from a trusted authority")
    func certificates() async throws {
        let authority = try CertificateAuthority(named: "a test", days: 2)
        let own = try authority.issue(
            for: try CurveKeyPair.generate().publicKey, named: "push", hosts: ["push.example"], days: 2)
        let receiver = try await Receiver.start(
            certificate: Array(try own.certificateText().utf8), key: Array(try own.keyText().utf8))
        var limits = OutgoingHTTP.Limits()
        // On a busy machine a handshake takes its time.
        (limits.connecting, limits.inAll) = (.seconds(60), .seconds(60))
        let client = try Self.client(
            to: receiver, scheme: "https", limits: limits, authority: Array(try authority.certificateText().utf8))
        #expect(try await client.send(Self.request()).status == 201)
        let misnamed = "other.example cannot be used: its certificate is for another name"
        await #expect(throws: OutgoingFailure(.untrusted, misnamed)) {
            try await client.send(Self.request(host: "other.example"))
        }
        let stranger = try Self.client(to: receiver, scheme: "https", limits: limits)
        let untrusted =
            "push.example cannot be used: its certificate has expired, or comes from an authority that this machine does not trust"
        await #expect(throws: OutgoingFailure(.untrusted, untrusted)) { try await stranger.send(Self.request()) }
        #expect(receiver.requests.count == 1)
        // A port without encryption has no certificate.
        let plain = try Self.client(to: try await Receiver.start(), scheme: "https", limits: limits)
        let silence = await #expect(throws: OutgoingFailure.self) { try await plain.send(Self.request()) }
        #expect(silence?.kind == .unanswered)
    }
}
