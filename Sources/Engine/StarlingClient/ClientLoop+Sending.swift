import ByteCoding
import ClientProtocol
import TupleSpace
import ZeroMQ

extension ClientLoop {
    /// Sends everything that is ready, in as few frames as their size allows.
    func flush() {
        guard let connection, connection.isReady else { return }
        if isBlocked {
            guard transmit(connection) else { return }
        }
        guard !sendQueue.isEmpty || !wireCancels.isEmpty else { return }
        frame.beginRequests()
        guard appendCancels(connection) else { return }
        var sent = 0
        for id in sendQueue {
            sent += 1
            guard let entry = pending[id], entry.sentOn == 0, entry.resendAt <= now else { continue }
            append(entry, id)
            pending[id]?.sentOn = connection.generation
            pending[id]?.sentAt = now
            guard frame.isFull else { continue }
            guard transmit(connection) else { break }
            frame.beginRequests()
        }
        if connection === self.connection {
            // If the connection was lost meanwhile, the whole queue stays: everything has to be sent again.
            sendQueue.removeFirst(sent)
            if !frame.isEmpty, !isBlocked { _ = transmit(connection) }
        }
    }

    /// - Returns: false if the socket takes nothing more now, or the connection is lost.
    private func appendCancels(_ connection: Connection) -> Bool {
        while let id = wireCancels.popLast() {
            frame.appendRequest(id: inbox.makeID(), kind: .cancel) { CancelRequest(id: id).encode(into: &$0) }
            guard frame.isFull else { continue }
            guard transmit(connection) else { return false }
            frame.beginRequests()
        }
        return true
    }

    /// - Returns: false if the socket takes nothing more now, or the connection is lost.
    private func transmit(_ connection: Connection) -> Bool {
        do throws(ZeroMQError) {
            isBlocked = try connection.socket.send(frame.bytes) != .sent
            return !isBlocked
        } catch {
            leave("\(error)")
            return false
        }
    }

    private func append(_ entry: PendingRequest, _ id: UInt64) {
        switch entry.request.body {
        case .command(_, let operation):
            // Every command got its header when it began.
            guard let header = entry.header else { return }
            operation.withUnsafeBytes {
                frame.appendCommand(
                    id: id, session: header.session, sequence: header.sequence,
                    acknowledgedBelow: header.acknowledgedBelow, acknowledged: header.acknowledged, operation: $0)
            }
        case .query(let consistency, let query):
            frame.appendRequest(id: id, kind: .query) { writer in
                query.withUnsafeBytes {
                    QueryRequest.encode(
                        consistency: consistency, timeout: entry.remainingWait(at: now), query: $0, into: &writer)
                }
            }
        case .keepAlive(let session):
            frame.appendRequest(id: id, kind: .keepAlive) { KeepAliveRequest(session: session).encode(into: &$0) }
        case .status:
            frame.appendRequest(id: id, kind: .status) { _ in }
        case .cluster(let bytes):
            bytes.withUnsafeBytes { frame.appendRequest(id: id, kind: .cluster, payload: $0) }
        case .join(let bytes):
            bytes.withUnsafeBytes { frame.appendRequest(id: id, kind: .join, payload: $0) }
        case .snapshotPiece(let piece):
            frame.appendRequest(id: id, kind: .snapshotPiece) { piece.encode(into: &$0) }
        case .blobPiece(let piece):
            frame.appendRequest(id: id, kind: .blobPiece) { piece.encode(into: &$0) }
        case .subscribe(let feed):
            let position = entry.position ?? feed.start
            frame.appendRequest(id: id, kind: .subscribe) {
                SubscribeRequest(space: feed.space, template: feed.template, position: position).encode(into: &$0)
            }
        }
    }

    /// Sends a request again to a server that is alive, but has dropped the request or its answer.
    func sendAgain(_ id: UInt64) {
        guard var entry = pending[id] else { return }
        let sentOn = entry.sentOn
        entry.sentOn = 0
        entry.mayBeDone = true
        entry.repetitions += 1
        var wireID = id
        if case .query = entry.request.body, entry.request.wait != .none {
            // The server may still have the first read, which waits for a match. End it, and send the new one under another id,
            // so that their answers cannot be confused.
            sendWireCancel(of: id, sentOn: sentOn)
            pending[id] = nil
            wireID = inbox.makeID()
            renamed[entry.request.id] = wireID
        }
        pending[wireID] = entry
        sendQueue.append(wireID)
    }

    /// Ends a query or subscription at the server, if it is there. This request has no answer, so nothing waits for one.
    func sendWireCancel(of id: UInt64, sentOn: UInt64) {
        guard let connection, connection.isReady, sentOn == connection.generation else { return }
        wireCancels.append(id)
    }
}
