import WebBasics

/// A server to which messages are submitted. libcurl speaks SMTP and TLS with it.
package struct SMTPServer: Equatable, Sendable {
    package enum Security: String, CaseIterable, Sendable {
        /// Nothing is sent to a server that does not offer STARTTLS.
        case startTLS = "starttls"
        case implicitTLS = "tls"
        case unencrypted = "none"

        package var defaultPort: Int {
            switch self {
            case .startTLS: 587
            case .implicitTLS: 465
            case .unencrypted: 25
            }
        }
    }

    package var host = ""
    package var port = Security.startTLS.defaultPort
    package var security = Security.startTLS
    /// Empty for no authentication.
    package var user = ""
    package var password = ""
    /// The certificate of a private authority, as PEM. Empty to trust only the system's authorities.
    package var authority = ""

    package init() {}

    /// The host as it stands in a URL; nil if it is neither a name nor an IP address.
    package var urlHost: String? {
        MailAddress.isHostName(host) ? host : IPAddress(host).map(Self.urlHost)
    }

    static func urlHost(_ address: IPAddress) -> String { address.isVersion4 ? "\(address)" : "[\(address)]" }

}
