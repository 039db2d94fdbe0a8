import Foundation
import SMTP
import Synchronization
import TestReceiver
import Testing
import Waiting

/// These tests contact only receivers in this process.
@Suite("A mail")
struct MailSubmissionTests {
    /// Notes each mechanism that a client tries, and `DATA` for each message.
    private final class Server: Sendable {
        private let notes = Mutex<[String]>([])
        var events: [String] { notes.withLock { $0 } }

        func serve(
            _ connection: LoopbackConnection, offering offers: String = "PLAIN", plainReply: Int = 235,
            replies: [String: String] = [:], mails: Int = .max
        ) {
            func say(_ text: String) -> String? { connection.write(text + "\r\n") ? connection.readLine() : nil }
            var (reply, mails) = ("220 ready", mails)
            while let words = say(reply)?.split(separator: " ").map(String.init) {
                reply = "250 done"
                switch words.first {
                case "EHLO": reply = "250-mail\r\n250 AUTH \(offers)"
                case "AUTH":
                    notes.withLock { $0.append(words[1]) }
                    for _ in 0..<(words[1] == "LOGIN" ? 2 : 1) { _ = say("334 YWJj") }
                    reply = "\(words[1] == "PLAIN" ? plainReply : 235) verdict"
                case let verb? where replies[verb] != nil: reply = replies[verb] ?? ""
                case "MAIL" where mails == 0: reply = "550 enough for this connection"
                case "DATA":
                    (reply, mails) = (replies["END"] ?? reply, mails - 1)
                    connection.write("354 begin\r\n")
                    while let line = connection.readLine(), line != "." {}
                    notes.withLock { $0.append("DATA") }
                default: break
                }
            }
        }
    }

    private static let logins: [(String, Int, [String], String?)] = [
        ("GSSAPI DIGEST-MD5 CRAM-MD5 NTLM XOAUTH2 PLAIN", 235, ["PLAIN", "DATA"], nil),
        ("GSSAPI NTLM LOGIN", 235, ["LOGIN", "DATA"], nil),
        ("GSSAPI CRAM-MD5", 235, ["CRAM-MD5", "DATA"], nil),
        ("PLAIN CRAM-MD5", 534, ["PLAIN", "CRAM-MD5", "DATA"], nil),
        ("PLAIN CRAM-MD5", 535, ["PLAIN"], "535 verdict"),
        ("PLAIN", 534, ["PLAIN"], "534 verdict"),
        ("GSSAPI XOAUTH2", 235, [], "the server offers no way to sign in with a password"),
    ]

    @Test("signs in by a mechanism that works with a password, and tries a wrong password once", arguments: logins)
    func mechanisms(offers: String, plainReply: Int, events: [String], refusal: String?) async throws {
        let peer = Server()
        let listener = try LoopbackListener { peer.serve($0, offering: offers, plainReply: plainReply) }
        defer { withExtendedLifetime(listener) {} }
        var server = SMTPServer(port: listener.port)
        (server.user, server.password) = ("club@a.example", "green tea")
        let failure = try await server.sendSample()
        #expect(failure == refusal.map { SMTPFailure(.login, $0) })
        #expect(peer.events == events)
    }

    private static let refusals: [(String, String, SMTPFailure.Cause)] = [
        ("MAIL", "451 4.7.1 later", .other), ("MAIL", "550 5.1.1 <ada@a.example> is unknown", .sender),
        ("MAIL", "530 5.7.0 sign in first", .login), ("RCPT", "550 5.1.8 bad outbound sender", .recipient),
        ("RCPT", "421 closing", .recipient), ("RCPT", "550 5.1.1 over the limit of patience", .deadAddress),
        ("RCPT", "550 5.1.10 not found", .deadAddress), ("RCPT", "450 4.1.1 not verified yet", .recipient),
        ("RCPT", "550 no such user", .recipient), ("RCPT", "554 5.7.1 relay denied", .recipient),
        ("RCPT", "552 5.2.2 full", .refused), ("MAIL", "550 5.4.5 try tomorrow", .other),
        ("DATA", "554 too fast", .content), ("END", "554 5.2.2 the sender's mailbox is full", .content),
        ("END", "550 5.1.1 some address", .content), ("END", "552 5.3.4 too large", .refused),
    ]

    @Test("is judged by the step and the codes of a refusal", arguments: refusals)
    func refusal(step: String, reply: String, cause: SMTPFailure.Cause) async throws {
        let peer = Server()
        let listener = try LoopbackListener { peer.serve($0, replies: [step: reply, "QUIT": "500 no"]) }
        defer { withExtendedLifetime(listener) {} }
        #expect(try await SMTPServer(port: listener.port).sendSample() == SMTPFailure(cause, reply))
    }

    @Test("shares its login with the next ones, until the server has had enough", arguments: [(100, 1), (2, 3)])
    func oneLogin(limit: Int, logins: Int) async throws {
        let peer = Server()
        let listener = try LoopbackListener { peer.serve($0, mails: limit) }
        var server = SMTPServer(port: listener.port)
        (server.user, server.password) = ("club", "green tea")
        let connection = SMTPConnection(to: server)
        for _ in 0..<5 { #expect(try await connection.sendSample() == nil) }
        await connection.close()
        #expect(peer.events.count { $0 == "DATA" } == 5 && peer.events.count { $0 == "PLAIN" } == logins)
        #expect(listener.connectionCount == logins)
    }

    @Test(
        "is not needed to check the login and the sender",
        arguments: [(235, "250 ok", nil), (535, "250 ok", .login), (235, "553 not yours", SMTPFailure.Cause.sender)])
    func check(login: Int, reply: String, cause: SMTPFailure.Cause?) async throws {
        let peer = Server()
        let listener = try LoopbackListener { peer.serve($0, plainReply: login, replies: ["MAIL": reply]) }
        defer { withExtendedLifetime(listener) {} }
        var server = SMTPServer(port: listener.port)
        (server.user, server.password) = ("club", "green tea")
        let failure = await SMTPConnection(to: server).check(
            sender: try #require(MailAddress("a%0d@a.example")), within: .seconds(60))
        #expect(failure?.cause == cause && peer.events == ["PLAIN"])
    }

    @Test(
        "is not needed to check a recipient",
        arguments: [("250 ok", nil), ("550 5.2.1 disabled", SMTPFailure.Cause.deadAddress)])
    func ownAddress(reply: String, cause: SMTPFailure.Cause?) async throws {
        let peer = Server()
        let listener = try LoopbackListener { peer.serve($0, replies: ["RCPT": reply]) }
        defer { withExtendedLifetime(listener) {} }
        var server = SMTPServer(port: listener.port)
        (server.user, server.password) = ("club", "green tea")
        let failure = await SMTPConnection(to: server).check(
            sender: try #require(MailAddress("club@a.example")), asRecipient: true, within: .seconds(60))
        #expect(failure?.cause == cause && peer.events == ["PLAIN"] && listener.connectionCount == 1)
    }

    @Test("passes a dead address, and the certificate is checked for the server's name")
    func deadAddress() async throws {
        let (peer, authority) = (Server(), try TestAuthority())
        let listener = try LoopbackListener(tls: authority.issue(for: "mail.example")) { peer.serve($0) }
        let dead = try SilentPort(host: 2, port: listener.port, isDead: true)
        defer { withExtendedLifetime((listener, dead)) {} }
        var server = SMTPServer(port: listener.port)
        (server.host, server.security) = ("mail.example", .implicitTLS)
        server.authority = String(decoding: authority.certificate, as: UTF8.self)
        #expect(try await server.sendSample { _ in ["127.0.0.2", "127.0.0.1"] } == nil)
        server.host = "other.example"
        #expect(try await server.sendSample { _ in ["127.0.0.1"] }?.cause == .certificate)
        #expect(peer.events == ["DATA"])
    }

    @Test("arrives once, although two addresses greet at the same time")
    func once() async throws {
        let (peer, both) = (Server(), DispatchGroup())
        for _ in 0..<2 { both.enter() }
        let listener = try LoopbackListener { connection in
            both.leave()
            both.wait()
            peer.serve(connection)
        }
        var server = SMTPServer(port: listener.port)
        server.host = "mail.example"
        #expect(try await server.sendSample { _ in ["127.0.0.1", "127.0.0.1"] } == nil)
        #expect(peer.events == ["DATA"] && listener.connectionCount == 2)
    }

    @Test("can be cancelled while its server's name is looked up")
    func lookup() async throws {
        let isAsked = Atomic(false)
        let answer = DispatchSemaphore(value: 0)
        defer { answer.signal() }
        var server = SMTPServer(port: 1)
        server.host = "mail.example"
        let ask: @Sendable (String) -> [String] = { _ in
            isAsked.store(true, ordering: .releasing)
            answer.wait()
            return []
        }
        let mail = Task { [server] in try await server.sendSample(finding: ask) }
        try await eventually("the lookup begins") { isAsked.load(ordering: .acquiring) }
        mail.cancel()
        #expect(try await mail.value == SMTPFailure(.other, "the mail was cancelled"))
    }
}
