import Certificates
import ZeroMQ

/// Whether peers prove who they are over HTTP.
package enum HTTPPeerSecurity: Sendable {
    /// Plain HTTP, where everybody is believed. For tests, and to measure what encryption costs.
    case none
    /// TLS 1.3, where both sides show a certificate that names their member's key.
    case tls(CertificateFiles, member: CurvePublicKey)
}
