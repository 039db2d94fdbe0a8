import Raft

/// Something that has arrived from a peer. Its pointers are valid only while it is handed over.
package enum PeerEvent {
    case message(from: NodeID, UnsafeRawBufferPointer)
    /// A message about a blob.
    case blob(from: NodeID, UnsafeRawBufferPointer)
    /// An introduction by a server of the plan. The name is proved by its key, and is nil without encryption.
    case introduction(from: String?, UnsafeRawBufferPointer)
    /// The connection by which this server sends to a member was broken by the other side or the network. The member's process is probably gone. This
    /// is not reported if this server gave up the connection. Messages on their way may have arrived or not.
    case connectionLost(NodeID)
}

/// The two connections to each peer, so that urgent messages never wait for long ones. While the bulk lane is not connected, the main lane replaces
/// it.
package enum PeerLane: Sendable {
    /// For short messages.
    case main
    /// For messages that may be long, and for those that must not overtake them.
    case bulk
}

package enum SendOutcome: Equatable, Sendable {
    /// The message is on its way, as far as this server can tell. It may still be lost.
    case sent
    /// The message was certainly not sent.
    case refused(SendRefusal)
}

/// The reason why a message was not sent. The transport does not keep it, so the sender may try again when it makes sense.
package enum SendRefusal: Error, Equatable, Sendable {
    /// The peer is not a member, is this server itself, or has a name that is not in the plan.
    case unknownPeer
    /// There is no connection now. The transport keeps trying.
    case notConnected
    /// `TransportLimits` allows no more messages or bytes to wait for this peer.
    case queueFull
    /// The message is larger than `TransportLimits.maximumMessageBytes`.
    case tooLarge
    /// The transport is closed.
    case closed
}

/// The transport no longer works. Its thread should end the server, or is ending it.
package struct TransportFailed: Error, Equatable, Sendable, CustomStringConvertible {
    package let description: String
    package init(_ description: String) { self.description = description }
}

/// The importance of a line in a server's log.
package enum LogLevel: Sendable {
    case info
    /// Somebody should look at this.
    case warning
}
