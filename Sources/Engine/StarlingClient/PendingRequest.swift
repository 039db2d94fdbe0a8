import ClientProtocol
import TupleSpace

/// A request that the client's loop has accepted, and not finished.
struct PendingRequest {
    var request: Request
    /// For a command: its session, its number, and the numbers that it acknowledges.
    var header: CommandHeader?
    /// Whether the command acknowledges held takes that would otherwise have got a command of their own.
    var carriesTakes = false
    let createdAt: UInt64
    /// The generation of the connection that has sent the request; 0 if it was not sent, or was refused since.
    var sentOn: UInt64 = 0
    var sentAt: UInt64 = 0
    /// Whether an attempt had no answer. The operation may then have been done, whatever later attempts return.
    var mayBeDone = false
    /// The number of refusals in a row.
    var refusals = 0
    var lastRefusal: Failure?
    /// How often the request was sent again because a living server did not answer it.
    var repetitions = 0
    /// The earliest time for the next attempt.
    var resendAt: UInt64 = 0
    /// The time since which no server accepts the request. Nil once a server has had it for a while.
    var troubleSince: UInt64?
    var isCancelled = false
    var cancelSentAt: UInt64 = 0
    /// The id of the latest `cancel` for this request; 0 if there was none.
    var cancelID: UInt64 = 0
    /// For a subscription: the position up to which all events have been received.
    var position: Position?

    init(_ request: Request, under header: CommandHeader? = nil, at now: UInt64) {
        self.request = request
        self.header = header
        createdAt = now
        troubleSince = now
    }

    /// The time when the request stops waiting for a match, or nil if it waits forever.
    var waitEnd: UInt64? {
        switch request.wait {
        case .forever: nil
        case .milliseconds(let milliseconds): createdAt + min(milliseconds, Limits.timeoutMilliseconds)
        }
    }

    /// The remaining time to wait for a match. A query starts to wait anew at every server.
    func remainingWait(at now: UInt64) -> Timeout {
        guard let end = waitEnd else { return .forever }
        return .milliseconds(end > now ? end - now : 0)
    }

    /// How long to wait for the answer of a server that is alive. After this time, the server has probably dropped the request or its answer, and the
    /// client sends it again. Nil means forever.
    ///
    /// A repetition occupies the link. So a request also gets the time that its bytes take at 800 kbit/s, and twice the time after a repetition.
    func answerTimeout(silence: UInt64) -> UInt64? {
        let doublings = request.wait == .none ? UInt64(min(repetitions, 3)) : 0
        return defaultTimeout(silence).map { ($0 + UInt64(request.byteCount / 100)) << doublings }
    }

    /// The milliseconds to wait after a refusal. The pause doubles up to a limit. An election ends soon, but an overload ends only if clients wait.
    func pause(after code: Failure.Code) -> UInt64 {
        // A keep-alive is not urgent. It must not drive the client from server to server while none of them finds a leader.
        if isKeepAlive { return 2_000 }
        let doublings = UInt64(min(refusals, 5))
        return code == .busy ? min(1_000, 50 << doublings) : min(300, 10 << doublings)
    }

    private func defaultTimeout(_ silence: UInt64) -> UInt64? {
        switch (request.body, request.wait) {
        // A server reports the outcome of a request to the cluster, however long that takes.
        case (.subscribe, _), (.cluster, _): nil
        // There is no limit for the time that a snapshot takes.
        case (.snapshotPiece(let piece), _): piece.index == 0 ? nil : silence * 5
        // The server may have to fetch the blob from another one.
        case (.blobPiece, _): silence * 10
        case (.command, .forever), (.query, .forever): silence * 5
        case (.command, .milliseconds(let wait)): min(wait, silence * 4) + silence
        case (_, .milliseconds(let wait)): min(wait, Limits.timeoutMilliseconds) + silence
        case (_, .forever): silence
        }
    }

    func isOverdue(at now: UInt64, timeout: UInt64) -> Bool {
        switch request.completion {
        case .nobody, .undone:
            // The loop's own requests are repeated as long as their session lives. A stream that has begun waits for a server forever.
            if case .subscribe(let feed) = request.body, position == nil, feed.start == nil { break }
            return false
        case .caller, .opened: break
        }
        guard let start = waitEnd ?? troubleSince, now >= start + timeout else { return false }
        return !(request.outage?.goesOn(at: now) ?? waitsForever)
    }

    /// Whether this is an endless wait for a match that has reached a server. Before that, the settings may be wrong.
    private var waitsForever: Bool {
        switch (request.body, request.wait) {
        case (.command, .forever), (.query, .forever): mayBeDone || sentOn != 0 || lastRefusal != nil
        default: false
        }
    }
}

extension PendingRequest {
    /// The first byte of the encoded `Operation`, which is its code.
    private var operationCode: UInt8? {
        guard case .command(_, let operation) = request.body else { return nil }
        return operation.first
    }

    /// Whether the command may take a tuple. This includes takes under an idempotency key. They look like writes, but undoing a write does nothing.
    var isTake: Bool { request.holds || request.wait != .none || operationCode == 5 }
    var isEndOfSession: Bool { operationCode == 2 }
    var isDelayedRelease: Bool { operationCode == 27 }
    var isTransaction: Bool { operationCode == 15 || operationCode == 26 }
    var isKeepAlive: Bool { if case .keepAlive = request.body { true } else { false } }

    var purpose: ClientSession.Purpose {
        if case .undone(let step, _) = request.completion { step } else { request.holds ? .hold : .reply }
    }
}
