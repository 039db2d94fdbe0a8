import InputFiles
import Raft
import ZeroMQ

/// A server as a plan lists it. Its node id is missing, because the server makes that itself.
public struct PlannedServer: Equatable, Sendable {
    /// 1 to 63 characters of `a-z 0-9 -`, unique in the cluster.
    public var name: String
    /// The addresses for peers, for native clients and for HTTP, each as `host:port`.
    public var peerAddress: String
    public var clientAddress: String
    public var httpAddress: String
    public var publicKey: CurvePublicKey

    public init(
        name: String, peerAddress: String, clientAddress: String, httpAddress: String, publicKey: CurvePublicKey
    ) {
        self.name = name
        self.peerAddress = peerAddress
        self.clientAddress = clientAddress
        self.httpAddress = httpAddress
        self.publicKey = publicKey
    }

    /// This server as a voter of the first configuration, once its id is known.
    public func member(id: NodeID) -> Member {
        Member(
            id: id, name: name, peerAddress: peerAddress, clientAddress: clientAddress, httpAddress: httpAddress,
            publicKey: publicKey.bytes)
    }

    public static func isValid(name: String) -> Bool {
        (1...63).contains(name.utf8.count)
            && name.utf8.allSatisfy { byte in
                (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
                    || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || byte == UInt8(ascii: "-")
            }
    }
}

/// The name and addresses of a server, as given to `starling cluster plan --servers`.
public struct ServerPlacement: Equatable, Sendable {
    public var name: String
    /// A name or an address, without brackets.
    public var host: String
    public var peerPort: UInt16
    public var clientPort: UInt16
    public var httpPort: UInt16

    public init(name: String, host: String, peerPort: UInt16, clientPort: UInt16? = nil, httpPort: UInt16? = nil) {
        self.name = name
        self.host = host
        self.peerPort = peerPort
        self.clientPort = clientPort ?? peerPort &+ 20
        self.httpPort = httpPort ?? peerPort &+ 40
    }

    public var peerAddress: String { Endpoint(host: host, port: peerPort).description }
    public var clientAddress: String { Endpoint(host: host, port: clientPort).description }
    public var httpAddress: String { Endpoint(host: host, port: httpPort).description }

    /// Reads `a=HOST:PORT,b=HOST:PEER:CLIENT:HTTP,…`. If there is only one port, the clients' port is 20 above it, and the HTTP port 40.
    public static func parse(list: String) throws(InputError) -> [ServerPlacement] {
        var placements: [ServerPlacement] = []
        for item in list.split(separator: ",", omittingEmptySubsequences: false) {
            let placement = try parse(item.filter { !$0.isWhitespace })
            guard !placements.contains(where: { $0.name == placement.name }) else {
                throw InputError("--servers", "name \(placement.name) appears twice")
            }
            placements.append(placement)
        }
        return placements
    }

    private static func parse(_ item: String) throws(InputError) -> ServerPlacement {
        let expected = "expected NAME=HOST:PORT or NAME=HOST:PEER:CLIENT:HTTP, as in a=10.0.0.1:7440"
        let problem = InputError("--servers", "\"\(item)\": \(expected)\(Endpoint.hint(item))")
        let halves = item.split(separator: "=", omittingEmptySubsequences: false).map(String.init)
        guard halves.count == 2 else { throw problem }
        guard PlannedServer.isValid(name: halves[0]) else {
            throw InputError("--servers", "\"\(item)\": a name is 1 to 63 of a-z, 0-9 and -")
        }
        // An IPv6 address contains colons, and is in brackets.
        let address = halves[1]
        let end = address.lastIndex(of: "]") ?? address.startIndex
        let parts = address[end...].split(separator: ":", omittingEmptySubsequences: false)
        let place = address[..<end] + parts[0]
        let endpoints = parts.dropFirst().compactMap { Endpoint("\(place):\($0)") }.filter { $0.port > 0 }
        guard endpoints.count == parts.count - 1, [1, 3].contains(endpoints.count) else { throw problem }
        let (host, ports) = (endpoints[0].host, endpoints.map(\.port))
        if ports.count == 1 {
            guard ports[0] <= 65535 - 40 else {
                throw InputError("--servers", "\"\(item)\": no room for the HTTP port 40 above \(ports[0])")
            }
            return ServerPlacement(name: halves[0], host: host, peerPort: ports[0])
        }
        return ServerPlacement(
            name: halves[0], host: host, peerPort: ports[0], clientPort: ports[1], httpPort: ports[2])
    }
}
