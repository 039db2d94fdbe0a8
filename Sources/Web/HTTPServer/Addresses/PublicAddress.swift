/// The address at which people reach the pages, whichever server answers, such as `https://starling.example`.
package struct PublicAddress: Equatable, Sendable, CustomStringConvertible {
    package let isSecure: Bool
    /// The name, with the port unless it is the scheme's default.
    package let host: String
    /// The name without the port.
    package let name: String
    package let description: String
    /// Whether the host is neither an IP address nor `localhost`.
    package let isDomain: Bool
    /// Whether only this machine can use the address.
    package let isLoopback: Bool
    package let port: Int

    /// Nil unless the text is a scheme, a host and an optional port.
    package init?(_ text: String) {
        let text = text.lowercased()
        guard let scheme = ["http://", "https://"].first(where: text.hasPrefix) else { return nil }
        let rest = text.dropFirst(scheme.count)
        guard let authority = Authority(rest.hasSuffix("/") ? rest.dropLast() : rest) else { return nil }
        isSecure = scheme == "https://"
        name = authority.host
        let defaultPort = isSecure ? 443 : 80
        port = authority.port ?? defaultPort
        host = (name.contains(":") ? "[\(name)]" : name) + (port == defaultPort ? "" : ":\(port)")
        description = scheme + host
        isDomain = authority.isDomain
        isLoopback = authority.isLoopback
    }

    /// Whether a browser that was given this address sends this `Host` header.
    func isMeant(by called: Authority) -> Bool {
        called.host == name && (called.port ?? (isSecure ? 443 : 80)) == port
    }
}
