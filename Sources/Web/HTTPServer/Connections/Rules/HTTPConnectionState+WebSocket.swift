import HTTPMessages
import StarlingSockets

extension HTTPConnectionState {
    /// The connection switches with the response's head, because the client's first message may follow at once.
    mutating func switchToWebSocket(_ response: Response) {
        guard exchange?.isReceiving == false else { return abort() }
        exchange?.answer = .begun(.none)
        var session = WebSocketSession()
        session.receive(parser.takeUnused())
        webSocket = session
        emit(.write(response.head(.none, .upgrade, date: date())))
    }

    mutating func parseFrames() {
        // Answer only the latest ping of a client that sends several and does not read.
        let mayPong = unsent == 0
        // One read can hold ten thousand pings, and a write for each would delay the loop's other connections.
        var pongs: [UInt8] = []
        func writePongs() {
            if !pongs.isEmpty { emit(.write(pongs)) }
            pongs = []
        }
        while !isAwaitingAnswer, let step = webSocket?.next(mayPong: mayPong) {
            switch step {
            case .message(let text): emit(.message(text))
            case .pong(let frame): pongs += frame.head + frame.payload
            case .close(let closure):
                writePongs()
                closeWebSocket(closure)
            case .closedByClient(let answer):
                writePongs()
                if let answer { write(answer) }
                endWebSocket()
            }
        }
        writePongs()
        if !isAwaitingAnswer, isInputEnded, webSocket?.isPaused != true { endWebSocket() }
    }

    mutating func send(message: [UInt8]) {
        if webSocket?.isClosing == false { write(WebSocketFrame(.text, message)) }
    }

    /// A client that did not answer the last pings loses its connection.
    mutating func ping() {
        // A paused session would not see the answer.
        guard webSocket?.isClosing == false, webSocket?.isPaused == false else { return }
        if let ping = webSocket?.ping() { write(ping) } else { abort() }
    }

    /// Tells the client the reason. The connection ends when the client has answered, or takes too long.
    mutating func closeWebSocket(_ closure: WebSocketSession.Closure) {
        guard let frame = webSocket?.close(closure) else { return }
        emit(.endMessages)
        write(frame)
        deadlines.abort = now + Deadlines.webSocketClosure
    }

    private mutating func endWebSocket() {
        if unsent == 0 { end() } else { abort() }
    }

    private mutating func write(_ frame: WebSocketFrame) { emit(.write(frame.head, frame.payload)) }
}
