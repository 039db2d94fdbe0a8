import Certificates
import ClusterStatus
import Foundation
import HTTPServer
import InputFiles
import ServerLogging
import Microblog
import Raft
import TupleSpace

/// Keeps one certificate for the pages of all servers. One server orders it from an authority, and the others receive it in a sealed tuple.
///
/// Each server compares the certificate in its own file with the shared one, and the newer one wins. So a server gets the current certificate
/// whenever it starts or joins.
package struct CertificateRenewal {
    package struct Settings: Sendable {
        /// The host name of the pages.
        package var name: String
        /// The server's data directory, which gets the certificate.
        package var directory: String
        /// The address of the authority's ACME directory.
        package var authority: String
        package var email: String?
        package var keys: SharedCertificate.Keys
        /// Whether the server checks the name. It then orders nothing before the first result.
        package var checksName = false
        /// The time between two looks at the shared certificate.
        package var pause = Duration.seconds(2)
        /// Sends requests to the authority. Tests replace it.
        package var send = CertificateRenewal.send()

        package init(name: String, directory: String, authority: String, email: String?, keys: SharedCertificate.Keys) {
            self.name = name
            self.directory = directory
            self.authority = authority
            self.email = email
            self.keys = keys
        }
    }

    /// The age from which a certificate is replaced if a removed server has its key. Several removals within a day cause one order.
    private static let exposedAge: TimeInterval = 86_400
    /// A server without a copy of the shared certificate waits for this time. Any other server can make the copy.
    private static let timeout = Duration.seconds(30)

    /// The file with the certificate and its key.
    package static func certificateFile(in directory: String) -> String { "\(directory)/web-certificate.pem" }

    let settings: Settings
    let microblog: Microblog
    let cluster: any ClusterView
    let logger: Logger
    var gate = OrderGate()
    /// When this server first saw a shared certificate without a copy for itself.
    private var excludedSince: ContinuousClock.Instant?
    /// The last problem in the log.
    private var problem = ""

    package init(_ settings: Settings, _ microblog: Microblog, _ cluster: any ClusterView, logger: Logger) {
        self.settings = settings
        self.microblog = microblog
        self.cluster = cluster
        self.logger = logger
    }

    /// Runs until the task is cancelled. It looks again after each pause, because the time, the members and both certificates change.
    package mutating func run() async {
        while !Task.isCancelled {
            do { try await look() } catch { report("the certificate for \(settings.name) waits: \(error)") }
            do { try await Task.sleep(for: settings.pause) } catch { return }
        }
    }

    /// Logs a problem once, however often it occurs.
    mutating func report(_ problem: String) {
        guard problem != self.problem, !Task.isCancelled else { return }
        self.problem = problem
        logger.warning("\(problem)")
    }

    private mutating func look() async throws {
        let members = await members()
        // A server that joins receives the certificate as soon as it is a member.
        guard members.contains(settings.keys.publicKey) else { return }
        // A damaged file is replaced like a missing one.
        let file = Self.certificateFile(in: settings.directory)
        let own = (try? PageCertificate(certificate: file, key: file)).flatMap { $0.covers(settings.name) ? $0 : nil }
        let shared = try await microblog.site.sharedCertificate(for: settings.name)
        let received = shared?.open(with: settings.keys, members: members)
            .flatMap { try? PageCertificate($0, place: "the shared certificate") }
        let others = members.filter { $0 != settings.keys.publicKey }
        if let received {
            excludedSince = nil
            // If two certificates are equally old, all servers use the shared one.
            if own.map({ $0 != received && !Self.isNewer($0, than: received) }) ?? true {
                try write(received)
                return logger.notice("the certificate for \(settings.name) came from another server")
            }
        } else if let shared, shared.isSealed(byOneOf: members) || own == nil && shared.isFor(anyOf: others) {
            // If the server that sealed the copies has been removed, another member that has the certificate seals them again.
            let since = excludedSince ?? .now
            excludedSince = since
            guard since + Self.timeout < .now else { return }
        }
        let now = Date(timeIntervalSince1970: Double(microblog.clock.now.milliseconds) / 1_000)
        if let own, own.notValidAfter > now, Self.isNewer(own, than: received) || shared?.isFor(all: members) == false {
            try await share(own, isNew: false) { $0 == shared }
        }
        let isExposed = shared?.isExposed(beyond: members) ?? false
        if own.map({ $0.isDue(at: now) || isExposed && $0.isOlder(than: Self.exposedAge, at: now) }) ?? true {
            try await order(insteadOf: shared, isFirst: own == nil)
        } else {
            CertificateDelay.remove(in: settings.directory)
        }
    }

    /// The public keys of all members, also those to which they are changing.
    func members() async -> [[UInt8]] { await cluster.snapshot().memberKeys }

    private static func isNewer(_ certificate: PageCertificate, than other: PageCertificate?) -> Bool {
        other.map { $0.notValidBefore < certificate.notValidBefore } ?? true
    }

    func write(_ certificate: PageCertificate) throws(InputError) {
        let file = Self.certificateFile(in: settings.directory)
        try NewFile.replace(file, Array(certificate.text.utf8), mode: 0o600, forSameReaders: false)
        CertificateDelay.remove(in: settings.directory)
    }

    /// Passes a certificate on to all members.
    /// - Parameters:
    ///   - isNew: whether nobody else has its key yet.
    ///   - isOutdated: whether it should replace the one that the servers share now.
    func share(
        _ certificate: PageCertificate, isNew: Bool, if isOutdated: (SharedCertificate?) -> Bool = { _ in true }
    ) async throws {
        // After this read, the server also knows who has been removed, and must not get the key.
        let shared = try await microblog.site.sharedCertificate(for: settings.name, consistency: .linearizable)
        guard isOutdated(shared) else { return }
        let members = await members()
        var sealed = SharedCertificate(certificate.text, from: settings.keys, to: members)
        if !isNew { sealed = sealed.replacing(shared, to: members) }
        let expires = WallTime(milliseconds: UInt64(max(0, certificate.notValidAfter.timeIntervalSince1970 * 1_000)))
        try await microblog.site.share(sealed, for: settings.name, until: expires)
    }
}

extension PageCertificate {
    /// Whether the certificate is at least this old.
    fileprivate func isOlder(than age: TimeInterval, at now: Date) -> Bool {
        now.timeIntervalSince(notValidBefore) >= age
    }

    /// Whether only a third of the certificate's time is left. Authorities advise to renew it then.
    fileprivate func isDue(at now: Date) -> Bool {
        notValidAfter.timeIntervalSince(now) < notValidAfter.timeIntervalSince(notValidBefore) / 3
    }
}
