import StarlingSockets

extension HTTPConnectionState {
    mutating func stop() {
        isStopping = true
        if exchange == nil || exchange?.answer == .complete { end() }
    }

    mutating func hangUp() {
        guard !isHungUp else { return }
        isHungUp = true
        emit(.hungUp)
    }

    /// Ends the connection in order: the client gets all queued bytes, and then the end of the stream.
    /// - Parameter time: how long the client may go on sending.
    mutating func end(droppingInputFor time: Duration = .zero) {
        guard stage == .opening || stage == .open else { return }
        leave(for: .ending(dropsInputUntil: now + time))
        emit(.finishOutput)
    }

    /// Ends the connection without regard for its request.
    /// - Parameter time: how long earlier responses may take to arrive. A closed socket cannot be asked about them.
    mutating func abort(waiting time: Duration = Deadlines.lastReplies) {
        guard stage != .closed else { return }
        if case .aborting(let until) = stage, until <= now + time { return }
        leave(for: .aborting(until: now + time))
        if !replies.isEmpty { emit(.askKernel) }
    }

    private mutating func leave(for next: Stage) {
        stage = next
        deadlines.abort = nil
        _ = parser.takeUnused()
        hangUp()
        if webSocket.take() != nil { emit(.endMessages) }
        if let reply = exchange.take()?.expectedReply { emit(.settle(reply, isDelivered: false)) }
    }

    mutating func closeIfDone() {
        switch stage {
        case .ending(let until) where unsent == 0 && replies.isEmpty && (isInputEnded || now >= until): close()
        case .aborting(let until) where replies.isEmpty || now >= until: close()
        default: break
        }
    }

    /// Resets the connection if something has not arrived. Otherwise a response could arrive after we said that it was lost, and the kernel would
    /// keep its data for a client that does not read.
    private mutating func close() {
        stage = .closed
        emit(.close(reset: unsent > 0 || !replies.isEmpty))
        for reply in replies.removeAll() { emit(.settle(reply, isDelivered: false)) }
    }
}
