import ClientProtocol
import Raft
import Replica
import TupleSpace
import WebBasics
import ZeroMQ

/// A client that has said hello, as the listener knows it. The replica thread owns this.
final class ClientConnection {
    /// The id that a client has given to its request.
    struct RequestID: Hashable {
        let rawValue: UInt64

        init(_ rawValue: UInt64) { self.rawValue = rawValue }

        func _rawHashValue(seed: Int) -> Int { SaltedHash.of(rawValue, seed: seed) }
    }

    /// The id by which the ROUTER socket finds the client.
    let routingID: [UInt8]
    /// Identifies the frames of this connection.
    let mark: ConnectionMark
    /// The client's address. With IPv6, this is its /64 network.
    let network: String
    /// The client's TCP connection, if libzmq reports it.
    var socket: ClientSockets.Socket?
    /// The first frame, which has the key that the client connected with. While it is kept, no other connection gets the same mark.
    let hello: Frame
    /// Counts the bytes of replies that libzmq holds for the client.
    let budget = ByteBudget(limit: ClientReplies.queuedBytesPerConnection)
    /// The identity that the client has proved.
    var credential = Credential.anonymous
    /// Whether the client connected with the key of an operator.
    var isOperator = false
    var heardAt: MonotonicTime
    /// Requests in progress.
    var requests: [RequestID: RequestToken] = [:]
    /// The replies of this pass.
    var writer = ClientFrameWriter()
    var isDirty = false
    /// Whether nothing more is sent to this client, because a reply could not be delivered, or another connection has its routing id.
    var isLost = false

    /// Nil if the connection's frames have no mark.
    init?(routingID: [UInt8], hello: Frame, at now: MonotonicTime) {
        guard let mark = hello.connectionMark else { return nil }
        self.routingID = routingID
        self.mark = mark
        network = hello.property(.peerAddress).flatMap { IPAddress($0)?.network } ?? ""
        self.hello = hello.copy()
        heardAt = now
    }
}
