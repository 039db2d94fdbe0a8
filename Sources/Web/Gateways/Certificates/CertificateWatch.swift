import ClusterStatus
import HTTPServer
import Microblog
import Timeouts
import TupleSpace

/// Warns before this server's certificate for browsers expires, and as soon as its renewal fails.
struct CertificateWatch: Sendable {
    let certificate: WebCertificate
    let microblog: Microblog
    let cluster: any ClusterView
    /// The data directory; nil unless the servers renew the certificate themselves.
    let directory: String?

    /// Somebody may be waiting for a warning to go.
    private static let shortPause = Duration.seconds(1)

    /// Runs until the task is cancelled. It looks again after each pause, because nothing else happens when a certificate expires.
    func run(every pause: Duration) async {
        var isWarning = false
        repeat {
            isWarning = (try? await look()) ?? isWarning
        } while await Task.pause(for: isWarning ? min(pause, Self.shortPause) : pause)
    }

    /// - Returns: whether there is a warning.
    private func look() async throws -> Bool {
        let (site, server) = (microblog.site, await cluster.snapshot().server)
        let delay = directory.flatMap(CertificateDelay.read)
        guard certificate.check(now: microblog.clock.now.seconds) || delay != nil else {
            try await site.warn(nil, of: server)
            return false
        }
        var warning = ExpiringCertificate(
            server: server, time: certificate.isPlaceholder ? .epoch : WallTime(seconds: certificate.expires))
        if directory == nil { warning.file = certificate.files.certificate }
        warning.problem = delay?.reason ?? ""
        warning.nextTry = delay?.nextTry.map { WallTime(milliseconds: $0) }
        try await site.warn(warning, of: server)
        return true
    }
}
