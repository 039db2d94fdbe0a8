import ClusterStatus
import HTTPServer
import Microblog
import TupleSpace

/// Has the log and the servers page warn before this server's certificate for browsers expires.
struct CertificateWatch: Sendable {
    let certificate: WebCertificate
    let microblog: Microblog
    let cluster: any ClusterView

    /// Runs until the task is cancelled. It looks again after each pause, because nothing else happens when a certificate expires.
    func run(every pause: Duration) async {
        repeat { try? await look() } while (try? await Task.sleep(for: pause)) != nil
    }

    private func look() async throws {
        let (site, server) = (microblog.site, await cluster.snapshot().server)
        guard certificate.check(now: microblog.clock.now.seconds) else { return try await site.warn(nil, of: server) }
        var warning = ExpiringCertificate(server: server, time: WallTime(seconds: certificate.expires))
        if let name = certificate.files.orderedName {
            warning.problem = try await site.orderAttempts(for: name).problem
        } else {
            warning.file = certificate.files.certificate
        }
        try await site.warn(warning, of: server)
    }
}
