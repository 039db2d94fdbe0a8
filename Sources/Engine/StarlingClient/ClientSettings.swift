import ClientProtocol
import TupleSpace
import ZeroMQ

/// The settings of a client. All times are in milliseconds.
public struct ClientSettings: Sendable {
    /// The id of the cluster that the servers must belong to, or 0 for any cluster.
    public var cluster: UInt64 = 0
    /// The access token. Without one, the client is anonymous.
    public var token = ""
    /// The name of the user for whom an operator acts. This needs an operator's `keys`, unless the servers run
    /// without encryption, and an empty `token`.
    public var user = ""
    /// The key pair of an operator, or of a server that wants to join. Nil makes a new key pair for each connection.
    public var keys: CurveKeyPair?
    /// How long the client tries an operation at all servers. If the operation waits for a match, that time is added.
    public var operationTimeout: UInt64 = 10_000
    /// The timeout of the client's own session. If the cluster does not hear from the client for so long, held tuples return to their places.
    public var sessionTimeout: UInt64 = 30_000
    /// The client changes to another server if this one is silent for so long while requests wait, unless a long frame is on its way.
    public var silence: UInt64 = 2_000
    /// The client changes to another server if this one does not answer the first message within this time.
    public var connectTimeout: UInt64 = 1_000
    /// The longest delay of an acknowledgement. Acknowledgements of held takes travel with the next command, or alone after this time.
    public var acknowledgeWithin: UInt64 = 100
    /// The maximum number of requests that wait for an answer. Further requests fail with `busy`.
    public var maximumOutstanding = 65_536
    /// The maximum size of these requests in bytes. Further requests fail with `busy`.
    public var maximumOutstandingBytes = 64 << 20
    /// How many events a stream buffers for a slow reader. If the buffer is full, the subscription pauses,
    /// and continues later from the same position.
    public var bufferedEvents = 4_096
    /// Whether the client connects to a random server first, so that clients spread over all servers. Otherwise, it begins with the first one.
    public var startsAnywhere = true
    /// Whether the client connects to the leader. Other servers forward changes to the leader, so this saves a hop, but gives the leader more work.
    public var prefersLeader = false

    public init() {}

    /// The token for the hello, which may name the user for whom an operator acts.
    var shownToken: String { token.isEmpty && !user.isEmpty ? Hello.token(speakingFor: user) : token }

    /// The settings with limited times, which can be added to the time of any clock without an overflow.
    var bounded: ClientSettings {
        var settings = self
        settings.operationTimeout = min(operationTimeout, Limits.timeoutMilliseconds)
        settings.silence = min(max(silence, 10), Limits.timeoutMilliseconds)
        settings.connectTimeout = min(connectTimeout, Limits.timeoutMilliseconds)
        settings.acknowledgeWithin = min(acknowledgeWithin, Limits.timeoutMilliseconds)
        settings.bufferedEvents = max(bufferedEvents, 1)
        return settings
    }
}
