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
            recipientReply: String = "250 done"
        ) {
            func say(_ text: String) -> String? { connection.write(text + "\r\n") ? connection.readLine() : nil }
            var reply = "220 ready"
            while let words = say(reply)?.split(separator: " ").map(String.init) {
                reply = "250 done"
                switch words.first {
                case "EHLO": reply = "250-mail\r\n250 AUTH \(offers)"
                case "AUTH":
                    notes.withLock { $0.append(words[1]) }
                    for _ in 0..<(words[1] == "LOGIN" ? 2 : 1) { _ = say("334 YWJj") }
                    reply = "\(words[1] == "PLAIN" ? plainReply : 235) verdict"
                case "RCPT": reply = recipientReply
                case "DATA":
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

    private static let refusals: [(String, SMTPFailure.Cause)] = [
        ("451 4.7.1 later", .other),
        ("550 5.4.5 try tomorrow", .other),
        ("554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", .other),
        ("550 Domain a.example has exceeded the max emails per hour", .other),
        ("550 5.7.1 Rate limit reached", .other),
        ("554 Too many messages", .other),
        ("550 5.1.1 <sky.limit@a.example> is unknown", .refused),
        ("552 5.3.4 Message size exceeds fixed limit", .refused),
    ]

    @Test("may be tried again after a provider's limit, whatever its code", arguments: refusals)
    func limits(reply: String, cause: SMTPFailure.Cause) async throws {
        let peer = Server()
        let listener = try LoopbackListener { peer.serve($0, recipientReply: reply) }
        defer { withExtendedLifetime(listener) {} }
        #expect(try await SMTPServer(port: listener.port).sendSample() == SMTPFailure(cause, reply))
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
