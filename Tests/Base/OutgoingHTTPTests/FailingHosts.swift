@testable import OutgoingHTTP
import Foundation
import SMTP
import Synchronization
import TestReceiver
import Testing
import Waiting
import WebBasics

/// Servers on loopback at which a request can get stuck or fail at each of its stages, and clients that ask them.
final class FailingHosts: Sendable {
    /// The stages at which a request stays until it is cancelled.
    enum Stall: String, CaseIterable {
        case turn, lookup, race, connecting, handshake, sending, head, body, secureSending, secureBody
        case proxy, tunnelHandshake, tunnelBody
    }

    /// The failures, each with a part of its description.
    enum Failure: String, CaseIterable {
        case unknownName = "cannot be resolved"
        case refusedConnection = "connection refused"
        case slowConnection = "the connection timed out"
        case noTLS = "does not use TLS"
        case otherName = "is for another name"
        case otherAuthority = "install ca-certificates"
        case closed = "it closed the connection"
        case noHTTP = "not valid HTTP"
        case largeHead = "its headers have more than"
        case largeBody = "has more than 1000 bytes"
        case shortUpload = "cannot be read to its end"
        case silence = "sent nothing for"
        case lateness = "did not answer within"
        case redirects = "redirects too many times"
        case refusedTunnel = "refused or failed to CONNECT"
        case refusedMail = "554 no mail"
    }

    /// Tells the test how far the requests have come.
    private final class Signals: Sendable {
        let reached = Mutex<Set<String>>([])
        /// The stages at which the server cannot notice a cancellation. The end of an upload's connection is behind its unread bytes.
        let gates = [Stall.lookup, .sending, .secureSending].reduce(into: [:]) {
            $0[$1.rawValue] = DispatchSemaphore(value: 0)
        }

        /// Notes that a request has reached the stage. If the stage has a gate, this waits until the request is cancelled.
        func reach(_ stage: String) {
            reached.withLock { _ = $0.insert(stage) }
            gates[stage]?.wait()
        }
    }

    private let signals = Signals()
    private let plain: LoopbackListener
    private let secure: LoopbackListener
    private let mute: LoopbackListener
    private let mailServer: LoopbackListener
    private let dead: SilentPort
    private let own: OutgoingHTTP
    private let hasty: OutgoingHTTP
    private let pinned: OutgoingHTTP
    private let proxied: OutgoingHTTP

    init() throws {
        let (authority, signals) = (try TestAuthority(), signals)
        plain = try LoopbackListener { Self.serve($0, signals) }
        secure = try LoopbackListener(tls: authority.issue(for: "secure.example")) { Self.serve($0, signals) }
        mute = try LoopbackListener { Self.stall($0, at: "handshake", signals) }
        mailServer = try LoopbackListener { $0.write("554 no mail\r\n") }
        dead = try SilentPort(isDead: true)
        var limits = OutgoingHTTP.Limits.patient
        limits.replyBytes = 1_000
        func client(trusting authority: TestAuthority?, proxy: String? = nil) -> OutgoingHTTP {
            OutgoingHTTP(
                reach: .anywhere, limits: limits, authorities: .init(authority),
                proxy: proxy.flatMap { OutgoingProxy($0) }, lookup: NameLookup { Self.addresses(of: $0, signals) })
        }
        own = client(trusting: authority)
        proxied = client(trusting: authority, proxy: "http://ada:secret@proxy.example:\(plain.port)")
        limits.connections = 1
        pinned = try .pinned(to: plain.port, limits: limits)
        limits.connecting = .milliseconds(5)
        hasty = client(trusting: nil)
    }

    // MARK: - Requests

    /// Sends a request that succeeds.
    func succeed() async throws {
        #expect(try await own.ask("GET", address("https://secure.example", "ok")).status == 200)
    }

    /// Starts a request, runs `body` when the request has reached the stage, and then cancels it.
    func hold(at stall: Stall, _ body: () async throws -> Void = {}) async throws {
        // Some stages show only by their lookup, which a known host would skip.
        own.hosts.withLock { $0.removeAll { _ in true } }
        let request = Task { try await start(stall) }
        try await eventually("a request reaches the stage \(stall)") {
            signals.reached.withLock { $0.remove(stall.rawValue) != nil }
        }
        // These stages show only that their lookup is over.
        if [.race, .connecting].contains(stall) { try await Task.sleep(for: .milliseconds(5)) }
        try await body()
        request.cancel()
        let failure = await #expect(throws: OutgoingFailure.self) { try await request.value }
        #expect(failure?.description.contains("cancelled") == true, "\(stall): \(failure as Any)")
        signals.gates[stall.rawValue]?.signal()
    }

    private func start(_ stall: Stall) async throws -> OutgoingReply {
        let name = stall.rawValue
        switch stall {
        case .turn:
            async let first = pinned.ask("GET", "https://a.example/turn")
            async let second = pinned.ask("GET", "https://a.example/turn")
            return try await (first, second).0
        case .lookup, .head, .body: return try await own.ask("GET", address("http://\(name).example", name))
        case .race, .connecting: return try await own.ask("GET", "http://\(name).example:\(dead.port)/")
        case .handshake: return try await own.ask("GET", "https://secure.example:\(mute.port)/")
        case .sending: return try await own.upload(1 << 40, to: address("http://sending.example", name))
        case .secureSending: return try await own.upload(1 << 40, to: address("https://secure.example", name))
        case .secureBody: return try await own.ask("GET", address("https://secure.example", name))
        case .proxy, .tunnelHandshake: return try await proxied.ask("GET", "https://\(name).unknown/")
        case .tunnelBody: return try await proxied.ask("GET", "http://tunnel.unknown/\(name)")
        }
    }

    /// Sends a request that fails in this way.
    func fail(with failure: Failure) async {
        do {
            try await provoke(failure)
            Issue.record("no failure: \(failure)")
        } catch {
            #expect("\(error)".contains(failure.rawValue), "\(failure): \(error)")
        }
    }

    private func provoke(_ failure: Failure) async throws {
        let url = try #require(OutgoingURL(address("http://\(failure).example", "\(failure)")))
        let (request, brief) = (OutgoingRequest("GET", url), Duration.milliseconds(5))
        switch failure {
        case .unknownName: try await own.ask("GET", "http://host.unknown/")
        // The listener has this port only at 127.0.0.1.
        case .refusedConnection: try await own.ask("GET", "http://127.0.0.3:\(plain.port)/")
        case .slowConnection: try await hasty.ask("GET", "http://127.0.0.1:\(dead.port)/")
        case .noTLS: try await own.ask("GET", "https://secure.example:\(mailServer.port)/")
        case .otherName: try await own.ask("GET", address("https://other.example", "ok"))
        case .otherAuthority: try await distrusting.ask("GET", address("https://secure.example", "ok"))
        case .closed, .noHTTP, .largeHead, .largeBody: _ = try await own.send(request)
        case .shortUpload: _ = try await own.upload(1 << 40, to: url.description) { _ in [] }
        case .silence: _ = try await own.send(request, silence: brief)
        case .lateness: _ = try await own.send(request, within: brief)
        case .redirects: _ = try await pinned.get(#require(OutgoingURL("https://b.example/redirects")))
        case .refusedTunnel: try await proxied.ask("GET", "https://refusedtunnel.unknown/")
        case .refusedMail: if let failure = try await SMTPServer(port: mailServer.port).sendSample() { throw failure }
        }
    }

    /// A new client for each request, so that clients and their threads come and go, too.
    private var distrusting: OutgoingHTTP { .own(["secure.example": ["127.0.0.1"]]) }

    private func address(_ origin: String, _ target: String) -> String {
        "\(origin):\(origin.hasPrefix("https") ? secure.port : plain.port)/\(target)"
    }

    // MARK: - Servers

    private static func addresses(of name: String, _ signals: Signals) -> [IPAddress] {
        for stall in [Stall.lookup, .race, .connecting] where name == "\(stall).example" {
            signals.reach(stall.rawValue)
        }
        guard name.hasSuffix(".example") else { return [] }
        // The system reads a numeric address without asking a name server.
        let found = NameLookup.askSystem("127.0.0.1", inAllFamilies: true)
        return name == "race.example" ? found + found : found
    }

    /// Plays the host, and the proxy before it. The request's target says how.
    private static func serve(_ connection: LoopbackConnection, _ signals: Signals) {
        guard let target = connection.readHead()?.target else { return }
        let (ok, tunnel) = ("HTTP/1.1 200 OK\r\nConnection: close\r\n", "HTTP/1.1 200 Connected\r\n\r\n")
        switch target {
        case "/ok": connection.write("\(ok)Content-Length: 0\r\n\r\n")
        case "/closed": break
        case "/noHTTP": connection.write("SSH-2.0\r\n")
        case "/largeHead":
            connection.write(ok + String(repeating: "A: \(String(repeating: "a", count: 9_000))\r\n", count: 15))
        case "/largeBody": connection.write(ok + "\r\n" + String(repeating: "a", count: 2_000))
        case "/redirects": connection.write("HTTP/1.0 302 Found\r\nLocation: /redirects\r\n\r\n")
        case "/body", "/secureBody", "/tunnelBody":
            connection.write("\(ok)Content-Length: 9\r\n\r\npart")
            stall(connection, at: target.dropFirst(), signals)
        case "/sending", "/secureSending": signals.reach(String(target.dropFirst()))
        case "refusedtunnel.unknown:443": connection.write("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n")
        case "proxy.unknown:443": stall(connection, at: "proxy", signals)
        case "tunnelhandshake.unknown:443":
            if connection.write(tunnel) { stall(connection, at: "tunnelHandshake", signals) }
        case "tunnel.unknown:80": if connection.write(tunnel) { serve(connection, signals) }
        default: stall(connection, at: target.dropFirst(), signals)
        }
    }

    private static func stall(_ connection: LoopbackConnection, at stage: Substring, _ signals: Signals) {
        signals.reach(String(stage))
        _ = connection.waitForClose(within: .seconds(600))
    }
}
