import InputFiles
import ByteCoding
import Raft
import ZeroMQ

/// The plan file of one server, for `starling serve --plan`. It contains the server's secret key.
public struct ServerPlan: Equatable, Sendable, CustomStringConvertible {
    public var cluster: ClusterID
    /// This server's name.
    public var name: String
    public var keys: CurveKeyPair
    /// All servers in order of name, including this one.
    public var servers: [PlannedServer]
    /// The keys of operators from whom this server takes changes of the cluster. Each server decides that for itself.
    public var operators: [CurvePublicKey]

    /// - Precondition: one of the servers has this name.
    public init(
        cluster: ClusterID, name: String, keys: CurveKeyPair, servers: [PlannedServer],
        operators: [CurvePublicKey] = []
    ) {
        precondition(servers.contains { $0.name == name }, "a server's plan lists the server")
        self.cluster = cluster
        self.name = name
        self.keys = keys
        self.servers = servers.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
        self.operators = operators
    }

    public var own: PlannedServer {
        // The initialisers make sure that there is one.
        servers.first { $0.name == name }!
    }

    /// A digest of everything that all servers of a plan must agree on. It detects honest mistakes. Forgeries are stopped by the keys.
    public var digest: UInt64 {
        var writer = ByteWriter()
        writer.write(cluster.rawValue)
        for server in servers {
            for text in [server.name, server.peerAddress, server.clientAddress, server.httpAddress] {
                writer.write(text)
            }
            writer.writePrefixed(server.publicKey.bytes)
        }
        var hash = StableHash()
        writer.bytes.withUnsafeBytes { hash.mix($0) }
        return hash.value
    }

    /// A description without the secret.
    public var description: String { "plan of server \(name) in cluster \(cluster) of \(servers.count)" }
}

/// The plan file of clients: the servers' addresses and public keys. It contains no secrets.
public struct ClientPlan: Equatable, Sendable {
    public var cluster: ClusterID
    /// The servers without their addresses for peers, which clients do not need.
    public var servers: [PlannedServer]
    /// The name in the certificates at the HTTP addresses. Empty if each has its own host's name; nil without TLS.
    public var tlsName: String?

    public init(cluster: ClusterID, servers: [PlannedServer], tlsName: String? = nil) {
        self.tlsName = tlsName
        self.cluster = cluster
        self.servers = servers
        for i in servers.indices { self.servers[i].peerAddress = "" }
    }
}

/// The key of an operator, who may change the cluster. It contains a secret.
public struct OperatorKey: Equatable, Sendable, CustomStringConvertible {
    public var cluster: ClusterID
    public var keys: CurveKeyPair

    public init(cluster: ClusterID, keys: CurveKeyPair) {
        self.cluster = cluster
        self.keys = keys
    }

    /// A description without the secret.
    public var description: String { "operator's key \(keys.publicKey) of cluster \(cluster)" }
}

/// The plan of a new cluster, as made by `starling cluster plan`.
public struct ClusterPlan: Sendable {
    public let servers: [ServerPlan]
    public let client: ClientPlan
    public let operatorKey: OperatorKey

    /// Makes a cluster id, a key pair for each server, and one for the operator.
    /// - Throws: if there is no server, or if two have the same name or address.
    public init(_ placements: [ServerPlacement]) throws(InputError) {
        guard !placements.isEmpty else { throw InputError("--servers", "a cluster needs a server") }
        let cluster = ClusterID(UInt64.random(in: 1 ... .max))
        var planned: [PlannedServer] = []
        var keys: [CurveKeyPair] = []
        for placement in placements {
            let pair: CurveKeyPair
            do { pair = try CurveKeyPair.generate() } catch { throw InputError("keys", error.description) }
            keys.append(pair)
            planned.append(
                PlannedServer(
                    name: placement.name, peerAddress: placement.peerAddress, clientAddress: placement.clientAddress,
                    httpAddress: placement.httpAddress, publicKey: pair.publicKey))
        }
        // Compare the addresses in their normal form. Existing plans are checked less strictly, and stay valid.
        if let problem = Self.problem(in: planned, comparing: { Endpoint($0)?.normal.description ?? $0 }) {
            throw InputError("--servers", problem)
        }
        let own: CurveKeyPair
        do { own = try CurveKeyPair.generate() } catch { throw InputError("keys", error.description) }
        operatorKey = OperatorKey(cluster: cluster, keys: own)
        servers = zip(planned, keys).map {
            ServerPlan(
                cluster: cluster, name: $0.name, keys: $1, servers: planned, operators: [own.publicKey])
        }
        client = ClientPlan(cluster: cluster, servers: planned)
    }

    /// The reason why a list of servers is not possible; nil if it is.
    static func problem(in servers: [PlannedServer], comparing form: (String) -> String = { $0 }) -> String? {
        var names: [String] = []
        var addresses: [String] = []
        for server in servers {
            if names.contains(server.name) { return "name \(server.name) appears twice" }
            names.append(server.name)
            for address in [server.peerAddress, server.clientAddress, server.httpAddress] {
                if addresses.contains(form(address)) { return "address \(address) appears twice" }
                addresses.append(form(address))
            }
        }
        return nil
    }
}
