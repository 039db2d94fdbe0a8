import InputFiles
import Certificates
import Foundation
import Glibc
import NIOCore
import NIOSSL
import SwiftASN1
import Synchronization
import X509
import ZeroMQ

/// This server's certificate, its key, and the authorities that it trusts. They are read again whenever the files change, and new connections use the
/// new ones.
final class PeerCertificates: Sendable {
    private struct InForce {
        var server: NIOSSLContext
        var client: NIOSSLContext
        var authorities: [Certificate]
        var expires: Date
        var stamp: CertificateFiles.Stamp
        /// The stamp of files that could not be used.
        var refusedStamp: CertificateFiles.Stamp?
        var warnedAt: Date?
    }

    /// The number of days before the certificate expires in which there is a warning once a day.
    private static let warningDays = 14.0

    private let files: CertificateFiles
    private let member: CurvePublicKey
    private let log: @Sendable (LogLevel, String) -> Void
    private let inForce: Mutex<InForce>
    private let verifying = Verifying()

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
        do {
            let chain = try NIOSSLCertificate.fromPEMBytes(Array(try loaded.own.certificateText().utf8))
            let key = try NIOSSLPrivateKey(bytes: Array(try loaded.own.keyText().utf8), format: .pem)
            let authorities = try loaded.authorities.map {
                try NIOSSLCertificate(bytes: try $0.encoded(), format: .der)
            }
            var server = TLSConfiguration.makeServerConfigurationWithMTLS(
                certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key),
                trustRoots: .certificates(authorities))
            server.minimumTLSVersion = .tlsv13
            var client = TLSConfiguration.makeClientConfiguration()
            client.certificateChain = chain.map { .certificate($0) }
            client.privateKey = .privateKey(key)
            client.trustRoots = .certificates(authorities)
            client.minimumTLSVersion = .tlsv13
            // A member is known by its key, whatever its host.
            client.certificateVerification = .noHostnameVerification
            return InForce(
                server: try NIOSSLContext(configuration: server), client: try NIOSSLContext(configuration: client),
                authorities: loaded.authorities, expires: loaded.expires, stamp: stamp)
        } catch let error as InputError {
            throw error
        } catch {
            throw InputError(files.certificate, "cannot be used for TLS: \(error)")
        }
    }

    // MARK: Reloading

    /// Reads the files if they have changed, and warns if the certificate expires soon. Call this regularly.
    func renew(now: Date = Date()) {
        let stamp = files.stamp
        let isNew = inForce.withLock { $0.stamp != stamp && $0.refusedStamp != stamp }
        if isNew { reload(stamp) }
        warn(now)
    }

    private func reload(_ stamp: CertificateFiles.Stamp) {
        do throws(InputError) {
            let new = try Self.load(files, member)
            inForce.withLock { $0 = new }
            log(
                .info, "the certificate \(files.certificate) was reloaded; it is valid until \(new.expires.dayAndTime)"
            )
        } catch {
            // Perhaps only one of the files has been replaced so far.
            inForce.withLock { $0.refusedStamp = stamp }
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

    /// Lets nobody in any more, and blocks until no certificate is being verified. Do not call this on an event loop.
    func close() { verifying.finish() }

    /// The TLS handler of a connection from this server to a server with one of these keys.
    func clientHandler(
        expecting keys: [CurvePublicKey], onRefusal: @escaping @Sendable (String) -> Void
    ) throws -> NIOSSLClientHandler {
        let (context, authorities) = inForce.withLock { ($0.client, $0.authorities) }
        return try NIOSSLClientHandler(context: context, serverHostname: nil) { [verifying] chain, promise in
            Self.verify(chain, authorities, verifying, promise, onRefusal) { member in
                guard keys.contains(member) else { return "another server is there: its key is \(member)" }
                return nil
            }
        }
    }

    /// The TLS handler of a connection that another server makes to this one.
    /// - Parameter onVerified: receives the member's key before anything is read.
    func serverHandler(
        onVerified: @escaping @Sendable (CurvePublicKey) -> Void, onRefusal: @escaping @Sendable (String) -> Void
    ) -> NIOSSLServerHandler {
        let (context, authorities) = inForce.withLock { ($0.server, $0.authorities) }
        return NIOSSLServerHandler(context: context) { [verifying] chain, promise in
            Self.verify(chain, authorities, verifying, promise, onRefusal) { member in
                onVerified(member)
                return nil
            }
        }
    }

    /// - Parameter judge: returns the reason to refuse the member with this key; nil if it is welcome.
    private static func verify(
        _ chain: [NIOSSLCertificate], _ authorities: [Certificate], _ verifying: Verifying,
        _ promise: EventLoopPromise<NIOSSLVerificationResult>, _ onRefusal: @escaping @Sendable (String) -> Void,
        _ judge: @escaping @Sendable (CurvePublicKey) -> String?
    ) {
        guard verifying.begin() else { return promise.succeed(.failed) }
        // Verify on the connection's own thread, so that no connection has to wait for other work of this process.
        Task(executorPreference: LoopExecutor(loop: promise.futureResult.eventLoop)) {
            defer { verifying.end() }
            do {
                let chain = try chain.map { try Certificate(derEncoded: try $0.toDERBytes()) }
                let member = try await CertificateCheck.member(of: chain, authorities: authorities)
                if let objection = judge(member) {
                    onRefusal(objection)
                    promise.succeed(.failed)
                } else {
                    promise.succeed(.certificateVerified)
                }
            } catch {
                onRefusal("\(error)")
                promise.succeed(.failed)
            }
        }
    }
}

/// Counts the verifications in progress, so that no event loop ends before them.
private final class Verifying: Sendable {
    private let state = Mutex((count: 0, isOver: false))

    /// - Returns: false if no more may begin.
    func begin() -> Bool {
        state.withLock { state in
            guard !state.isOver else { return false }
            state.count += 1
            return true
        }
    }

    func end() { state.withLock { $0.count -= 1 } }

    /// Lets no more begin, and blocks until none is in progress. Do not call this on an event loop.
    func finish() {
        state.withLock { $0.isOver = true }
        while state.withLock({ $0.count > 0 }) { usleep(100) }
    }
}

/// Runs tasks on an event loop.
private final class LoopExecutor: TaskExecutor {
    private let loop: any EventLoop

    init(loop: any EventLoop) { self.loop = loop }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        loop.execute { [self] in job.runSynchronously(on: asUnownedTaskExecutor()) }
    }
}
