import Certificates
import Foundation
import Gateways
import HTTPServer
import InputFiles
import Timeouts
import WebBasics

/// The certificate that a server gets after `starling setup --acme` has started it: from an authority, or from the cluster that it has joined.
struct NewCertificate {
    enum Outcome {
        case present
        /// The servers order it when the name leads to them. That is no error: `setup` prints the records only now.
        case awaitsName
        case failed(CLIError)
    }

    let plan: SetupPlan

    private static let timeout = Duration.seconds(120)
    private var data: String { plan.paths.data(of: plan.name) }

    /// Begins with the certificate that certbot has renewed so far.
    /// - Returns: whether an earlier order failed. A server that starts again orders a certificate at once, unless a limit holds.
    func prepare() throws -> Bool {
        if let name = plan.publicAddress?.name {
            try Certbot.handOver(name, to: CertificateRenewal.certificateFile(in: data))
        }
        return CertificateDelay.read(in: data)?.awaitsName == false
    }

    /// Waits until the server has the certificate. It looks again and again, because the server is another process, which only writes files.
    func wait() async -> Outcome {
        guard let name = plan.publicAddress?.name, !isPresent(for: name) else { return .present }
        // The file may be from before the server's restart. If the delay remains, the server writes it again.
        CertificateDelay.remove(in: data)
        Terminal.progress("getting the certificate\n")
        let deadline = ContinuousClock.now + Self.timeout
        repeat {
            if isPresent(for: name) { return .present }
            if let delay = CertificateDelay.read(in: data) { return Self.outcome(of: delay, for: name) }
        } while await Task.pause(for: .milliseconds(200)) && ContinuousClock.now < deadline
        return .failed(
            Self.error(name, "this is taking a long time; `sudo journalctl -u starling@\(plan.name)` shows more"))
    }

    static func outcome(of delay: CertificateDelay, for name: String) -> Outcome {
        guard !delay.awaitsName else { return .awaitsName }
        let time = delay.nextTry.map { "at \(Timestamp.readable(milliseconds: $0))" } ?? "in a moment"
        return .failed(
            error(
                name,
                "\(delay.reason)\nPort 80 of \(name) must be open to everybody. The servers try again by themselves \(time)."
            ))
    }

    private static func error(_ name: String, _ reason: String) -> CLIError {
        CLIError(.failed, "the server runs, but has no certificate for \(name) that browsers trust: \(reason)")
    }

    private func isPresent(for name: String) -> Bool {
        let file = CertificateRenewal.certificateFile(in: data)
        guard let certificate = try? PageCertificate(certificate: file, key: file) else { return false }
        return certificate.covers(name) && certificate.notValidAfter > Date()
    }
}
