internal import CCurl
import Foundation
import OutgoingHTTP
import StarlingThreads
import Synchronization
import WebBasics

/// Submits one message in a session, with libcurl.
final class MailSubmission: Sendable {
    struct Result: Sendable {
        /// Nil if the server has accepted the message.
        var failure: SMTPFailure?
        /// Whether the failure may come from a connection that was too old, or has had too many messages.
        var needsNewConnection = false
    }

    enum Content {
        case message(MailMessage)
        /// Only begins a mail.
        case sender(MailAddress)
        /// Names the sender of the mail that was begun as its recipient.
        case ownAddress(MailAddress)

        var sender: MailAddress {
            switch self {
            case .message(let message): message.sender
            case .sender(let address), .ownAddress(let address): address
            }
        }
    }

    /// These mechanisms work however the server stores its passwords. A login always uses TLS.
    ///
    /// libcurl would prefer Kerberos, which needs a ticket, or challenges, which many servers offer but cannot check. It tries no second mechanism.
    private static let usualMechanisms = "AUTH=PLAIN;AUTH=LOGIN"
    private static let challenges = "AUTH=CRAM-MD5;AUTH=DIGEST-MD5;AUTH=NTLM"
    private static let noMechanism = SMTPFailure(.login, "the server offers no way to sign in with a password")
    /// These replies refuse the mechanism, and not the password (RFC 4954, sections 4 and 6).
    private static let mechanismRefusals = ["504", "534"]

    private let content: Content
    private let session: SMTPSession
    private let entry: AddressRace.Entry?
    private let deadline: ContinuousClock.Instant
    private let isCancelled = Atomic(false)
    private var server: SMTPServer { session.server }

    init(
        _ content: Content, in session: SMTPSession, entry: AddressRace.Entry? = nil,
        until deadline: ContinuousClock.Instant
    ) {
        (self.content, self.session, self.entry, self.deadline) = (content, session, entry, deadline)
    }

    func run() async -> Result {
        await withTaskCancellationHandler {
            await blocking { self.submit() }
        } onCancel: {
            isCancelled.store(true, ordering: .relaxed)
        }
    }

    /// A wrong password is tried only once, because servers ban clients after a few failures.
    private func submit() -> Result {
        if let known = session.mechanisms { return submit(by: known) }
        let first = submit(by: Self.usualMechanisms)
        guard let failure = first.failure else { return first }
        let isRefused = failure.cause == .login && Self.mechanismRefusals.contains { failure.detail.hasPrefix($0) }
        guard isRefused || failure == Self.noMechanism else { return first }
        let second = submit(by: Self.challenges)
        return second.failure == Self.noMechanism ? first : second
    }

    private func submit(by mechanisms: String) -> Result {
        session.mechanisms = mechanisms
        var copies: [UnsafeMutablePointer<CChar>?] = []
        defer { for copy in copies { free(copy) } }
        func string(_ text: String) -> UnsafePointer<CChar>? {
            let copy = strdup(text)
            copies.append(copy)
            return UnsafePointer(copy)
        }
        let context = Unmanaged.passRetained(self)
        defer { context.release() }
        let milliseconds = max(1, Int(ContinuousClock.now.duration(to: deadline) / .milliseconds(1)))
        let scheme = server.security == .implicitTLS ? "smtps" : "smtp"
        let sender = content.sender
        let message: MailMessage? = if case .message(let message) = content { message } else { nil }
        let verb = if case .ownAddress = content { "RCPT TO" } else { "MAIL FROM" }
        var request = starling_smtp_request(
            url: string("\(scheme)://\(server.urlHost ?? ""):\(server.port)/\(sender.domain)"),
            connect_to: string("::\(SMTPServer.urlHost(session.address)):\(server.port)"),
            requires_tls: server.security == .unencrypted ? 0 : 1, user: string(server.user),
            password: string(server.password), mechanisms: string(mechanisms), authority: string(server.authority),
            sender: string(sender.text), recipient: string(message?.recipient.text ?? ""),
            message: string(message?.text ?? ""),
            command: string("\(verb):<\(sender.text.replacing("%", with: "%25"))>"),
            timeout_milliseconds: milliseconds,
            may_send: { MailSubmission.of($0)?.entry?.claim() == false ? 0 : 1 },
            is_cancelled: { context in
                guard let submission = MailSubmission.of(context) else { return 0 }
                return submission.isCancelled.load(ordering: .relaxed) ? 1 : 0
            }, context: context.toOpaque())
        var failure = starling_smtp_failure()
        let code = Int(starling_smtp_send(&session.handle, &request, &failure))
        guard code != starling_curl_ok else { return Result() }
        let (reply, error) = (
            withUnsafeBytes(of: failure.refusal, readable), withUnsafeBytes(of: failure.error, readable)
        )
        let step = SMTPFailure.Step(rawValue: Int(failure.step)) ?? .login
        // After the end of the message, a silent server may have accepted it.
        let isBroken = reply.isEmpty && step != .end
        return Result(
            failure: Self.failure(code, reply: reply, error: error, at: step),
            needsNewConnection: isBroken || step == .sender || reply.hasPrefix("421") || reply.hasPrefix("452"))
    }

    private static func of(_ context: UnsafeMutableRawPointer?) -> MailSubmission? {
        context.map { Unmanaged<MailSubmission>.fromOpaque($0).takeUnretainedValue() }
    }

    /// Removes control characters, and the password in the forms in which a server could repeat it.
    private func readable(_ bytes: UnsafeRawBufferPointer) -> String {
        let (user, password) = (server.user, server.password)
        var text = String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
        if !password.isEmpty {
            let encoded = ["\0\(user)\0\(password)", password].map { Data($0.utf8).base64EncodedString() }
            for secret in encoded + [password] {
                text.replace(secret, with: "…")
                // A long reply is cut, perhaps within the secret.
                if let start = text.firstRange(of: secret.prefix(8)), secret.hasPrefix(text[start.lowerBound...]) {
                    text = String(text[..<start.lowerBound])
                }
            }
        }
        return String(text.unicodeScalars.filter { $0.properties.generalCategory != .control })
    }

    private static func failure(_ code: Int, reply: String, error: String, at step: SMTPFailure.Step) -> SMTPFailure {
        let detail = reply.isEmpty ? error : reply
        return switch code {
        case starling_curl_missing, starling_curl_other_tls: SMTPFailure(.noLibrary, detail)
        case starling_curl_failed_handshake, starling_curl_no_tls: SMTPFailure(.encryption, detail)
        case starling_curl_untrusted_certificate, starling_curl_bad_authority: SMTPFailure(.certificate, detail)
        case starling_curl_login_denied where reply.isEmpty: noMechanism
        case starling_curl_login_denied where reply.hasPrefix("5"): SMTPFailure(.login, detail)
        case _ where !reply.isEmpty: SMTPFailure(reply: reply, at: step)
        // One message can make a server hang up.
        case _ where step == .recipient: SMTPFailure(.recipient, detail)
        case _ where step == .data || step == .end: SMTPFailure(.content, detail)
        case starling_curl_no_connection, starling_curl_timeout, starling_curl_failed_send,
            starling_curl_failed_receive:
            SMTPFailure(.connection, detail)
        default: SMTPFailure(.other, detail)
        }
    }
}
