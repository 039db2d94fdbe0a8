import CZeroMQ

/// Identifies the connection that a frame came over. The routing id that a ROUTER puts before a message does not: without encryption, a client may
/// choose it, and can use the id of another client.
///
/// libzmq stores the result of a connection's handshake once, and every frame of the connection refers to it. The mark is the address of that memory.
/// When the connection has ended and its last frame is gone, another connection may get the same memory. So keep a copy of a frame together with a
/// mark: then no two connections have the same one.
public struct ConnectionMark: Hashable, Sendable {
    fileprivate let place: UInt
}

extension Frame {
    /// The mark of the frame's connection. This costs no system call and no memory, so it can be used for every frame. Nil unless the frame came over
    /// TCP, from libzmq 4 or a compatible program.
    public var connectionMark: ConnectionMark? {
        withProperty(.peerAddress) { $0.map { ConnectionMark(place: UInt(bitPattern: $0)) } }
    }

    /// The same frame in a new object.
    public func copy() -> Frame {
        let copy = Frame()
        zmq_msg_copy(copy.pointer, pointer)
        return copy
    }
}
