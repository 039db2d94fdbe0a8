import ClientProtocol
import ZeroMQ

/// The address at which a server listens for clients, and its public key.
public struct ServerEndpoint: Hashable, Sendable, CustomStringConvertible {
    public var address: Endpoint
    /// The server's public key. With a key, the connection is encrypted, and only the owner of the key can answer. Nil means no encryption.
    public var publicKey: CurvePublicKey?

    public init(_ address: Endpoint, publicKey: CurvePublicKey? = nil) {
        self.address = address
        self.publicKey = publicKey
    }

    /// Returns nil if the text is not `HOST:PORT`.
    public init?(_ text: String, publicKey: CurvePublicKey? = nil) {
        guard let address = Endpoint(text) else { return nil }
        self.init(address, publicKey: publicKey)
    }

    public var description: String { address.description }
}

extension ServerEndpoint: ExpressibleByStringLiteral {
    /// - Precondition: the literal is `HOST:PORT`.
    public init(stringLiteral text: String) {
        guard let address = Endpoint(text) else { preconditionFailure("\"\(text)\" is not HOST:PORT") }
        self.init(address)
    }
}

/// The servers that a client may use: first those that its program named, then those that servers named.
struct ServerList: Sendable {
    private(set) var servers: [ServerEndpoint]
    private var index: Int

    /// - Precondition: `servers` is not empty.
    init(_ servers: [ServerEndpoint], startingAt index: Int) {
        self.servers = servers
        self.index = index % servers.count
    }

    var current: ServerEndpoint { servers[index] }
    var count: Int { servers.count }

    mutating func advance() { index = (index + 1) % servers.count }

    /// - Returns: false if the list contains no server with this address.
    mutating func go(to address: String) -> Bool {
        guard let known = position(of: Endpoint(address)) else { return false }
        index = known
        return true
    }

    /// Adds the servers that another server names. Known servers stay unchanged, so that nobody can remove or replace a key. An encrypted
    /// connection never adds a server without a key.
    mutating func learn(_ named: [Welcome.Server], encrypted: Bool) {
        for server in named {
            guard let address = Endpoint(server.clientAddress), address.port != 0, !address.isWildcard,
                position(of: address) == nil, servers.count < FrameLimits.servers
            else { continue }
            let key = CurvePublicKey(bytes: server.publicKey)
            if encrypted, key == nil { continue }
            servers.append(ServerEndpoint(address, publicKey: key))
        }
    }

    /// The index of the server with this address, in any spelling.
    private func position(of address: Endpoint?) -> Int? {
        servers.firstIndex { $0.address.normal == address?.normal }
    }
}
