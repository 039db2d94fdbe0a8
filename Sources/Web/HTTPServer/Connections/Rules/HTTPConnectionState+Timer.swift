import StarlingSockets

extension HTTPConnectionState {
    private var isIdle: Bool { (stage == .opening || stage == .open) && exchange == nil && unsent == 0 }

    /// When the connection has waited too long for its client.
    private var clientDeadline: Instant? {
        switch stage {
        case .opening, .open:
            guard !isIdle else { return deadlines.idleEnd }
            return earlier(deadlines.abort, exchange.flatMap { one in one.waitsSince.map { $0 + one.speed.timeLeft } })
        // After this time, the connection only waits for its output.
        case .ending(let until): return until > now ? until : nil
        case .aborting(let until): return until
        case .closed: return nil
        }
    }

    /// When the connection must ask the kernel next.
    private var kernelDeadline: Instant? {
        earlier(
            earlier(deadlines.replyCheck, deadlines.readCheck?.time),
            earlier(deadlines.hangUpCheck, isIdle ? deadlines.browserIdleEnd : nil))
    }

    private func earlier(_ one: Instant?, _ other: Instant?) -> Instant? {
        guard let one, let other else { return one ?? other }
        return min(one, other)
    }

    private func isDue(_ deadline: Instant?) -> Bool { deadline.map { $0 <= now } ?? false }

    /// A timer that is set too early stays, because most deadlines move on before they are due.
    mutating func updateTimer() {
        // A socket that does not read reports no hang-up.
        deadlines.hangUpCheck = isReading || isHungUp ? nil : deadlines.hangUpCheck ?? now + Deadlines.hangUpPause
        guard let next = earlier(clientDeadline, kernelDeadline), deadlines.timer.map({ next < $0 }) ?? true else {
            return
        }
        deadlines.timer = next
        emit(.setTimer(next))
    }

    /// The step after each input checks the speed of a body, and closes a connection that is ending.
    mutating func timerFired() {
        deadlines.timer = nil
        guard stage != .closed else { return }
        if isDue(kernelDeadline) { emit(.askKernel) }
        if isDue(deadlines.abort) { abort() }
        if isIdle, isDue(deadlines.idleEnd) { end() }
    }

    /// - Parameter counts: nil if the socket is gone.
    mutating func consider(_ counts: TCPCounts?) {
        let counts = counts ?? TCPCounts(acknowledged: 0, isEverything: false, isEstablished: false, isClosed: true)
        countedAt = now
        for reply in replies.arrived(by: counts, at: now) { emit(.settle(reply, isDelivered: true)) }
        if replies.isEmpty { deadlines.restartReplyChecks() } else { deadlines.planReplyCheck(at: now) }
        // A socket that neither reads nor writes reports no reset.
        if replies.areLost(at: now) || counts.isClosed && !replies.isEmpty { abort(waiting: .zero) }
        if isDue(deadlines.hangUpCheck) {
            deadlines.hangUpCheck = nil
            if !counts.isEstablished { hangUp() }
        }
        if let check = deadlines.readCheck, isDue(check.time) {
            deadlines.readCheck = (now + MinimumSpeed.period, counts.acknowledged)
            if let before = check.acknowledged, counts.acknowledged < before + UInt64(MinimumSpeed.bytes) { abort() }
        }
        if isIdle, isDue(deadlines.browserIdleEnd) {
            // On a slow line, the response may still be on its way.
            if counts.isEverything { end() } else { deadlines.browserIdleEnd = now + Deadlines.browserIdle }
        }
    }
}
