import Certificates
import InputFiles
import Foundation
import Raft
import StarlingSockets
import Synchronization
import Testing
import ZeroMQ

@testable import PeerTransport

/// A server's log lines.
final class LogLines: Sendable {
    private let lines = Mutex<[(level: LogLevel, text: String)]>([])
    func callAsFunction(_ level: LogLevel, _ text: String) { lines.withLock { $0.append((level, text)) } }
    var all: [(level: LogLevel, text: String)] { lines.withLock { $0 } }
    func contains(_ text: String) -> Bool { all.contains { $0.text.contains(text) } }
}

@Suite("Listening for peers over HTTP", .serialized)
struct HTTPPeerListenerTests {
    private let post = "POST /v1/peers/main HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"

    private func wait(_ what: String, _ world: HTTPWorld, until condition: () -> Bool) throws {
        try world.await(what, [], until: condition)
    }

    @Test("says what is wrong with a request", arguments: [false, true])
    func requests(_ isSecure: Bool) throws {
        let world = try HTTPWorld(isSecure: isSecure)
        let (a, b) = (try Station(Identity(1), in: world), try Station(Identity(2), in: world))
        world.introduce([a, b])
        for (request, expected) in [
            ("GET / HTTP/1.1\r\nHost: a\r\n\r\n", "404 Not Found"),
            ("GET /v1/peers/main HTTP/1.1\r\nHost: a\r\n\r\n", "405 Method Not Allowed"),
            ("POST /v1/peers/other HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n", "404 Not Found"),
            ("rubbish\r\n\r\n", "400 Bad Request"),
            (post + "zz\r\n", "200 OK"), (post, "200 OK"),
        ] {
            let listener = try world.send(request.utf8, with: b.identity.keys, to: a)
            try wait("an answer to \(request)", world) { listener.status == "HTTP/1.1 \(expected)" }
            if request != post { try wait("the end after \(request)", world) { listener.isClosed } }
            listener.close()
        }
        #expect(a.transport.statistics.totalDropped == 0)
        try world.deliver([1], from: b, to: a)
    }

    @Test("admits a peer with a certificate of the authority only once its key is a member's")
    func strangers() throws {
        let world = try HTTPWorld(isSecure: true)
        let a = try Station(Identity(1), in: world)
        let stranger = try Station(Identity(2), in: world)
        let listener = try world.send(post.utf8, with: stranger.identity.keys, to: a)
        try wait("a refusal", world) { listener.isClosed }
        #expect(listener.status == "HTTP/1.1 403 Forbidden")
        #expect(listener.text.contains("its key belongs to no member of this cluster"))
        world.introduce([a, stranger])
        try world.deliver([1], from: stranger, to: a)
    }

    @Test("refuses peers with a foreign, expired or missing certificate", arguments: ["foreign", "expired", "none"])
    func badCertificates(_ kind: String) throws {
        let world = try HTTPWorld(isSecure: true)
        let lines = LogLines()
        let identity = try Identity(1)
        let carrier = try HTTPPeerCarrier(
            bindAddress: "127.0.0.1:0",
            security: .tls(try world.files(for: identity.keys), member: identity.keys.publicKey),
            log: { lines($0, $1) })
        defer { carrier.close() }
        let member = try CurveKeyPair.generate()
        carrier.admit([member.publicKey])
        let authority =
            kind == "foreign" ? try CertificateAuthority(named: "elsewhere", days: 1) : world.authority
        let made = kind == "expired" ? Date() - 2 * 86_400 : Date()
        let certificate = try authority.issue(for: member.publicKey, named: "b", hosts: [], days: 1, now: made)
        if kind == "none" {
            let output = try OpenSSLClient.output(at: carrier.boundAddress, sending: post)
            #expect(output.contains("certificate required") && !output.contains("HTTP/1.1"))
            return
        }
        let listener = try UncheckedClient(to: carrier.boundAddress, showing: certificate, sending: Array(post.utf8))
        try wait("the end of the connection", world) { listener.isClosed }
        #expect(listener.text.isEmpty)
        let reason = [
            "foreign":
                "refused a peer's connection from 127.0.0.1: certificate of \"b\": was issued by \"elsewhere\"",
            "expired": "certificate of \"b\": expired on ",
        ][kind]
        if let reason { try wait("the reason in the log", world) { lines.contains(reason) } }
    }

    @Test("closes connections that do not use TLS, stay silent, or exceed the limit")
    func connections() throws {
        let world = try HTTPWorld(isSecure: true)
        var limits = TransportLimits()
        limits.handshakeTimeoutMilliseconds = 1_500
        limits.heartbeatMilliseconds = 100
        limits.heartbeatTimeoutMilliseconds = 1_000
        limits.incomingConnections = 4
        let (a, b) = (
            try Station(Identity(1), in: world, limits: limits), try Station(Identity(2), in: world, limits: limits)
        )
        world.introduce([a, b])
        try world.deliver([1], from: b, to: a)
        try world.settle([a, b], passes: 100)
        // Two connections of b's stand: two more are let in, and none beyond.
        let silent = try (0..<6).map { _ in try UncheckedClient(to: a.address) }
        let began = world.now
        try wait("four to be shut out at once", world) { silent.count { $0.isClosed } >= 4 }
        #expect(world.now.since(began) < 1_400_000_000)
        #expect(silent.count { $0.isClosed } == 4)
        try wait("the end of the silent ones", world) { silent.allSatisfy(\.isClosed) }
        let plain = try UncheckedClient(to: a.address, sending: Array(post.utf8))
        try wait("the end of the one without TLS", world) { plain.isClosed }
        #expect(plain.text.isEmpty || !plain.text.contains("HTTP"))
        // One that was let in, and then says nothing, is given up as dead.
        let dead = try world.send(post.utf8, with: b.identity.keys, to: a)
        try wait("an answer", world) { dead.status == "HTTP/1.1 200 OK" }
        try wait("its end", world) { dead.isClosed }
        try world.deliver([2], from: b, to: a)
        #expect(b.losses.isEmpty, "signs of life keep the connections of those who live")
    }

    @Test("leaves room for others when one machine makes many connections")
    func machines() throws {
        var limits = TransportLimits()
        (limits.incomingConnections, limits.incomingConnectionsPerMachine) = (5, 2)
        var open = IncomingConnections(limits)
        func machine(_ address: String) throws -> [UInt8] {
            IncomingConnections.machine(at: try #require(SocketAddress(ip: address, port: 1) as SocketAddress?))
        }
        let (one, other) = (try machine("192.0.2.1"), try machine("2001:db8::1"))
        #expect(try one == machine("::ffff:192.0.2.1") && one != machine("192.0.2.2"))
        #expect(try other == machine("2001:db8::ffff:2") && other != machine("2001:db8:0:1::1"))
        #expect((0..<4).map { _ in open.enter(from: one) == nil } == [true, true, false, false])
        #expect((0..<3).map { _ in open.enter(from: other) == nil } == [true, true, false])
        #expect(open.enter(from: []) == nil)
        open.leave(from: one)
        #expect(open.enter(from: one) == nil)
        #expect(open.enter(from: try machine("192.0.2.2")) == "5 connections are open")
    }

    @Test("reports a silent peer as lost, although its connection is still open")
    func deadPeer() throws {
        let world = try HTTPWorld(isSecure: false)
        // It takes everything and answers once.
        let listener = try SilentServer(answering: "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n0\r\n")
        defer { listener.close() }
        var limits = TransportLimits()
        limits.heartbeatMilliseconds = 50
        limits.heartbeatTimeoutMilliseconds = 300
        let a = try Station(Identity(1), in: world, limits: limits)
        var member = try Station(Identity(2), in: world).member
        member.peerAddress = listener.address
        a.transport.update(members: [a.member, member])
        let began = world.now
        try world.await("a connection", [a]) { a.transport.send([1], to: member.id) == .sent }
        try world.await("its loss", [a]) { a.losses == [member.id] }
        #expect(world.now.since(began) >= 250_000_000)
    }

    @Test("reaches a peer by a name, at whichever of its addresses the peer listens")
    func names() throws {
        let world = try HTTPWorld(isSecure: true)
        let (a, b) = (try Station(Identity(1), in: world), try Station(Identity(2), in: world))
        var named = b.member
        named.peerAddress = "localhost:\(try #require(Endpoint(b.address)).port)"
        a.transport.update(members: [a.member, named])
        b.transport.update(members: [a.member, b.member])
        try world.deliver([1], from: a, to: b)
    }

    @Test(
        "logs why a peer refuses this server",
        arguments: [
            ("HTTP/1.1 403 Forbidden\r\nContent-Length: 10\r\n\r\nno member\n", "403 no member"),
            ("SSH-2.0-OpenSSH\r\n", "its response is not HTTP"),
        ])
    func refusals(_ response: String, _ reason: String) throws {
        let world = try HTTPWorld(isSecure: false)
        let server = try SilentServer(answering: response)
        defer { server.close() }
        let lines = LogLines()
        let carrier = try HTTPPeerCarrier(bindAddress: "127.0.0.1:0", security: .none, log: { lines($0, $1) })
        defer { carrier.close() }
        let link = try carrier.link(to: PeerTarget(address: server.address, keys: []))
        defer { link.close() }
        try wait("the reason in the log", world) { !lines.all.isEmpty }
        #expect(lines.all.map(\.text) == ["cannot send to the server at \(server.address): \(reason)"])
    }

    @Test("reloads certificates without a restart, and warns and keeps the old ones if the new ones are invalid")
    func reloading() throws {
        let world = try HTTPWorld(isSecure: true)
        let lines = LogLines()
        let (identity, peer) = (try Identity(1), try Identity(2))
        let files = try world.files(for: identity.keys)
        let certificates = try PeerCertificates(files, member: identity.keys.publicKey, log: { lines($0, $1) })
        #expect(lines.contains("expires on"), "within a day")
        #expect(lines.all.count == 1)
        certificates.renew()
        #expect(lines.all.count == 1, "nothing has changed, and once a day is enough")

        let old = try Data(contentsOf: URL(fileURLWithPath: files.key))
        try Data("rubbish".utf8).write(to: URL(fileURLWithPath: files.key))
        for _ in 0..<3 { certificates.renew() }
        #expect(lines.all.count == 2)
        #expect(lines.contains("the previous ones stay in use: \(files.key): holds no private key"))
        try old.write(to: URL(fileURLWithPath: files.key))
        certificates.renew()
        #expect(lines.all.contains { $0.level == .info && $0.text.contains("was reloaded") })

        // Another authority takes over: first both are trusted, then each gets a certificate of the new one, then the old
        // one is trusted no more. The link works all the while, and a new connection can be made at every step.
        let (a, b) = (
            try Station(Identity(1, keys: identity.keys), in: world),
            try Station(Identity(2, keys: peer.keys), in: world)
        )
        world.introduce([a, b])
        let new = try CertificateAuthority(named: "new", days: 1)
        let peerFiles = try world.files(for: peer.keys)
        var number: UInt8 = 0
        func step(_ change: () throws -> Void) throws {
            try change()
            // The servers look once a second.
            let began = world.now
            while world.now.since(began) < 1_200_000_000 { try world.pass() }
            for station in [a, b] {
                station.transport.update(members: [])
                station.transport.update(members: [a.member, b.member])
            }
            number += 1
            try world.deliver([number], from: a, to: b)
            try world.deliver([number], from: b, to: a)
        }
        func trust(_ authorities: [CertificateAuthority]) throws {
            let text = try authorities.map { try $0.certificateText() }.joined()
            for files in [files, peerFiles] {
                try NewFile.replace(files.authority, Array(text.utf8), mode: 0o644)
            }
        }
        try step { try trust([world.authority, new]) }
        try step {
            try new.issue(for: identity.keys.publicKey, named: "a", hosts: [], days: 1).write(to: files, authority: new)
        }
        try step {
            try new.issue(for: peer.keys.publicKey, named: "b", hosts: [], days: 1).write(to: peerFiles, authority: new)
        }
        try step { try trust([new]) }
    }

    @Test("fails with another member's certificate, an invalid address, or an address in use")
    func unusable() throws {
        let world = try HTTPWorld(isSecure: true)
        let keys = try CurveKeyPair.generate()
        let files = try world.files(for: keys)
        let other = try CurveKeyPair.generate().publicKey
        #expect(throws: InputError.self) {
            try HTTPPeerCarrier(bindAddress: "127.0.0.1:0", security: .tls(files, member: other), log: { _, _ in })
        }
        #expect(throws: TransportFailed.self) {
            try HTTPPeerCarrier(bindAddress: "nowhere", security: .none, log: { _, _ in })
        }
        let station = try Station(Identity(1), in: world)
        #expect(throws: ZeroMQError.self) {
            try HTTPPeerCarrier(bindAddress: station.address, security: .none, log: { _, _ in })
        }
    }

    @Test("logs a repeated message only once a minute")
    func repetitions() {
        let lines = LogLines()
        let repeated = RepeatFilter { lines(.warning, $0) }
        let start = ContinuousClock.now
        for second in 0..<180 {
            repeated("a", now: start + .seconds(second))
            if second == 10 { repeated("b", now: start + .seconds(second)) }
        }
        #expect(lines.all.map(\.text) == ["a", "b", "a", "a"])
    }
}
