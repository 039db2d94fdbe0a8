import WebBasics

/// A host that the operator names. Its requests go to this address, wherever that is. This is for private networks and for tests.
public struct OutgoingHost: Hashable, Sendable {
    public let name: String
    let address: IPAddress
    let port: Int
    /// Whether to use https. The certificate must be valid for the name.
    let isSecure: Bool

    /// Reads `push.example=10.0.0.5`, `push.example=127.0.0.1:9001`, or `push.example=http://127.0.0.1:9001` without encryption.
    public init?(_ text: some StringProtocol) {
        let halves = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        guard halves.count == 2, let named = OutgoingURL("https://\(halves[0])"), named.hasName,
            named.host == halves[0].lowercased()
        else { return nil }
        let authority = halves[1].contains("://") ? String(halves[1]) : "https://\(halves[1])"
        guard let url = OutgoingURL(authority), url.target == "/", let address = IPAddress(url.host) else {
            return nil
        }
        name = named.host
        self.address = address
        port = url.port
        isSecure = url.isSecure
    }
}
