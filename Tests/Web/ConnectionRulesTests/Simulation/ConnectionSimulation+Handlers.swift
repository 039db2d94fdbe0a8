import HTTPMessages
import Synchronization

@testable import HTTPServer

/// The handler of the current request.
struct RunningHandler {
    enum Wait { case body, socket }

    let number: Int
    var steps: ArraySlice<HandlerStep>
    var hasWholeBody: Bool
    var wait: Wait?
}

/// The closures of an expected reply put the number of its request here, because replies have no other identity.
final class SettledRequest: Sendable {
    let number = Mutex(0)
}

extension ConnectionSimulation {
    func startHandler(for request: HTTPRequest, body: [UInt8]?) throws(Violation) {
        let number = observed.handledCount
        try checkStart(of: request, as: number)
        let record = records[number]
        record.isHandled = true
        observed.handledCount += 1
        observed.inputWait = ClientWait()
        handler = RunningHandler(number: number, steps: plan.handlers[number][...], hasWholeBody: body != nil)
        self[.handler] = now
        guard let body else { return }
        try checkRead(body, record)
        try checkRead(nil, record)
    }

    func stepHandler() throws(Violation) {
        guard let number = handler?.number, let step = handler?.steps.popFirst() else { return }
        let record = records[number]
        self[.handler] = now
        switch step {
        case .pause(let milliseconds): self[.handler] = now + milliseconds
        case .readPart, .readAll:
            guard handler?.hasWholeBody == false else { return }
            if case .readAll = step, let rest = handler?.steps { handler?.steps = [.readAll] + rest }
            try wait(for: .body, after: .readBody)
        case .expectReply:
            record.expectsReply = true
            let name: @Sendable () -> Void = { [settledRequest] in settledRequest.number.withLock { $0 = number } }
            try feed(.expect(ExpectedReply(delivered: name, lost: name)))
        case .respond(let status, let count):
            (record.bytesProduced, record.isProduced) = (count, true)
            try endHandler(with: response(status, ResponseBody(bytes: Filler.bytes(at: 0, count: count)), record))
        case .beginStream(let status, let length):
            try feed(response(status, ResponseBody(contentLength: length) { _ in }, record))
        case .write(let count):
            record.bytesProduced += count
            try wait(for: .socket, after: .writePart(Filler.bytes(at: record.bytesProduced - count, count: count)))
        case .ping:
            observed.silentPings += 1
            try feed(.ping)
        case .closeWebSocket: try feed(.closeWebSocket(.goingAway))
        case .endStream:
            record.isProduced = true
            try endHandler(with: .endResponse)
        case .fail: try endHandler(with: .abort)
        }
    }

    func resumeReader(with result: Result<[UInt8]?, ConnectionError>) throws(Violation) {
        guard let number = handler?.number, handler?.wait == .body else {
            throw Violation(rule: .requestBody, detail: "a part of a body goes to no reader")
        }
        resume()
        switch result {
        case .success(let part):
            try checkRead(part, records[number])
            handler?.hasWholeBody = part == nil
        case .failure(let error):
            try require(!plan.isOrderly, .service, "the body of request \(number) fails: \(error)")
            records[number].hasFailedBody = records[number].status == nil
            handler?.steps = records[number].hasFailedBody ? [.respond(error.apiError.status, count: 20)] : [.fail]
        }
    }

    func resumeWriter(with result: Result<Void, ConnectionError>) {
        guard handler?.wait == .socket else { return }
        resume()
        if case .failure = result { handler?.steps = [random.pick([.fail, .endStream])] }
    }

    private func response(_ status: HTTPStatus, _ body: ResponseBody, _ record: RequestRecord)
        -> HTTPConnectionState.Input
    {
        record.status = status
        record.respondedAfterHangUp = observed.isToldOfHangUp
        var headers: HTTPFields = [.requestID: record.request.path]
        // The connection must ignore a handler's claims about framing.
        if random.chance(oneIn: 10) { headers[random.pick([.contentLength, .transferEncoding])] = "7" }
        return .respond(Response(status: status, headers: headers, body: body))
    }

    private func wait(for wait: RunningHandler.Wait, after input: HTTPConnectionState.Input) throws(Violation) {
        handler?.wait = wait
        self[.handler] = nil
        try feed(input)
    }

    private func resume() {
        handler?.wait = nil
        self[.handler] = now + random.number(0...1)
    }

    private func endHandler(with input: HTTPConnectionState.Input) throws(Violation) {
        (handler, self[.handler]) = (nil, nil)
        observed.inputWait = ClientWait()
        if !socket.isClosed { try feed(input) }
    }
}
