#if !TLS
import InputFiles
import Certificates
import NIOCore
import ZeroMQ

/// A build without TLS supports no certificates. Loading them fails at once.
struct PeerCertificates {
    init(
        _ files: CertificateFiles, member: CurvePublicKey, log: @escaping @Sendable (LogLevel, String) -> Void
    ) throws(InputError) { throw .builtWithoutTLS }

    var expires: UInt64 { preconditionFailure("nobody has any") }
    func renew() { preconditionFailure("nobody has any") }
    func close() { preconditionFailure("nobody has any") }

    func clientHandler(
        expecting keys: [CurvePublicKey], onRefusal: @escaping @Sendable (String) -> Void
    ) throws -> any ChannelHandler { preconditionFailure("nobody has any") }

    func serverHandler(
        onVerified: @escaping @Sendable (CurvePublicKey) -> Void, onRefusal: @escaping @Sendable (String) -> Void
    ) -> any ChannelHandler { preconditionFailure("nobody has any") }
}
#endif
