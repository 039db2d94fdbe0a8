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

    init(_ place: ServerPlacement) {
        (peer, client, http) = (place.peerAddress, place.clientAddress, place.httpAddress)
    }
    init(_ server: PlannedServer) {
        (peer, client, http) = (server.peerAddress, server.clientAddress, server.httpAddress)
    }
    init(_ member: Member) { (peer, client, http) = (member.peerAddress, member.clientAddress, member.httpAddress) }

    /// Reads the setting `announce`; nil if it is not set. A host without ports has the ports at which the server listens.
    static func announced(_ settings: Settings, planned: PlannedServer? = nil) throws(CLIError) -> ServerAddresses? {
        guard let text = settings[.announce] else { return nil }
        guard var place = ServerPlacement(name: "a", at: text) else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .announce)): others cannot connect to \"\(text)\": give HOST, such as 203.0.113.7, or HOST:PEER:CLIENT:HTTP with the forwarded ports"
            )
        }
        guard text == place.host || text.hasSuffix("]") else { return ServerAddresses(place) }
        func port(_ setting: Setting, _ planned: String?) -> UInt16? {
            (settings[setting] ?? planned).flatMap { Endpoint($0) }?.port
        }
        place.peerPort = port(.peer, planned?.peerAddress) ?? place.peerPort
        place.clientPort = port(.client, planned?.clientAddress) ?? place.clientPort
        place.httpPort = port(.http, planned?.httpAddress) ?? place.httpPort
        return ServerAddresses(place)
    }

    /// The same ports at another host.
    func at(_ host: String) -> ServerAddresses {
        let moved = { (text: String) in Endpoint(text).map { Endpoint(host: host, port: $0.port).description } ?? text }
        var other = self
        (other.peer, other.client, other.http) = (moved(peer), moved(client), moved(http))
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
        let forms = [text, "\(text):\(SetupPlan.peerPort)", "[\(text)]:\(SetupPlan.peerPort)"]
        guard let found = forms.lazy.compactMap({ try? Self.parse(list: "\(name)=\($0)") }).first, found.count == 1,
            !Endpoint(host: found[0].host, port: 1).isWildcard, !text.contains(where: \.isWhitespace)
        else { return nil }
        let place = found[0]
        let member = Member(
            id: NodeID(1), name: name, peerAddress: place.peerAddress, clientAddress: place.clientAddress,
            httpAddress: place.httpAddress, publicKey: [])
        guard member.problem == nil else { return nil }
        self = place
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
