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
    }

    /// Ends the connection without regard for its request.
    /// - Parameter time: how long earlier responses may take to arrive. A closed socket cannot be asked about them.
    mutating func abort(waiting time: Duration = Deadlines.lastReplies) {
        guard stage != .closed else { return }
        if case .aborting(let until) = stage, until <= now + time { return }
        if exchange?.answer == .begun(.endOfConnection) { isResponseCut = true }
        // The client cannot tell that a handler failed after the last byte of its response, so that reply is not lost.
        if exchange?.isWhollyWritten == true, let reply = exchange?.expectedReply.take() {
            replies.add(reply, upTo: written, at: now)
        }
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
        // The output ends only after the replies have arrived. A client that has its response may close at once. With an unread `close_notify`, its
        // machine would then reset the connection instead of acknowledging the response.
        case .ending where !replies.isEmpty: break
        case .ending where !isOutputFinished:
            isOutputFinished = true
            emit(.finishOutput)
        case .ending(let until) where unsent == 0 && (isInputEnded || now >= until): close()
        case .aborting where replies.isEmpty: close()
        // Only the latest counts may declare a reply lost.
        case .aborting(let until) where now >= until: if countedAt == now { close() } else { emit(.askKernel) }
        default: break
        }
    }

    /// Resets the connection if something has not arrived. Otherwise a response could arrive after we said that it was lost, and the kernel would
    /// keep its data for a client that does not read.
    private mutating func close() {
        stage = .closed
        emit(.close(reset: unsent > 0 || !replies.isEmpty || isResponseCut))
        for reply in replies.removeAll() { emit(.settle(reply, isDelivered: false)) }
    }
}
