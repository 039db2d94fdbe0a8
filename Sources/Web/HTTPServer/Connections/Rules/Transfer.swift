import StarlingSockets

/// The state of an upload or a download at one moment.
struct Transfer: Equatable, Sendable {
    /// The bytes that a client with `MinimumSpeed` moves in `stopStallSeconds`. Fewer are no progress, and a shorter body needs no extra time.
    static let leastBytes = MinimumSpeed.bytes * GatewayLimits.stopStallSeconds / GatewayLimits.leastBytesSeconds

    /// The number of its request on the connection.
    var request: UInt64
    /// A count that grows with each byte that the client sends or acknowledges.
    var moved: UInt64
    /// False while the server itself works on the request.
    var waitsForClient: Bool
}

extension HTTPConnectionState {
    /// The upload or download that a stop would cut. Event streams and WebSockets are none, because they never end, and their clients reconnect.
    func transfer(request: UInt64, _ counts: TCPCounts) -> Transfer? {
        guard !counts.isClosed, webSocket == nil, exchange?.isEventStream != true else { return nil }
        // The kernel can hold megabytes, and they are lost if the process was the last one of its container.
        let isSending = unsent > 0 || written > counts.acknowledged + UInt64(GatewayLimits.bufferedBytes)
        guard isSending || exchange?.isTransfer == true else { return nil }
        return Transfer(
            request: request, moved: bodyBytes + counts.acknowledged,
            waitsForClient: isSending || exchange?.waitsSince != nil)
    }
}

extension Exchange {
    fileprivate var isTransfer: Bool {
        switch answer {
        // A large upload counts until its response, because the conversion of a picture takes time, too.
        case .awaited: bodyFailure == nil && (isReceiving && !hasShortBody || bodyBytes > GatewayLimits.bufferedBytes)
        case .begun: true
        case .complete: false
        }
    }
}
