import Certificates
import Foundation
import Gateways
import Glibc
import HTTPServer
import InputFiles

/// The certificate that a server gets after `starling setup --acme` has started it: from an authority, or from the cluster that it has joined.
struct NewCertificate {
    let plan: SetupPlan

    private static let timeout = Duration.seconds(120)
    private var data: String { plan.paths.data(of: plan.name) }

    /// Begins with the certificate that certbot has renewed so far.
    /// - Returns: whether an earlier order failed. A server that starts again orders a certificate at once.
    func prepare() throws -> Bool {
        if let name = plan.publicAddress?.name {
            try Certbot.handOver(name, to: CertificateRenewal.certificateFile(in: data))
        }
        return FileManager.default.fileExists(atPath: CertificateRenewal.problemFile(in: data))
    }

    /// Waits until the server has the certificate. It looks again and again, because the server is another process, which only writes files.
    /// - Throws: the reason why it has none yet.
    func wait() async throws(CLIError) {
        guard let name = plan.publicAddress?.name else { return }
        guard !isPresent(for: name) else { return }
        // The file may be from before the server's restart. If the problem remains, the server writes it again.
        unlink(CertificateRenewal.problemFile(in: data))
        Terminal.progress("getting the certificate\n")
        let deadline = ContinuousClock.now + Self.timeout
        var reason = "this is taking a long time; `sudo journalctl -u starling@\(plan.name)` shows more"
        while ContinuousClock.now < deadline {
            if isPresent(for: name) { return }
            if let problem = FileManager.default.contents(atPath: CertificateRenewal.problemFile(in: data)) {
                reason = String(decoding: problem, as: UTF8.self)
                break
            }
            do { try await Task.sleep(for: .milliseconds(200)) } catch { break }
        }
        throw CLIError(
            .failed,
            """
            the server runs, but has no certificate for \(name) that browsers trust: \(reason)
            When that is repaired, the servers get one by themselves, within minutes at first, and later within hours. \
            `sudo systemctl restart starling@\(plan.name)` makes them try at once.
            """)
    }

    private func isPresent(for name: String) -> Bool {
        let file = CertificateRenewal.certificateFile(in: data)
        guard let certificate = try? PageCertificate(certificate: file, key: file) else { return false }
        return certificate.covers(name) && certificate.notValidAfter > Date()
    }
}
