import Foundation
import Synchronization
import WebBasics

/// An HTTP proxy for requests to the Internet.
///
/// Each connection is a tunnel (`CONNECT`). If a stranger named the host, the proxy gets the address that we have checked. Otherwise it would look the
/// name up again, and might get a private address.
public struct OutgoingProxy: Sendable, CustomStringConvertible {
    let url: OutgoingURL
    let credentials: (user: String, password: String)?

    private static let configured = Mutex<OutgoingProxy?>(nil)

    /// The proxy of all clients that are created from now on. It belongs to the process, so that no feature can forget it.
    public static var ofProcess: OutgoingProxy? {
        get { configured.withLock { $0 } }
        set { configured.withLock { $0 = newValue } }
    }

    /// Reads `http://host:port` or `http://user:password@host:port`. The user and the password may be percent-encoded.
    public init?(_ text: String) {
        let scheme = "http://"
        guard text.lowercased().hasPrefix(scheme) else { return nil }
        var rest = text.dropFirst(scheme.count)
        if let at = rest.lastIndex(of: "@") {
            let parts = rest[..<at].split(separator: ":", maxSplits: 1).compactMap { PercentCoding.decode($0) }
            guard parts.count == 2 else { return nil }
            credentials = (parts[0], parts[1])
            rest = rest[at...].dropFirst()
        } else {
            credentials = nil
        }
        guard let url = OutgoingURL(scheme + rest), url.target == "/" else { return nil }
        self.url = url
    }

    /// The address without the password.
    public var description: String { url.origin }

    /// The headers of a `CONNECT` request. libcurl's options for credentials would decode percent signs a second time.
    var headerLines: String {
        guard let (user, password) = credentials else { return "" }
        return "Proxy-Authorization: Basic " + Data("\(user):\(password)".utf8).base64EncodedString()
    }

    /// Explains why a request through this proxy got no response. The failure is temporary, so that deliveries wait until the proxy is repaired.
    func failure(_ failure: TransferFailure, reaching url: OutgoingURL) -> OutgoingFailure {
        let reason: String
        switch failure.stage {
        case .handshake, .certificate: return OutgoingFailure(failure, of: url.host)
        case .tunnel(407): reason = "it asks for a user name and password. Check the setting outgoing-proxy"
        case .tunnel: reason = "it refused or failed to CONNECT to port \(url.port). Its log has the reason"
        default: reason = failure.reason
        }
        return OutgoingFailure(.unanswered, "\(url.host) cannot be reached through the proxy \(self): \(reason)")
    }
}
