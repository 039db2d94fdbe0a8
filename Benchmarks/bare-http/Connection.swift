import StarlingSockets

/// Answers the requests of one client in turn. As in the server, each handler is a task on the global executor.
actor Connection: StreamOwner {
    /// A client is disconnected if it has this many bytes of requests or responses waiting.
    private static let waitingBytes = 16 << 20

    nonisolated let loop: EventLoop
    private let handler: Handler
    private let parser = HTTPParser(.requests)
    private var stream: TCPStream?
    private var head: HTTPHead?
    private var body: [UInt8] = []
    private var isAnswering = false

    init(on loop: EventLoop, _ handler: Handler) {
        self.loop = loop
        self.handler = handler
    }

    func start(_ socket: AcceptedSocket) { stream = TCPStream(socket, owner: self) }

    func handle(_ event: TCPStream.Event) {
        switch event {
        case .received(let bytes):
            parser.append(bytes)
            parse()
        case .inputEnded, .failed: stream?.close()
        case .connected, .secured, .sent, .timerFired: break
        }
    }

    private func parse() {
        guard let stream else { return }
        guard parser.unusedCount + body.count + stream.unsent < Self.waitingBytes else { return stream.close() }
        do {
            while !isAnswering, let event = try parser.next() {
                switch event {
                case .head(let head): self.head = head
                case .body(let bytes): body += bytes
                case .end:
                    guard let head = head.take() else { return }
                    isAnswering = true
                    answer(head, body: exchange(&body, with: []))
                }
            }
        } catch {
            stream.close()
        }
    }

    private nonisolated func answer(_ request: HTTPHead, body: [UInt8]) {
        Task { [self] in
            let (status, json) = handler.response(to: request, body: body)
            let fields = "Content-Type: application/json\r\nContent-Length: \(json.count)\r\n"
            let head = Array("HTTP/1.1 \(status)\r\n\(fields)\r\n".utf8)
            post { $0.respond(head, json, keepsAlive: request.keepsAlive) }
        }
    }

    private func respond(_ head: [UInt8], _ body: [UInt8], keepsAlive: Bool) {
        guard let stream else { return }
        stream.write(head, body)
        guard keepsAlive else { return stream.finish() }
        isAnswering = false
        parse()
    }
}
