import Cluster
import Raft
import WebBasics
import ZeroMQ

/// The addresses that a server announces. Behind NAT, they differ from those at which it listens.
struct ServerAddresses: Equatable, Sendable {
    var peer: String
    var client: String
    var http: String

    var host: String { Endpoint(peer)?.host ?? "" }

    init(_ placement: ServerPlacement) {
        peer = placement.peerAddress
        client = placement.clientAddress
        http = placement.httpAddress
    }
    init(_ server: PlannedServer) {
        peer = server.peerAddress
        client = server.clientAddress
        http = server.httpAddress
    }
    init(_ member: Member) {
        peer = member.peerAddress
        client = member.clientAddress
        http = member.httpAddress
    }

    /// Reads the setting `announce`; nil if it is not set. A host without ports has the ports at which the server listens.
    static func announced(_ settings: Settings, planned: PlannedServer? = nil) throws(CLIError) -> ServerAddresses? {
        guard let text = settings[.announce] else { return nil }
        guard var placement = ServerPlacement(name: "a", at: text) else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .announce)): others cannot connect to \"\(text)\": give HOST, such as 203.0.113.7, or HOST:PEER:CLIENT:HTTP with the forwarded ports"
            )
        }
        guard text == placement.host || text.hasSuffix("]") else { return ServerAddresses(placement) }
        func port(_ setting: Setting, _ planned: String?) -> UInt16? {
            (settings[setting] ?? planned).flatMap { Endpoint($0) }?.port
        }
        placement.peerPort = port(.peer, planned?.peerAddress) ?? placement.peerPort
        placement.clientPort = port(.client, planned?.clientAddress) ?? placement.clientPort
        placement.httpPort = port(.http, planned?.httpAddress) ?? placement.httpPort
        return ServerAddresses(placement)
    }

    /// Reads the setting `announce-http`; nil if it is not set.
    static func announcedHTTP(_ settings: Settings) throws(CLIError) -> String? {
        guard let text = settings[.announceHTTP] else { return nil }
        let origin = settings.origin(of: .announceHTTP)
        guard settings[.clusterServers] != nil else {
            throw CLIError(.wrongUsage, "\(origin) is for servers with cluster-servers: use `announce` instead")
        }
        guard let endpoint = Endpoint(text), !endpoint.isWildcard, endpoint.port != 0 else {
            throw CLIError(
                .wrongUsage, "\(origin): nobody can connect to \"\(text)\": give HOST:PORT, such as localhost:7481")
        }
        return endpoint.description
    }

    /// The same ports at another host.
    func at(_ host: String) -> ServerAddresses {
        let moved = { (text: String) in Endpoint(text).map { Endpoint(host: host, port: $0.port).description } ?? text }
        var other = self
        other.peer = moved(peer)
        other.client = moved(client)
        other.http = moved(http)
        return other
    }

    func server(_ name: String, _ key: CurvePublicKey) -> PlannedServer {
        PlannedServer(name: name, peerAddress: peer, clientAddress: client, httpAddress: http, publicKey: key)
    }

    func request(moving id: NodeID) -> ClusterRequest {
        .change([.setAddresses(id, peer: peer, client: client, http: http)])
    }
}

extension ServerPlacement {
    /// Reads `HOST`, `HOST:PORT` or `HOST:PEER:CLIENT:HTTP`. Returns nil unless others could connect to it.
    init?(name: String, at text: String) {
        let forms = [text, "\(text):\(ServiceDefaults.peerPort)", "[\(text)]:\(ServiceDefaults.peerPort)"]
        guard let found = forms.lazy.compactMap({ try? Self.parse(list: "\(name)=\($0)") }).first, found.count == 1,
            !Endpoint(host: found[0].host, port: 1).isWildcard, !text.contains(where: \.isWhitespace)
        else { return nil }
        let placement = found[0]
        let member = Member(
            id: NodeID(1), name: name, peerAddress: placement.peerAddress, clientAddress: placement.clientAddress,
            httpAddress: placement.httpAddress, publicKey: [])
        guard member.problem == nil else { return nil }
        self = placement
    }
}

extension ServerPlan {
    /// This plan with other addresses of its own server.
    func moved(to addresses: ServerAddresses) -> ServerPlan {
        var plan = self
        plan.servers = servers.map { $0.name == name ? addresses.server(name, $0.publicKey) : $0 }
        return plan
    }
}
