import Glibc
import InputFiles
import NIOSSL
import Synchronization

/// The certificates of the authorities that this machine trusts.
///
/// Each host has its own client with its own TLS context, because a client knows only one address for a name. Almost all memory and time of a
/// context go into these certificates, so all contexts share them.
final class TrustedAuthorities: Sendable {
    /// The lists of Debian and Fedora.
    private static let lists = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"]
    /// A folder in which the TLS library finds single certificates when it needs them.
    private static let folder = "/etc/ssl/certs"

    private let known = Mutex<(stamp: FileStamp, certificates: [NIOSSLCertificate])?>(nil)
    /// An authority in PEM that is trusted, too. It is only for tests.
    private let extra: [NIOSSLCertificate]

    init(and extra: [UInt8]?) { self.extra = extra.flatMap { try? NIOSSLCertificate.fromPEMBytes($0) } ?? [] }

    /// The settings of a client that checks certificates.
    var configuration: TLSConfiguration {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        // Without a list, the TLS library looks by itself, and fails with an error that `TLSFailure` explains.
        if let list, access(Self.folder, R_OK | X_OK) == 0 {
            configuration.trustRoots = .file(Self.folder)
            configuration.additionalTrustRoots = [.certificates(list)]
        }
        if !extra.isEmpty { configuration.additionalTrustRoots.append(.certificates(extra)) }
        return configuration
    }

    /// The machine's list. It is read again after a change, so that a new authority counts without a restart.
    private var list: [NIOSSLCertificate]? {
        guard let file = Self.lists.first(where: { access($0, R_OK) == 0 }) else { return nil }
        let stamp = FileStamp(of: file)
        return known.withLock { known in
            if let (last, certificates) = known, last == stamp { return certificates }
            guard let certificates = try? NIOSSLCertificate.fromPEMFile(file), !certificates.isEmpty else { return nil }
            known = (stamp, certificates)
            return certificates
        }
    }
}
