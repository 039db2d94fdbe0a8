import Blobs
import Certificates
import Raft
import Replica
import WriteAheadLog

/// The settings with which a server is started.
public struct ServerConfiguration: Sendable {
    public var dataDirectory: String
    public var plan: ServerPlan
    /// The addresses to listen at. By default, they are those in the plan.
    public var peerAddress: String
    public var clientAddress: String
    /// The maximum number of native clients at the same time.
    public var clientConnections = 10_000
    /// Whether the ports for peers and for clients are encrypted. Off only for tests, and to measure what encryption costs.
    public var isEncrypted = true
    /// The transport for messages between servers. It must be the same at all of them.
    public var transport = PeerTransportKind.zeroMQ
    /// Whether this is a new server of a running cluster. It begins without a configuration, and waits until the cluster sends one. For that, it has
    /// to be added by the id of its data directory. This matters only at the first start.
    public var joins = false
    /// Whether to refuse native clients from the start: see `Server.setAwaitsRestore`.
    package var awaitsRestore = false
    /// The same for clients with a token, if the data came from another cluster. The microblog then decides when its restore is finished.
    package var awaitsRestoreIfRestored = false
    /// Sees the commands of native clients and of this server's gateways.
    package var screen: CommandScreen?
    package var inspector: CommandInspector?
    package var derivedFile: DerivedFile?
    /// Members to listen and talk to until this server is a member and has entries of a leader. A server needs them if it joins, or if keys or addresses
    /// changed while it was away. Until then they have precedence over the configuration.
    public var memberFile: [Member] = []
    /// How people reach the pages of this server, and of all servers. Both are parts of the cluster's status.
    public var hasSecurePages = false
    public var publicAddress: String?
    public var settings = ReplicaSettings()
    public var log = LogOptions()
    /// Makes a store of blobs from the one beside the log and this server's tuplespace, to be used instead. If nil, the store beside the log is used.
    public var blobs: (@Sendable (_ own: any BlobStore, LocalTupleStore) -> any BlobStore)?
    public var blobSettings = BlobSettings()

    public init(dataDirectory: String, plan: ServerPlan) {
        self.dataDirectory = dataDirectory
        self.plan = plan
        peerAddress = plan.own.peerAddress
        clientAddress = plan.own.clientAddress
    }
}

/// The transport for messages between servers.
public enum PeerTransportKind: Sendable {
    case zeroMQ
    /// HTTP with these certificates. They are not used if encryption is off.
    case http(CertificateFiles)
}
