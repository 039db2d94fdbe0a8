/// The limits of a server's transport. One peer, dead or alive, can use at most this much memory here: `queuedBytesPerPeer + bulkQueuedBytesPerPeer`
/// for outgoing messages (or one larger message), and for each incoming connection `receivedMessagesPerConnection` messages of at most
/// `maximumMessageBytes`.
struct TransportLimits: Sendable, Equatable {
    /// The maximum payload of one message. A peer that sends more is disconnected.
    var maximumMessageBytes = 64 << 20
    var queuedMessagesPerPeer: Int32 = 1024
    var queuedBytesPerPeer = 16 << 20
    var bulkQueuedMessagesPerPeer: Int32 = 1024
    var bulkQueuedBytesPerPeer = 64 << 20
    var receivedMessagesPerConnection: Int32 = 256
    /// The maximum number of incoming connections by HTTP, including those that have not proved their identity yet.
    var incomingConnections = 256
    /// The maximum for one machine. Seven servers on one machine have 14.
    var incomingConnectionsPerMachine = 64
    /// The maximum number of connections by HTTP that wait to be accepted.
    var waitingConnections: Int32 = 128

    /// How often a silent connection is asked for a sign of life, and when it is broken if none comes.
    var heartbeatMilliseconds: Int32 = 1000
    var heartbeatTimeoutMilliseconds: Int32 = 3000
    /// The pause before connecting again. It doubles up to the maximum, which is how long a server may be missed after a restart.
    var reconnectMilliseconds: Int32 = 20
    var maximumReconnectMilliseconds: Int32 = 100
    var connectTimeoutMilliseconds: Int32 = 3000
    /// How long a handshake may take. A server that came a moment before its key was known also waits this long.
    var handshakeTimeoutMilliseconds: Int32 = 2000

    init() {}
}
