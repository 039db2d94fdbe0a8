import Certificates
import Foundation
import InputFiles
import StarlingCrypto
import StarlingSockets
import Synchronization
import ZeroMQ

/// This server's certificate, its key, and the authorities that it trusts. They are read again whenever the files change, and new connections use the
/// new ones.
final class PeerCertificates: Sendable {
    private struct InForce {
        var server: TLSSettings
        var client: TLSSettings
        var authorities: [Certificate]
        var expires: Date
        var stamp: CertificateFiles.Stamp
        /// The stamp of files that could not be used, and when they were last read.
        var refused: (stamp: CertificateFiles.Stamp, at: Date)?
        var warnedAt: Date?
    }

    /// The number of days before the certificate expires in which there is a warning once a day.
    private static let warningDays = 14.0
    /// The seconds after which refused files are read again. Their stamp stays the same when their permissions are repaired, or their
    /// certificate becomes valid.
    static let retrySeconds = 10.0

    private let files: CertificateFiles
    private let member: CurvePublicKey
    private let log: @Sendable (LogLevel, String) -> Void
    private let inForce: Mutex<InForce>

    /// Reads the files.
    init(
        _ files: CertificateFiles, member: CurvePublicKey, log: @escaping @Sendable (LogLevel, String) -> Void
    ) throws(InputError) {
        self.files = files
        self.member = member
        self.log = log
        inForce = Mutex(try Self.load(files, member))
        warn(Date())
    }

    /// When the certificate expires, in seconds since 1970.
    var expires: UInt64 { UInt64(max(0, inForce.withLock { $0.expires }.timeIntervalSince1970)) }

    private static func load(_ files: CertificateFiles, _ member: CurvePublicKey) throws(InputError) -> InForce {
        // Take the stamp before the files are read, so that a change meanwhile is seen the next time.
        let stamp = files.stamp
        let loaded = try files.load(for: member)
        let (chain, key) = (loaded.own.encodedChain, try loaded.own.encodedKey())
        do throws(TLSSettings.Problem) {
            return InForce(
                server: try TLSSettings(.peerServer, chain: chain, key: key),
                client: try TLSSettings(.peerClient, chain: chain, key: key),
                authorities: loaded.authorities, expires: loaded.expires, stamp: stamp)
        } catch {
            let reason =
                switch error {
                case .badCertificate: "its key or its signature is too weak, or of an unknown kind"
                case .badKey: "the key in \(files.key) is of an unknown kind"
                case .keyOfOtherCertificate: "\(files.key) holds the key of another certificate"
                }
            throw InputError(files.certificate, "cannot be used for TLS: \(reason)")
        }
    }

    // MARK: Reloading

    /// Reads the files if they have changed, and warns if the certificate expires soon. Call this regularly.
    func renew(now: Date = Date()) {
        let stamp = files.stamp
        let (isChanged, refused) = inForce.withLock { ($0.stamp != stamp, $0.refused) }
        let refusedAt = refused?.stamp == stamp ? refused?.at : nil
        // The clock may have been set back.
        if isChanged, refusedAt.map({ abs(now.timeIntervalSince($0)) >= Self.retrySeconds }) ?? true {
            reload(stamp, now: now, wasRefused: refusedAt != nil)
        }
        warn(now)
    }

    private func reload(_ stamp: CertificateFiles.Stamp, now: Date, wasRefused: Bool) {
        do throws(InputError) {
            let new = try Self.load(files, member)
            inForce.withLock { $0 = new }
            log(
                .info, "the certificate \(files.certificate) was reloaded; it is valid until \(new.expires.dayAndTime)"
            )
        } catch {
            inForce.withLock { $0.refused = (stamp, now) }
            guard !wasRefused else { return }
            // Perhaps only one of the files has been replaced so far.
            log(.warning, "the changed certificates cannot be used, so the previous ones stay in use: \(error)")
        }
    }

    private func warn(_ now: Date) {
        let expires: Date? = inForce.withLock { state in
            guard state.expires.timeIntervalSince(now) < Self.warningDays * 86_400,
                state.warnedAt.map({ now.timeIntervalSince($0) >= 86_400 }) ?? true
            else { return nil }
            state.warnedAt = now
            return state.expires
        }
        guard let expires else { return }
        let verb = expires < now ? "expired" : "expires"
        log(
            .warning,
            "this server's certificate \(files.certificate) \(verb) on \(expires.dayAndTime): `starling cert node` makes a new one, which is used without a restart"
        )
    }

    // MARK: Connections

    /// Starts TLS on a connection from this server to a server with one of these keys.
    func startClient(on stream: TCPStream, expecting keys: [CurvePublicKey], onRefusal: @escaping (String) -> Void) {
        let (settings, authorities) = inForce.withLock { ($0.client, $0.authorities) }
        stream.startTLS(settings) { chain in
            guard let member = Self.member(of: chain, authorities, onRefusal) else { return false }
            guard keys.contains(member) else {
                onRefusal("another server is there: its key is \(member)")
                return false
            }
            return true
        }
    }

    /// Starts TLS on a connection that another server has made to this one.
    /// - Parameter onVerified: receives the key that the certificate names. The other server has proved it only when the stream is secured.
    func startServer(
        on stream: TCPStream, onVerified: @escaping (CurvePublicKey) -> Void, onRefusal: @escaping (String) -> Void
    ) {
        let (settings, authorities) = inForce.withLock { ($0.server, $0.authorities) }
        stream.startTLS(settings) { chain in
            guard let member = Self.member(of: chain, authorities, onRefusal) else { return false }
            onVerified(member)
            return true
        }
    }

    private static func member(
        of chain: [[UInt8]], _ authorities: [Certificate], _ onRefusal: (String) -> Void
    ) -> CurvePublicKey? {
        do throws(InputError) {
            return try CertificateCheck.member(of: chain, authorities: authorities)
        } catch {
            onRefusal("\(error)")
            return nil
        }
    }
}
