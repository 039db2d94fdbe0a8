import ByteCoding
import TupleSpace

/// The frames of the native protocol between a client's DEALER and a server's ROUTER. A ZeroMQ message contains one frame.
/// docs/formats/client-protocol.md describes the bytes. All numbers are little-endian.
public enum ClientFrameKind: UInt8, Sendable {
    // Client to server.
    case hello = 1
    /// Any number of requests, one after another.
    case requests = 2
    case ping = 3
    // Server to client.
    case welcome = 129
    /// Any number of responses, one after another.
    case responses = 130
    case pong = 131
    /// The server cannot accept the hello, or another frame. The payload is an encoded `Failure`. After a refused hello, the
    /// server stores nothing about the connection.
    case refused = 255
}

/// The first frame of every connection, and of every new one after a loss.
public struct Hello: Equatable, Sendable {
    public static let version: UInt8 = 1

    /// The id of the cluster, or 0 for any.
    public var cluster: UInt64
    /// The access token. An empty token means an anonymous client.
    public var token: String

    public init(cluster: UInt64 = 0, token: String = "") {
        self.cluster = cluster
        self.token = token
    }

    private static let speaking = "@"

    /// The text that an operator, who is known by their key, sends instead of a token to act for a user.
    public static func token(speakingFor user: String) -> String { speaking + user }

    /// The user for whom the sender of this text wants to act, or nil if the text is a token.
    public static func user(spokenForBy token: String) -> String? {
        guard token.hasPrefix(speaking) else { return nil }
        let user = String(token.dropFirst())
        return TokenRecord.problem(inName: user) == nil ? user : nil
    }
}

/// A server's description of itself and the other servers, by which the client finds the rest of the cluster.
public struct Welcome: Equatable, Sendable {
    public struct Server: Equatable, Sendable {
        public var id: UInt64
        public var name: String
        public var clientAddress: String
        public var httpAddress: String
        /// The CURVE public key: 32 bytes.
        public var publicKey: [UInt8]

        public init(id: UInt64, name: String, clientAddress: String, httpAddress: String, publicKey: [UInt8]) {
            self.id = id
            self.name = name
            self.clientAddress = clientAddress
            self.httpAddress = httpAddress
            self.publicKey = publicKey
        }
    }

    public var cluster: UInt64
    public var server: UInt64
    /// The id of the leader, or 0 if none is known.
    public var leader: UInt64
    /// A random number for each start of the server's process. If it has changed, the server has forgotten its connections.
    public var incarnation: UInt64
    public var servers: [Server]

    public init(cluster: UInt64, server: UInt64, leader: UInt64, incarnation: UInt64, servers: [Server]) {
        self.cluster = cluster
        self.server = server
        self.leader = leader
        self.incarnation = incarnation
        self.servers = servers
    }
}

/// A request in a `requests` frame: `id varint · kind u8 · length varint · payload`. The client chooses the ids. They must be unique among the
/// unanswered requests of the connection. A request may be sent again with the same id, and may then get two answers.
public enum ClientRequestKind: UInt8, Sendable {
    /// session u64 · sequence u64 · acknowledged below varint · count varint, single ones varint* · operation
    case command = 1
    /// consistency u8 (0 linearizable, 1 sequential, 2 local) [· index varint · ordinal varint if 1] · time-out · query
    case query = 2
    /// The id (varint) of an earlier query or subscription, which then ends with `noMatch` or `end`. This request has no answer of its own.
    case cancel = 3
    /// The id (u64) of a session whose client is alive. The answer is `done` or `session-expired`.
    case keepAlive = 4
    /// space string · has template bool · template · has position bool · index varint · ordinal varint
    case subscribe = 5
    /// Empty. The answer is a `status` response.
    case status = 6
    /// An encoded `ClusterRequest` of an operator. The server knows operators by the key of their connection.
    /// The answer is an `outcome`, or a failure.
    case cluster = 7
    /// An encoded `MemberChange.add` that describes a server which waits to be added. The server repeats it every few seconds. The answer is `done`,
    /// or the reason why the server cannot be added.
    case join = 8
    /// A `SnapshotPieceRequest` of an operator. The answer is a `snapshotPiece`, or a failure.
    case snapshotPiece = 9
    /// A `BlobPieceRequest` of an operator. The answer is a `blobPiece`, or a failure.
    case blobPiece = 10
}

/// A response in a `responses` frame: `id varint · kind u8 · index varint · ordinal varint · length varint · payload`. The index and the ordinal are
/// the position that the server had applied when it answered. A read of another server at this position sees at least as much.
public enum ClientResponseKind: UInt8, Sendable {
    /// An encoded `Reply`; the request is over.
    case reply = 1
    /// Encoded events until the end of the payload. Without events, this is a heartbeat that only advances the position. More responses follow.
    case events = 2
    /// UTF-8 JSON of the server's view of the cluster, the same as `GET /v1/cluster`; the request is over.
    case status = 3
    /// The end of a subscription, because of a `cancel`, or because the subscription is too far behind. In the second
    /// case, the payload is an encoded `Failure`.
    case end = 4
    /// An encoded `ClusterOutcome`; the request is over.
    case outcome = 5
    /// A `SnapshotPiece`; the request is over.
    case snapshotPiece = 6
    /// A `BlobPiece`; the request is over.
    case blobPiece = 7
}
