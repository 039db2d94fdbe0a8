internal import CStarlingSockets

/// A certificate with its key, and the rules of TLS for one role. Settings are immutable, so a renewed certificate needs
/// a new object, and affects only the streams that start TLS with that object.
public final class TLSSettings: Sendable {
    public enum Role: Sendable {
        /// TLS 1.2 and 1.3 with authenticated encryption, session tickets and the ALPN name `http/1.1`. Clients show no certificate.
        case webServer
        /// Peers use TLS 1.3 without resumption, so that both sides verify a certificate on every connection.
        case peerServer, peerClient
    }

    public enum Problem: Error { case badCertificate, badKey, keyOfOtherCertificate }

    /// The context never changes, so OpenSSL lets any thread use it. Its ticket key has a lock.
    nonisolated(unsafe) let handle: OpaquePointer

    /// - Parameters:
    ///   - chain: DER certificates, of which the first belongs to the key.
    ///   - key: the private key as DER, in the form of PKCS #8, PKCS #1 or SEC 1.
    public init(_ role: Role, chain: [[UInt8]], key: [UInt8]) throws(Problem) {
        var problem = STARLING_TLS_BAD_CERTIFICATE
        let handle = chain.flatMap { $0 }.withCBytes { all in
            var next = all.start
            let certificates = chain.map { certificate in
                defer { next = next?.advanced(by: certificate.count) }
                return starling_bytes(start: next, count: certificate.count)
            }
            return key.withCBytes { starling_tls_new(role.inC, certificates, certificates.count, $0, &problem) }
        }
        guard let handle else { throw Problem(problem) }
        self.handle = handle
    }

    deinit { starling_tls_free(handle) }

    /// Makes all session tickets useless, so their clients make one full handshake. Open connections go on, and later tickets get a new key.
    public func eraseTicketKey() { starling_tls_erase_ticket_key(handle) }
}

extension TLSSettings.Role {
    fileprivate var inC: starling_tls_role {
        switch self {
        case .webServer: STARLING_TLS_WEB_SERVER
        case .peerServer: STARLING_TLS_PEER_SERVER
        case .peerClient: STARLING_TLS_PEER_CLIENT
        }
    }
}

extension TLSSettings.Problem {
    fileprivate init(_ problem: starling_tls_problem) {
        self =
            switch problem {
            case STARLING_TLS_BAD_KEY: .badKey
            case STARLING_TLS_OTHER_KEY: .keyOfOtherCertificate
            default: .badCertificate
            }
    }
}
