import HTTPMessages

@testable import HTTPServer

/// Reads an input as the steps of a client, a handler, a socket and a clock around one connection, in any order.
///
/// `FuzzedConnection` judges each effect. Besides, the output depends on nothing but the steps, and no handler waits on a closed connection.
enum ConnectionScript {
    private enum Step: UInt8, CaseIterable {
        case receive, endInput, fail, stall, drain, wait, stop, abort
        case read, expectReply, respond, beginResponse, switchProtocols, write, ping, closeWebSocket, failHandler
    }

    static func seeds() -> [[UInt8]] {
        let endings: [[Step]] = [
            [.read, .read, .respond, .respond, .endInput], [.expectReply, .stall, .respond, .wait, .drain, .stop],
            [.beginResponse, .write, .write, .respond], [.switchProtocols, .write, .ping, .closeWebSocket, .wait],
        ]
        return HTTPSamples.requests.flatMap { request in
            endings.map { steps in
                var script = ScriptWriter([0, Step.receive.rawValue, 0])
                script.part(request)
                for step in steps { script.step(step.rawValue, 5) }
                return script.bytes
            }
        }
    }

    static func check(_ input: UnsafeRawBufferPointer, _ tamper: FuzzTarget.Tamper) throws -> FuzzTarget.Verdict {
        let connection = try run(input)
        try require(try run(input).output == tamper(connection.output), "the same steps give another output")
        return connection.handlers > 0 ? .accepted : .refused
    }

    /// The first byte chooses the kind of port. Each step has a number as its argument.
    private static func run(_ input: UnsafeRawBufferPointer) throws -> FuzzedConnection {
        var script = Script(input)
        let port = script.byte()
        var connection = try FuzzedConnection(hasCertificate: port & 1 != 0, isProxy: port & 2 != 0)
        while !script.isAtEnd {
            let (step, number) = (Step.allCases[script.below(Step.allCases.count)], Int(script.byte()))
            switch step {
            case .receive:
                let bytes = Array(script.part())
                if !bytes.isEmpty { try connection.feed(.received(bytes)) }
            case .endInput: try connection.feed(.inputEnded)
            case .fail: try connection.feed(.failed)
            case .stall: connection.isStalled.toggle()
            case .drain: try connection.drain()
            case .wait: try connection.wait(.milliseconds(number * number * 3))
            case .stop: try connection.feed(.stop)
            case .abort: try connection.feed(.abort)
            default: try call(step, number, on: &connection)
            }
            guard connection.isClosed, let handler = connection.handler else { continue }
            try require(!handler.isReading && !handler.isWriting, "a handler waits on a closed connection")
        }
        try connection.finish()
        return connection
    }

    /// Skips the calls that `ServedPort` and `HandlerLine` do not let a handler make.
    private static func call(_ step: Step, _ number: Int, on connection: inout FuzzedConnection) throws {
        guard let handler = connection.handler else { return }
        let body = [UInt8](repeating: 97, count: number)
        switch (step, handler.hasResponded) {
        case (.read, _) where !handler.isReading && !handler.hasWholeBody: try connection.read()
        case (.expectReply, _): try connection.expectReply()
        case (.respond, false):
            try connection.endHandler(with: .respond(Response(status: .ok, body: ResponseBody(bytes: body))))
        case (.respond, true): try connection.endHandler(with: .endResponse)
        case (.beginResponse, false): try connection.beginResponse(.ok, length: number < 128 ? nil : number - 128)
        case (.switchProtocols, false): try connection.beginResponse(.switchingProtocols)
        case (.write, true): try connection.write(body)
        case (.ping, true): try connection.feed(.ping)
        case (.closeWebSocket, true): try connection.feed(.closeWebSocket(.goingAway))
        case (.failHandler, _): try connection.endHandler(with: .abort)
        default: break
        }
    }
}
