import ByteCoding
import ClientProtocol
import TupleSpace
import ZeroMQ

/// Sends replies to native clients. Those of one pass go in one frame for each client. The replica thread owns this.
final class ClientReplies {
    /// Bytes of replies that may wait until one client reads them. A client that leaves more unread is forgotten.
    static let queuedBytesPerConnection = 32 << 20
    /// The same for all clients of one address.
    static let queuedBytesPerAddress = 128 << 20
    /// Bytes of memory that a connection keeps for its next replies.
    static let retainedBytesPerConnection = 64 << 10

    private let socket: Socket
    private var dirty: [ClientConnection] = []
    /// Clients that do not read, and are about to be forgotten.
    private var lost: [ClientConnection] = []
    /// The connections with many unread bytes. libzmq holds these bytes even after a client is forgotten.
    private var backlogs: [(network: String, budget: ByteBudget)] = []
    private(set) var dropped: UInt64 = 0

    init(_ socket: Socket) { self.socket = socket }

    func answer(_ connection: ClientConnection, _ id: UInt64, _ reply: Reply, at position: Position) {
        respond(connection, id, .reply, position) { reply.encode(into: &$0) }
    }

    func respond(
        _ connection: ClientConnection, _ id: UInt64, _ kind: ClientResponseKind, _ position: Position,
        _ payload: (inout ByteWriter) -> Void
    ) {
        guard !connection.isLost else { return }
        if !connection.isDirty {
            connection.isDirty = true
            connection.writer.beginResponses()
            dirty.append(connection)
        } else if connection.writer.isFull {
            send(connection)
            connection.writer.beginResponses()
        }
        connection.writer.appendResponse(id: id, kind: kind, position: position, payload)
    }

    /// Sends the collected replies.
    /// - Returns: the clients that could not be reached.
    func flush() -> [ClientConnection] {
        guard !dirty.isEmpty else { return [] }
        for connection in dirty {
            send(connection)
            connection.isDirty = false
        }
        dirty.removeAll(keepingCapacity: true)
        defer { lost = [] }
        return lost
    }

    private func send(_ connection: ClientConnection) {
        guard !connection.isLost else { return }
        if (try? send(connection.writer.bytes, to: connection)) != .sent {
            // The replies to commands stay in the client's session. A stream of events must not have gaps, so give up the connection.
            dropped += UInt64(connection.writer.itemCount)
            connection.isLost = true
            lost.append(connection)
        }
        if connection.writer.byteCount > Self.retainedBytesPerConnection {
            connection.writer = ClientFrameWriter()
        }
    }

    private func addressHasRoom(for bytes: Int, to target: ClientConnection) -> Bool {
        guard target.budget.used + bytes > Self.retainedBytesPerConnection, !target.isOperator else { return true }
        backlogs.removeAll { $0.budget.used == 0 || $0.budget === target.budget }
        backlogs.append((target.network, target.budget))
        return backlogs.reduce(bytes) { $1.network == target.network ? $0 + $1.budget.used : $0 }
            <= Self.queuedBytesPerAddress
    }

    private func send(_ bytes: [UInt8], to target: ClientConnection) throws(ZeroMQError)
        -> Socket.SendResult
    {
        // Check this before the first frame is sent, because the second one must then follow.
        let budget = target.budget
        guard budget.used == 0 || budget.used + bytes.count <= budget.limit else { return .overBudget }
        guard addressHasRoom(for: bytes.count, to: target) else { return .overBudget }
        let result = try socket.send(target.routingID, more: true)
        guard result == .sent else { return result }
        return try socket.send(count: bytes.count, within: budget) { memory in
            bytes.withUnsafeBytes { memory.copyMemory(from: $0) }
        }
    }
}
