internal import CCurl
import Foundation
import Synchronization
import StarlingThreads
import WebBasics

/// A server to which messages are submitted. libcurl speaks SMTP and TLS with it.
package struct SMTPServer: Equatable, Sendable {
    package enum Security: String, CaseIterable, Sendable {
        /// Nothing is sent to a server that does not offer STARTTLS.
        case startTLS = "starttls"
        case implicitTLS = "tls"
        case unencrypted = "none"

        package var defaultPort: Int {
            switch self {
            case .startTLS: 587
            case .implicitTLS: 465
            case .unencrypted: 25
            }
        }
    }

    package var host = ""
    package var port = Security.startTLS.defaultPort
    package var security = Security.startTLS
    /// Empty for no authentication.
    package var user = ""
    package var password = ""
    /// The certificate of a private authority, as PEM. Empty to trust only the system's authorities.
    package var authority = ""

    package init() {}

    /// The host as it stands in a URL; nil if it is neither a name nor an IP address.
    package var urlHost: String? {
        MailAddress.isHostName(host) ? host : IPAddress(host).map { $0.isVersion4 ? "\($0)" : "[\($0)]" }
    }

    private final class Cancellation: Sendable {
        let isSet = Atomic(false)
    }

    /// Returns when the server has accepted the message, or within about a second if the task is cancelled.
    /// - Returns: nil if the server has accepted the message.
    package func send(_ message: MailMessage, within timeout: Duration) async -> SMTPFailure? {
        let cancellation = Cancellation()
        return await withTaskCancellationHandler {
            await blocking { perform(message, timeout, cancellation) }
        } onCancel: {
            cancellation.isSet.store(true, ordering: .relaxed)
        }
    }

    private func perform(_ message: MailMessage, _ timeout: Duration, _ cancellation: Cancellation) -> SMTPFailure? {
        guard let urlHost else { return SMTPFailure(.connection, "") }
        var copies: [UnsafeMutablePointer<CChar>?] = []
        defer { for copy in copies { free(copy) } }
        func string(_ text: String) -> UnsafePointer<CChar>? {
            let copy = strdup(text)
            copies.append(copy)
            return UnsafePointer(copy)
        }
        let context = Unmanaged.passRetained(cancellation)
        defer { context.release() }
        var request = starling_smtp_request(
            url: string("\(security == .implicitTLS ? "smtps" : "smtp")://\(urlHost):\(port)/\(message.sender.domain)"),
            requires_tls: security == .unencrypted ? 0 : 1, user: string(user), password: string(password),
            authority: string(authority), sender: string(message.sender.text),
            recipient: string(message.recipient.text), message: string(message.text),
            timeout_seconds: Int(timeout.components.seconds),
            is_cancelled: { context in
                guard let context else { return 0 }
                let cancellation = Unmanaged<Cancellation>.fromOpaque(context).takeUnretainedValue()
                return cancellation.isSet.load(ordering: .relaxed) ? 1 : 0
            }, context: context.toOpaque())
        var failure = starling_smtp_failure()
        let code = Int(starling_smtp_send(&request, &failure))
        guard code != starling_curl_ok else { return nil }
        let refusal = withUnsafeBytes(of: failure.refusal) { readable($0) }
        let error = withUnsafeBytes(of: failure.error) { readable($0) }
        return SMTPFailure(Self.cause(code, refusal), refusal.isEmpty ? error : refusal)
    }

    /// Removes control characters, and the password in the forms in which a server could repeat it.
    private func readable(_ bytes: UnsafeRawBufferPointer) -> String {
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
        case starling_curl_unknown_host, starling_curl_no_connection, starling_curl_timeout: .connection
        case starling_curl_failed_handshake, starling_curl_no_tls: .encryption
        case starling_curl_untrusted_certificate, starling_curl_bad_authority: .certificate
        case starling_curl_login_denied: .login
        // The reply 530 asks for authentication (RFC 4954, section 6).
        default: refusal.hasPrefix("530") ? .login : refusal.hasPrefix("5") ? .refused : .other
        }
    }
}
