import Cluster
import HTTPServer
import WebBasics

extension ClientPlan {
    /// The `tlsName` for servers with these settings.
    static func tlsName(hasSecurePages: Bool, publicAddress: String?) -> String? {
        guard hasSecurePages else { return nil }
        // TLS allows no IP address as a server's name (RFC 6066, section 3).
        guard let name = publicAddress.flatMap({ PublicAddress($0) })?.name, IPAddress(name) == nil else { return "" }
        return name
    }
}
