import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// A server whose certificate for browsers expires soon, and what to do about it.
struct ExpiringCertificateView: Encodable, Sendable {
    var heading: String
    var text: String
    /// The file to replace; nil if the servers renew the certificate themselves.
    var file: String?

    init(_ certificate: ExpiringCertificate, _ say: Language) {
        let date = say.date(certificate.time)
        heading = say("The certificate of \(certificate.server) is valid until \(date)")
        file = certificate.file
        if file != nil {
            text = say("After that, browsers will refuse to open this server’s pages.")
        } else if certificate.problem.isEmpty {
            text = say("The servers are getting a new one.")
        } else {
            text = say(
                "The servers are trying to get a new one. Port 80 of the public name must lead to them. The last attempt failed: \(certificate.problem)"
            )
        }
    }
}
