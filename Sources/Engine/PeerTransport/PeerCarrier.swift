import ZeroMQ

/// Carries frames between servers, by ZeroMQ or HTTP.
protocol PeerCarrier: AnyObject {
    /// The address at which this server listens, as `host:port`. It has the actual port, even if port 0 was asked for.
    var boundAddress: String { get }

    /// The sockets for which the thread waits. They never change.
    var pollItems: [TransportPollItem] { get }

    /// Has the poller also wake its thread when the connection of a link breaks. This holds for links that are made later.
    /// - Returns: false if the carrier cannot do this. Then the links must be asked again and again.
    func reportLosses(to poller: Poller) -> Bool

    /// When the certificate for other servers expires, in seconds since 1970; nil if there is none.
    var certificateExpires: UInt64? { get }

    /// Sets the keys of the servers that are let in from now on. At first, there are none. Existing connections stay.
    func admit(_ keys: Set<CurvePublicKey>)

    /// Begins to connect, and keeps trying until the link is closed.
    func link(to target: PeerTarget) throws(TransportFailed) -> any PeerLink

    /// Hands arrived frames to the sink. The pointers are valid only within the call.
    /// - Parameter limit: the maximum number of frames.
    /// - Returns: the number of frames.
    func receive(limit: Int, into sink: (ArrivedFrame) -> Void) throws(TransportFailed) -> Int

    /// Breaks all connections, and frees the address.
    func close()
}

extension PeerCarrier {
    func reportLosses(to poller: Poller) -> Bool { false }
}

/// The link to one peer, with a connection for each lane. Messages only go out here. The peer's messages come over connections that it made itself,
/// and on which it proved its key.
protocol PeerLink: AnyObject {
    var target: PeerTarget { get }

    /// Whether the main lane is connected, as far as `takeLoss` has heard.
    var isConnected: Bool { get }

    func send(_ envelope: PeerEnvelope, _ payload: UnsafeRawBufferPointer, over lane: PeerLane) -> SendOutcome

    /// Processes the news of all connections, even if nothing is sent over them.
    /// - Returns: whether there is a connection.
    func refresh() throws(TransportFailed) -> Bool

    /// - Returns: whether the main lane's connection broke since the last call, and no other has replaced it.
    func takeLoss() throws(TransportFailed) -> Bool

    /// Drops the messages that wait, and breaks the connections.
    func close()
}

/// The properties of a peer that require new connections when they change.
struct PeerTarget: Equatable, Sendable {
    /// The address as `host:port`.
    var address: String
    /// The keys of the server that must be there: the one in force, and perhaps the next one. Empty without encryption.
    var keys: [CurvePublicKey]
}

enum ArrivedFrame {
    case frame(UnsafeRawBufferPointer, PeerProof)
    /// The data was not one whole frame.
    case malformed
}

package enum TransportPollItem {
    case socket(Socket)
    case fileDescriptor(Int32)
}

extension Poller {
    package func add(_ items: [TransportPollItem]) -> [Item] {
        items.map { item in
            switch item {
            case .socket(let socket): add(socket)
            case .fileDescriptor(let descriptor): add(fileDescriptor: descriptor)
            }
        }
    }
}
