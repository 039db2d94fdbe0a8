import HTTPMessages
import StarlingSockets
import Synchronization

@testable import HTTPServer

/// How long the server has waited for the client since the client last made real progress.
struct ClientWait {
    /// The server judges whole periods, so a client may use the rest of one and all of the next. Some seconds are for the end.
    static let longest = (2 * GatewayLimits.leastBytesSeconds + 10) * 1_000

    var milliseconds = 0
    private var moved = 0

    mutating func note(moved count: Int) {
        moved += count
        if moved >= GatewayLimits.leastBytes { self = ClientWait() }
    }
}

/// The facts about a run that only the rules need.
struct Observations {
    var handledCount = 0
    var messageCount = 0
    /// The count of unsent bytes that the server was last told.
    var unread = 0
    var isStopping = false
    var hasKeepAlive = true
    var isToldOfHangUp = false
    /// For how many milliseconds the client has been gone without the handler being told.
    var unnoticedHangUp = 0
    /// The handler's pings since the client last sent anything.
    var silentPings = 0
    var inputWait = ClientWait()
    var outputWait = ClientWait()
}

/// The rules judge the effects. They look into the state only for the sizes of its buffers.
extension ConnectionSimulation {
    private static let mostInput = GatewayLimits.bufferedBytes + ModelSocket.largestRead + ModelSocket.lateBytes
    /// Room for a response's head, the framing of a part, and the answers to the pings of one read.
    private static let outputOverhead = 1_500
    /// A socket that does not read is asked once a second, but each pause of reading begins that second anew.
    private static let longestUnnoticedHangUp = 30_000

    /// Whether output waits for room, or a reply for its acknowledgement.
    private var waitsForReader: Bool {
        socket.unsent > 0 || records.contains { $0.expectsReply && $0.isProduced && $0.isDelivered == nil }
    }

    // MARK: - At an effect

    func checkStart(of request: HTTPRequest, as number: Int) throws(Violation) {
        try require(handler == nil, .order, "\(request.path) begins during another handler")
        try require(!observed.isStopping, .order, "\(request.path) begins after the server has stopped")
        let planned = number < records.count ? records[number].request : nil
        let isPlanned = planned?.path == request.path && planned?.method == request.method.rawValue
        try require(isPlanned && planned?.defect != .head, .order, "\(request.path) is not request \(number)")
        try require(socket.unsent == 0, .boundedBuffers, "\(request.path) begins while a response waits for the socket")
        guard number > 0 else { return }
        let previous = records[number - 1]
        try require(
            !previous.request.isLast && !previous.announcesClose, .order, "\(request.path) follows the last request")
        try require(
            previous.responseEnd != nil, .order, "\(request.path) begins before the previous response has ended")
    }

    /// - Parameter part: nil for the end of the body.
    func checkRead(_ part: [UInt8]?, _ record: RequestRecord) throws(Violation) {
        let request = record.request
        guard let part else {
            let isWhole = record.bytesRead == request.bodyCount && request.defect == nil
            return try require(
                isWhole, .requestBody, "the body of \(request.path) ends after \(record.bytesRead) bytes")
        }
        let isSent = record.bytesRead + part.count <= request.bodyCount && Filler.has(part, at: record.bytesRead)
        try require(isSent, .requestBody, "the body of \(request.path) differs after \(record.bytesRead) bytes")
        record.bytesRead += part.count
    }

    func settle(_ reply: ExpectedReply, isDelivered: Bool) throws(Violation) {
        reply.delivered()
        let record = records[settledRequest.number.withLock { $0 }]
        try require(record.isDelivered == nil, .replyFate, "the reply to \(record.request.path) is settled twice")
        record.isDelivered = isDelivered
        if socket.unsent == 0 { observed.outputWait = ClientWait() }
        // A body that ends with the connection is confirmed before that end is sent.
        let end = record.responseEnd ?? (record.isProduced && record.announcesClose ? socket.written : .max)
        let hasArrived = end <= socket.acknowledged
        try require(!isDelivered || hasArrived, .replyFate, "the reply to \(record.request.path) has not arrived")
    }

    func checkMessage(_ text: String) throws(Violation) {
        let expected = plan.frames?.plan.messages.dropFirst(observed.messageCount).first?.text
        try require(text == expected, .webSocket, "message \(observed.messageCount) is \(text)")
        observed.messageCount += 1
    }

    // MARK: - After each step

    func checkState() throws(Violation) {
        guard !socket.isClosed else {
            try require(observed.isToldOfHangUp, .handlerIsTold, "the socket is closed without a hang-up")
            return try require(handler?.wait == nil, .handlerIsTold, "the handler waits for a closed socket")
        }
        let (unparsed, unread) = (state.parser.unusedCount, state.exchange?.body.count ?? 0)
        try require(unparsed <= Self.mostInput, .boundedBuffers, "\(unparsed) bytes wait for the parser")
        try require(
            unread <= GatewayLimits.bufferedBytes + Self.mostInput, .boundedBuffers, "\(unread) bytes of a body wait")
        let unsent = socket.unsent
        try require(
            unsent <= plan.largestPart + Self.outputOverhead, .boundedBuffers, "\(unsent) bytes wait for the socket")
        let isCounted = unsent <= observed.unread && (unsent > 0 || observed.unread == 0)
        try require(isCounted, .boundedBuffers, "\(unsent) bytes are unsent, but the server counts \(observed.unread)")
        let waitsForClient = handler == nil || handler?.wait != nil || waitsForReader
        try require(!waitsForClient || self[.timer] != nil, .deadline, "the connection waits without a timer")
        try require(handler?.wait != .body || !observed.hasKeepAlive, .deadline, "keepalive may end a silent upload")
        try checkWebSocket()
    }

    private func checkWebSocket() throws(Violation) {
        guard let (frames, start) = plan.frames, let record = records.last, record.status == .switchingProtocols else {
            return
        }
        let delivered = socket.delivered - start
        let dueCode = frames.closure.flatMap { $0.end <= delivered ? $0.code : nil }
        if let code = output.closeCode {
            return try require(
                [1_000, 1_001, dueCode].contains(code), .webSocket, "the close frame has the code \(code)")
        }
        guard !observed.isToldOfHangUp else { return }
        try require(dueCode == nil, .webSocket, "no close frame was sent")
        let dueCount = frames.messages.count { $0.end <= delivered }
        try require(observed.messageCount == dueCount, .webSocket, "message \(observed.messageCount) is missing")
        try require(observed.silentPings <= 2, .deadline, "a client that answers no pings keeps its connection")
    }

    // MARK: - While time passes

    func checkWait(of milliseconds: Int) throws(Violation) {
        guard !socket.isClosed, milliseconds > 0 else { return }
        if waitsForReader { observed.outputWait.milliseconds += milliseconds }
        if handler == nil ? !waitsForReader : handler?.wait == .body { observed.inputWait.milliseconds += milliseconds }
        try require(
            observed.outputWait.milliseconds <= ClientWait.longest, .deadline, "a slow reader keeps its connection")
        try require(
            observed.inputWait.milliseconds <= ClientWait.longest, .deadline, "a slow sender keeps its connection")
        guard socket.hasClientEnded || socket.isReset, !observed.isToldOfHangUp else { return }
        observed.unnoticedHangUp += milliseconds
        try require(observed.unnoticedHangUp <= Self.longestUnnoticedHangUp, .handlerIsTold, "a hang-up goes unnoticed")
    }

    // MARK: - At the end

    func checkEnd() throws(Violation) {
        try require(socket.isClosed, .deadline, "the connection stays open for ever")
        // Without a reset, the client could still read all that the kernel has taken.
        let reachable = socket.isReset ? socket.acknowledged : socket.taken
        for record in records where record.expectsReply {
            let path = record.request.path
            try require(record.isDelivered != nil, .replyFate, "the reply to \(path) is never settled")
            let arrives = record.responseEnd ?? .max <= reachable
            try require(
                record.isDelivered == true || !arrives, .replyFate, "the reply to \(path) counts as lost, but arrives")
        }
        guard plan.isOrderly else { return }
        for record in records {
            let request = record.request
            try require(
                record.responseEnd ?? .max <= socket.acknowledged, .service, "\(request.path) gets no whole response")
            guard record.announcesClose else { continue }
            let hasReason = request.isLast || request.isHTTP10 || request.expectsContinue
            return try require(hasReason, .service, "\(request.path) ends the connection without a reason")
        }
    }
}
