import HTTPMessages
import StarlingSockets
import WebBasics

/// One accepted connection. It passes the events of its socket and the calls of its handler to `HTTPConnectionState`, and performs the effects.
/// It decides nothing itself.
actor HTTPConnection: StreamOwner {
    /// The task that answers a request, and everything that waits on its behalf.
    private struct Handler {
        let number: UInt64
        let task: Task<Void, Never>
        /// The id by which a page asks whether this request has arrived.
        let requestID: String?
        /// The memory of the request, without the parts of its body that arrive later.
        let requestBytes: Int
        var reader: HandlerLine.Waiter<[UInt8]?>?
        /// The result of a read whose task was cancelled. The next read gets it, or the body would lack a part.
        var unclaimed: Result<[UInt8]?, ConnectionError>?
        var writers: [HandlerLine.Waiter<Void>] = []
        var onHangUp: [@Sendable () -> Void] = []
        var messages: AsyncStream<String>.Continuation?

        mutating func wakeAll(throwing error: any Error) {
            reader.take()?.continuation.resume(throwing: error)
            wakeWriters(.failure(error))
        }

        mutating func wakeReader(_ result: Result<[UInt8]?, ConnectionError>) {
            if let reader = reader.take() { reader.continuation.resume(with: result) } else { unclaimed = result }
        }

        mutating func cancel(_ id: UInt64) {
            if reader?.id == id { reader.take()?.continuation.resume(throwing: CancellationError()) }
            guard let index = writers.firstIndex(where: { $0.id == id }) else { return }
            writers.remove(at: index).continuation.resume(throwing: CancellationError())
        }

        mutating func wakeWriters(_ result: Result<Void, any Error>) {
            for writer in writers { writer.continuation.resume(with: result) }
            writers = []
        }
    }

    nonisolated let loop: EventLoop
    private let port: ServedPort
    private let tasks: LoopTasks
    private let peer: IPAddress?
    private var state: HTTPConnectionState
    /// These two are nil before `open` and after the socket has closed.
    private var stream: TCPStream?
    private var open: OpenConnection?
    private var isEncrypted = false
    /// The input that `OpenConnections` counts for this connection.
    private var countedInput = 0
    private var handler: Handler?
    /// The number of handlers so far.
    private var handlers: UInt64 = 0

    init(from peer: IPAddress?, at port: ServedPort, on loop: ServerLoop) {
        self.loop = loop.events
        self.port = port
        self.peer = peer
        tasks = loop.tasks
        state = HTTPConnectionState(
            hasCertificate: port.listener.certificate != nil, isProxy: port.listener.connections.isProxy(peer), at: .now
        ) { DateField.now }
    }

    func open(_ socket: AcceptedSocket) {
        stream = TCPStream(socket, owner: self)
        // After 15 silent seconds the kernel asks the client's machine for a sign of life, and after 30 it ends the connection. Unacknowledged data
        // has no timeout, because a client may pause while it reads.
        stream?.keepAlive(afterSeconds: 15, every: 5, probes: 3)
        open = port.listener.connections.add(from: peer) { [self] in post { $0.feed(.abort) } }
        performEffects()
    }

    func handle(_ event: TCPStream.Event) {
        switch event {
        case .received(let bytes): feed(.received(bytes))
        case .secured: feed(.secured)
        case .sent: feed(.sent(unsent: stream?.unsent ?? 0))
        case .inputEnded: feed(.inputEnded)
        case .failed: feed(.failed)
        case .timerFired: feed(.timerFired)
        case .connected: break
        }
    }

    var transfer: Transfer? { stream?.counts.flatMap { state.transfer(request: handlers, $0) } }

    /// Ends the connection once no request is being answered on it.
    func stop() { feed(.stop) }

    /// Ends the connection and its handler now.
    func cancel() {
        handler?.task.cancel()
        feed(.abort)
    }

    // MARK: - Effects

    private func feed(_ input: HTTPConnectionState.Input) {
        state.apply(input, at: .now)
        performEffects()
    }

    private func performEffects() {
        while let effect = state.nextEffect() {
            if let answer = perform(effect) { state.apply(answer, at: state.now) }
        }
        let input = max(0, state.inputBytes + (handler?.requestBytes ?? 0) - GatewayLimits.uncountedBytes)
        guard input != countedInput, let open else { return }
        countedInput = input
        port.listener.connections.noteInput(input, open)
    }

    private var wrote: HTTPConnectionState.Input {
        .wrote(unsent: stream?.unsent ?? 0, written: stream?.written ?? .max)
    }

    /// Returns the effect's answer, if it has one.
    private func perform(_ effect: HTTPConnectionState.Effect) -> HTTPConnectionState.Input? {
        switch effect {
        case .startTLS:
            isEncrypted = true
            if let certificate = port.listener.certificate { stream?.startTLS(certificate.settings) }
        case .write(let head, let body, let tail):
            stream?.write(head, body, tail)
            return wrote
        case .finishOutput:
            stream?.finish()
            return wrote
        case .askKernel: return .kernel(stream?.counts)
        case .setReading(let isReading): stream?.isReading = isReading
        case .setKeepAlive(let isOn): stream?.setKeepAlive(isOn)
        case .setTimer(let time): stream?.setTimer(time - state.now)
        case .close(let reset): close(reset: reset)
        case .handle(let head, let body, let id): startHandler(head, body: body, id: id)
        case .bodyRead(let result): handler?.wakeReader(result)
        case .partWritten(let result): handler?.wakeWriters(result.mapError { $0 })
        case .hungUp: for call in handler?.onHangUp ?? [] { call() }
        case .settle(let reply, let isDelivered): if isDelivered { reply.delivered() } else { reply.lost() }
        case .message(let text): handler?.messages?.yield(text)
        case .endMessages: handler?.messages?.finish()
        case .notePhase(let phase): open?.phase = phase
        case .noteUnread(let bytes): if let open { port.listener.connections.noteUnread(bytes, open) }
        case .reportTLSWithoutCertificate: port.reportTLSWithoutCertificate()
        }
        return nil
    }

    private func close(reset: Bool) {
        stream.take()?.close(reset: reset)
        if let open = open.take() { port.listener.connections.remove(open) }
        handler?.messages?.finish()
        if handler == nil { port.remove(self) }
    }

    // MARK: - The handler

    private func startHandler(_ head: HTTPRequest, body: [UInt8]?, id: String?) {
        handlers += 1
        let connections = port.listener.connections
        let connection = Connection(
            line: HandlerLine(connection: self, number: handlers), peer: peer, isEncrypted: isEncrypted, open: open,
            among: connections)
        let noted = id.flatMap { connections.arrivals.add($0, at: state.now) ? $0 : nil }
        // A request without TLS at a port with TLS has another responder.
        let isCheck = head.asksForLiveness && isEncrypted == (port.listener.certificate != nil)
        let executor = port.listener.runsHandlersOnLoops || isCheck ? tasks : nil
        let task = port.startHandler(head, body: body, on: connection, executor: executor)
        handler = Handler(
            number: handlers, task: task, requestID: noted, requestBytes: head.memoryBytes + (body?.count ?? 0))
    }

    /// Performs a call of a handler. A handler may leave tasks behind, whose calls must not reach the next request.
    func receive(_ call: HandlerLine.Call, from number: UInt64) {
        guard handler?.number == number else { return call.refuse() }
        switch call {
        case .input(let input): feed(input)
        case .last(let input): endHandler(with: input)
        case .read(let reader):
            guard handler?.reader == nil else { return call.refuse() }
            handler?.reader = reader
            if let result = handler?.unclaimed.take() { handler?.wakeReader(result) } else { feed(.readBody) }
        case .write(let bytes, let writer):
            handler?.writers.append(writer)
            feed(.writePart(bytes))
        case .cancel(let id): handler?.cancel(id)
        case .watch(let onHangUp): if state.isHungUp { onHangUp() } else { handler?.onHangUp.append(onHangUp) }
        case .listen(let messages): if stream == nil { messages.finish() } else { handler?.messages = messages }
        }
    }

    private func endHandler(with input: HTTPConnectionState.Input) {
        guard var ended = handler.take() else { return }
        ended.wakeAll(throwing: ConnectionError.closed)
        ended.messages?.finish()
        if let id = ended.requestID { port.listener.connections.arrivals.noteAnswer(to: id, at: .now) }
        if stream == nil { port.remove(self) } else { feed(input) }
    }
}

extension HTTPRequest {
    /// An estimate, with the copies of the target and the values of its query.
    fileprivate var memoryBytes: Int {
        var path = path
        let target = 3 * path.utf8.count + path.withUTF8(RequestMemory.bytesOfValues) + 3 * (authority?.utf8.count ?? 0)
        return headerFields.reduce(target) { $0 + 64 + 2 * $1.name.rawName.utf8.count + $1.value.utf8.count }
    }
}
