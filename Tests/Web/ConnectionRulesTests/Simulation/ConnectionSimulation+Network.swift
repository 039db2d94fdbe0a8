@testable import HTTPServer

/// The client, and the way between it and the server.
extension ConnectionSimulation {
    /// Gives a time to each party that has become able to act.
    func scheduleNetwork() {
        if self[.sender] == nil, let pause = senderPause { self[.sender] = now + pause }
        if self[.receiver] == nil, unacknowledged > 0 { self[.receiver] = now + random.number(plan.reading.pause) }
        if self[.input] == nil, hasInput { self[.input] = now + random.number(0...1) }
    }

    private func hasArrived(_ offset: Int?) -> Bool { offset ?? .max <= socket.acknowledged }

    // MARK: - The client sends

    /// Nil if the client waits for the server, or has nothing more to do.
    private var senderPause: Int? {
        guard !socket.isReset, !hasEnded else { return nil }
        guard nextPiece < plan.pieces.count else { return random.number(0...random.pick([0, 50, 5_000])) }
        let piece = plan.pieces[nextPiece]
        return maySend(piece) ? piece.pause : nil
    }

    private func maySend(_ piece: RunPlan.Piece) -> Bool {
        // A client sends no further request once it knows that the connection ends.
        if records[..<piece.request].contains(where: { $0.announcesClose && hasArrived($0.headEnd) }) { return false }
        return switch piece.gate {
        case .none: true
        case .previousResponse: hasArrived(records[piece.request - 1].responseEnd)
        case .permission: hasArrived(records[piece.request].permissionEnd)
        case .responseHead: hasArrived(records[piece.request].headEnd)
        }
    }

    func send() {
        guard !socket.isReset else { return }
        guard nextPiece < plan.pieces.count else { return end() }
        guard maySend(plan.pieces[nextPiece]) else { return }
        socket.sent = plan.pieces[nextPiece].end
        nextPiece += 1
        // The kernel answers data for a closed socket with a reset.
        if socket.isClosed { socket.isReset = true }
    }

    private func end() {
        hasEnded = true
        switch plan.ending {
        case .silence: break
        case .halfClose:
            note("the client closes its half")
            socket.hasClientEnded = true
        case .reset: reset()
        }
    }

    func reset() {
        note("the client resets the connection")
        socket.isReset = true
    }

    // MARK: - The client receives

    private var unacknowledged: Int { socket.isReset ? 0 : min(socket.taken, plan.reading.total) - socket.acknowledged }

    func acknowledge() throws(Violation) {
        // The pace no longer matters to a server that has closed its socket.
        let (count, wasBehind) = (min(unacknowledged, socket.isClosed ? .max : plan.reading.step), socket.unsent > 0)
        guard count > 0 else { return }
        socket.acknowledge(count)
        note("the client has \(socket.acknowledged) bytes")
        observed.outputWait.note(moved: count)
        // A stream reports only writes that the kernel has taken completely.
        guard wasBehind, !socket.isClosed, socket.unsent == 0 || random.chance(oneIn: 4) else { return }
        if socket.unsent == 0 { observed.outputWait = ClientWait() }
        try feed(.sent(unsent: socket.unsent))
    }

    // MARK: - The server receives

    private var deliverable: Int {
        min(socket.sent - socket.delivered, ModelSocket.largestRead, socket.isReading ? .max : socket.lateAllowance)
    }

    private var hasInput: Bool {
        guard !socket.isClosed, !socket.isFailureDelivered else { return false }
        guard !socket.isReset else { return socket.noticesReset }
        return deliverable > 0 || socket.isReading && socket.hasClientEnded && !socket.isEndDelivered
    }

    func deliverInput() throws(Violation) {
        guard hasInput else { return }
        if socket.isReset {
            socket.isFailureDelivered = true
            try feed(.failed)
        } else if deliverable == 0 {
            socket.isEndDelivered = true
            try feed(.inputEnded)
        } else if !handshake.isEmpty {
            try feed(handshake.removeFirst())
        } else {
            let range = socket.delivered..<socket.delivered + deliverable
            socket.delivered = range.upperBound
            if !socket.isReading { socket.lateAllowance -= range.count }
            observed.inputWait.note(moved: range.count)
            observed.silentPings = 0
            try feed(.received(Array(plan.bytes[range])))
        }
    }
}
