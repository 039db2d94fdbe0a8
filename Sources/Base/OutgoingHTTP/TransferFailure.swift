internal import CCurl
import Glibc

/// The reason why a transfer brought no complete response, in words. libcurl's own texts contain codes and addresses instead.
package struct TransferFailure: Error, Equatable, Sendable {
    package enum Stage: Equatable, Sendable {
        case connection
        /// The proxy answered `CONNECT` with this status.
        case tunnel(status: Int)
        case handshake
        /// This machine does not trust the host's certificate, or it is for another name.
        case certificate
        case response
        /// The response's body exceeds the limit.
        case size
    }

    package let stage: Stage
    /// A clause that may follow a colon, such as `it closed the connection`.
    package let reason: String

    init(_ stage: Stage, _ reason: String) {
        self.stage = stage
        self.reason = reason
    }

    static let cancelled = TransferFailure(.response, "the request was cancelled")
    static let invalidResponse = TransferFailure(.response, "its response is not valid HTTP")
    static let unknownName = TransferFailure(.connection, "its name cannot be resolved")

    /// The failure of a transfer that could not begin.
    init(startCode code: Int) {
        let reason =
            switch code {
            case starling_curl_missing: "this machine has no libcurl: install libcurl4"
            case starling_curl_other_tls: "this machine's libcurl does not use OpenSSL 3: install libcurl4"
            case starling_curl_unknown_option: "this machine's libcurl is older than 7.80"
            case starling_curl_no_memory: "this process lacks memory or file descriptors"
            default: "libcurl refuses the request with error \(code)"
            }
        self.init(.connection, reason)
    }

    /// - Parameter hasAuthorities: whether this machine has a list of trusted authorities.
    init(_ result: starling_http_result, hasAuthorities: Bool) {
        guard result.proxy_status == 0 || (200..<300).contains(result.proxy_status) else {
            self.init(.tunnel(status: Int(result.proxy_status)), "the proxy refused the connection")
            return
        }
        let text = withUnsafeBytes(of: result.error) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        switch Int(result.code) {
        case starling_curl_no_connection where result.system_error != 0:
            self.init(.connection, String(cString: strerror(result.system_error)).lowercased())
        case starling_curl_no_connection: self.init(.connection, "the connection failed")
        case starling_curl_timeout: self.init(.connection, "the connection timed out")
        case starling_curl_unknown_host: self = .unknownName
        case starling_curl_failed_handshake: self.init(.handshake, Self.reason(ofHandshake: text))
        case starling_curl_untrusted_certificate where !result.has_bad_chain:
            self.init(.certificate, "its certificate is for another name")
        case starling_curl_untrusted_certificate where !hasAuthorities:
            self.init(.certificate, "this machine has no list of trusted authorities: install ca-certificates")
        case starling_curl_untrusted_certificate:
            self.init(
                .certificate,
                "its certificate has expired, or comes from an authority that this machine does not trust")
        // The last two codes mean that a request was not repeated after its connection had closed.
        case starling_curl_no_response, starling_curl_short_response, starling_curl_failed_send,
            starling_curl_aborted, starling_curl_failed_rewind:
            self.init(.response, "it closed the connection")
        case starling_curl_failed_receive: self.init(.response, "its response broke off")
        case starling_curl_unknown_protocol, starling_curl_bad_response, starling_curl_bad_encoding:
            self = .invalidResponse
        // Newer versions of libcurl have limits of their own, such as 5,000 headers.
        case starling_curl_too_large: self.init(.response, "its headers are too many or too long")
        default: self.init(.response, text)
        }
    }

    /// - Parameter text: such as `OpenSSL/3.0.11: error:0A00010B:SSL routines::wrong version number`.
    private static func reason(ofHandshake text: String) -> String {
        switch text.firstRange(of: "SSL routines::").map({ text[$0.upperBound...] }) {
        case "wrong version number"?, "packet length too long"?: "it does not use TLS on this port: try http://"
        case nil, "unexpected eof while reading"?: "it closed the connection during the TLS handshake"
        case let reason?: "the TLS handshake failed: \(reason)"
        }
    }
}
