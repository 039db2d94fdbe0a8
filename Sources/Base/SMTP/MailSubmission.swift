internal import CCurl
import Foundation
import OutgoingHTTP
import StarlingThreads
import Synchronization
import WebBasics

/// Submits one message at one address of a mail server, with libcurl.
final class MailSubmission: Sendable {
    /// These mechanisms work however the server stores its passwords. A login always uses TLS.
    ///
    /// libcurl would prefer Kerberos, which needs a ticket, or challenges, which many servers offer but cannot check. It tries no second mechanism.
    private static let usualMechanisms = "AUTH=PLAIN;AUTH=LOGIN"
    private static let challenges = "AUTH=CRAM-MD5;AUTH=DIGEST-MD5;AUTH=NTLM"
    private static let noMechanism = SMTPFailure(.login, "the server offers no way to sign in with a password")
    /// These replies refuse the mechanism, and not the password (RFC 4954, sections 4 and 6).
    private static let mechanismRefusals = ["504", "534"]

    private let message: MailMessage
    private let server: SMTPServer
    private let url: String
    private let address: IPAddress
    private let entry: AddressRace.Entry
    private let deadline: ContinuousClock.Instant
    private let isCancelled = Atomic(false)

    init(
        _ message: MailMessage, to server: SMTPServer, url: String, at address: IPAddress, entry: AddressRace.Entry,
        until deadline: ContinuousClock.Instant
    ) {
        self.message = message
        self.server = server
        self.url = url
        self.address = address
        self.entry = entry
        self.deadline = deadline
    }

    /// - Returns: nil if the server has accepted the message.
    func run() async -> SMTPFailure? {
        await withTaskCancellationHandler {
            await blocking { self.submit() }
        } onCancel: {
            isCancelled.store(true, ordering: .relaxed)
        }
    }

    /// A wrong password is tried only once, because servers ban clients after a few failures.
    private func submit() -> SMTPFailure? {
        guard let first = submit(by: Self.usualMechanisms) else { return nil }
        let isRefused = first.cause == .login && Self.mechanismRefusals.contains { first.detail.hasPrefix($0) }
        guard isRefused || first == Self.noMechanism else { return first }
        let second = submit(by: Self.challenges)
        return second == Self.noMechanism ? first : second
    }

    private func submit(by mechanisms: String) -> SMTPFailure? {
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
        var request = starling_smtp_request(
            url: string(url), connect_to: string("::\(SMTPServer.urlHost(address)):\(server.port)"),
            requires_tls: server.security == .unencrypted ? 0 : 1, user: string(server.user),
            password: string(server.password), mechanisms: string(mechanisms), authority: string(server.authority),
            sender: string(message.sender.text), recipient: string(message.recipient.text),
            message: string(message.text), timeout_milliseconds: milliseconds,
            may_send: { MailSubmission.of($0)?.entry.claim() == true ? 1 : 0 },
            is_cancelled: { context in
                guard let submission = MailSubmission.of(context) else { return 0 }
                return submission.isCancelled.load(ordering: .relaxed) ? 1 : 0
            }, context: context.toOpaque())
        var failure = starling_smtp_failure()
        let code = Int(starling_smtp_send(&request, &failure))
        guard code != starling_curl_ok else { return nil }
        let refusal = withUnsafeBytes(of: failure.refusal) { readable($0) }
        if code == starling_curl_login_denied, refusal.isEmpty { return Self.noMechanism }
        let error = withUnsafeBytes(of: failure.error) { readable($0) }
        return SMTPFailure(Self.cause(code, refusal), refusal.isEmpty ? error : refusal)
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

    private static func cause(_ code: Int, _ refusal: String) -> SMTPFailure.Cause {
        switch code {
        case starling_curl_missing, starling_curl_other_tls: .noLibrary
        case starling_curl_no_connection, starling_curl_timeout: .connection
        case starling_curl_failed_handshake, starling_curl_no_tls: .encryption
        case starling_curl_untrusted_certificate, starling_curl_bad_authority: .certificate
        case starling_curl_login_denied: .login
        case _ where isPassingLimit(refusal): .other
        // The reply 530 asks for authentication (RFC 4954, section 6).
        default: refusal.hasPrefix("530") ? .login : refusal.hasPrefix("5") ? .refused : .other
        }
    }

    /// Many providers report an hourly or daily limit with a permanent code, and only their words tell it from other refusals.
    private static func isPassingLimit(_ refusal: String) -> Bool {
        // RFC 3463, section 3.5: congestion.
        if refusal.dropFirst(4).hasPrefix("5.4.5 ") { return true }
        // The reply may repeat the recipient's address.
        let words = refusal.lowercased().split(separator: " ").filter { !$0.contains("@") }.joined(separator: " ")
        return !words.contains("size") && ["limit", "quota", "exceeded", "too many"].contains { words.contains($0) }
    }
}
