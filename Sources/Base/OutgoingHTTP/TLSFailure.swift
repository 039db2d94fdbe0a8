import NIOSSL

/// The reason why no encrypted connection came about, in words. The TLS library names a place in its source code instead.
public struct TLSFailure: CustomStringConvertible {
    public let description: String
    /// Whether this machine does not trust the server's certificate, or it is for another name.
    let isOfCertificate: Bool

    private init(_ description: String, isOfCertificate: Bool = false) {
        self.description = description
        self.isOfCertificate = isOfCertificate
    }

    /// - Returns: nil if the error does not come from the TLS library.
    public init?(_ error: any Error) {
        switch error {
        case is BoringSSLError:
            self.init("this machine has no list of trusted authorities: install ca-certificates", isOfCertificate: true)
        case let error as NIOSSLExtraError where error == .failedToValidateHostname:
            self.init("its certificate is for another name", isOfCertificate: true)
        case NIOSSLError.handshakeFailed(let failure): self.init(handshake: "\(failure)")
        default: return nil
        }
    }

    /// - Parameter failure: such as `SSL routines:OPENSSL_internal:CERTIFICATE_VERIFY_FAILED at /…/handshake.cc:298`.
    private init(handshake failure: String) {
        switch failure.firstMatch(of: #/OPENSSL_internal:([A-Z0-9_]+)/#).map({ String($0.1) }) {
        case "CERTIFICATE_VERIFY_FAILED"?:
            self.init(
                "its certificate has expired, or comes from an authority that this machine does not trust",
                isOfCertificate: true)
        case "WRONG_VERSION_NUMBER"?, "HTTP_REQUEST"?:
            self.init("it does not use TLS on this port: try http://")
        case let reason?:
            self.init("the TLS handshake failed: \(reason.lowercased().replacing("_", with: " "))")
        case nil: self.init("it closed the connection during the TLS handshake")
        }
    }
}
