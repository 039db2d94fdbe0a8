import HTTPMessages
import StarlingSockets

@testable import HTTPServer
@testable import OutgoingHTTP

extension FuzzTarget {
    static let http = [
        FuzzTarget(
            "http-parser", decoders: ["StarlingSockets.HTTPParser.next()"], factor: 256,
            seeds: {
                HTTPSamples.requests.flatMap { [[0, 0] + $0, [2, 3] + $0] } + HTTPSamples.responses.map { [1, 0] + $0 }
            }, check: checkParser),
        FuzzTarget(
            "http-requests", decoders: ["HTTPServer.HTTPRequest.init(_:)", "HTTPServer.BrowserRequest.init(_:)"],
            factor: 512, base: 1 << 20, seeds: { HTTPSamples.requests.map { [0] + $0 } }, check: checkRequests),
        FuzzTarget(
            "http-connection",
            decoders: ["HTTPServer.HTTPConnectionState.apply(_:at:)", "HTTPServer.BrowserRequest.isBrowserHello(_:)"],
            factor: 1_024, base: 1 << 20, seeds: ConnectionScript.seeds, check: ConnectionScript.check),
        FuzzTarget(
            "response-head", decoders: ["OutgoingHTTP.ResponseHead.take(_:)"], factor: 256,
            seeds: { HTTPSamples.responses }, check: checkResponseHead),
    ]

    /// The events do not depend on how the bytes are split, heads keep their limits, and each request ends where `RequestFraming` says.
    ///
    /// The first byte chooses the kind of messages, and limits that short inputs can reach. The second byte chooses the split.
    private static func checkParser(_ input: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        guard input.count > 2 else { return .refused }
        let kind: HTTPParser.Kind = input[0] & 1 == 0 ? .requests : .responses
        let (fieldBytes, headBytes, fields): (UInt32, UInt32, UInt32) =
            input[0] & 2 == 0 ? (16 << 10, 32 << 10, 100) : (24, 96, 3)
        func parse(_ pieces: [[UInt8]]) throws -> ParsedMessages {
            try ParsedMessages(
                pieces, by: HTTPParser(kind, fieldBytes: fieldBytes, headBytes: headBytes, fields: fields))
        }
        let bytes = Array(input.dropFirst(2))
        let (whole, split) = (try parse([bytes]), try parse(tamper(bytes).pieces(seed: input[1])))
        try require(whole == split, "split, the bytes give \(split) instead of \(whole)")
        var start = 0
        for message in whole.messages {
            let head = message.head
            try require(head.fields.count <= fields, "a head has \(head.fields.count) fields")
            for text in [head.method, head.target] + head.fields.flatMap({ [$0.name, $0.value] }) {
                try require(text.unicodeScalars.count <= fieldBytes, "a part of a head is too long: \(text)")
                try require(text.utf8.allSatisfy { $0 >= 32 || $0 == 9 }, "a head has a control character")
            }
            guard kind == .requests, let end = message.end else { continue }
            try require(head.hasBody || message.body.isEmpty, "a body was not announced")
            let expected = RequestFraming(bytes[start...])
            try require(expected?.end == end && expected?.body == message.body, "the framing is wrong: \(message)")
            start = end
        }
        return whole.messages.isEmpty ? .refused : .accepted
    }

    /// Handlers get the same requests however the bytes are split. They get the parser's requests in order, and each has one response.
    private static func checkRequests(_ input: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        guard input.count > 1 else { return .refused }
        let bytes = Array(input.dropFirst())
        let served = try serve([bytes])
        let split = try serve(tamper(bytes).pieces(seed: input[0]))
        try require(served == split, "split, the bytes give \(split) instead of \(served)")
        let parsed = try ParsedMessages([bytes], by: HTTPParser(.requests)).messages.filter { $0.end != nil }
        try require(served.count <= parsed.count, "handlers got more requests than there are")
        for (one, message) in zip(served, parsed) {
            try require(one.method == message.head.method && one.body == message.body, "a handler got \(one)")
            try require(one.path == "*" || one.path.utf8.first == 47, "the path is \(one.path)")
        }
        try require(parsed.prefix(served.count).dropLast().allSatisfy(\.head.keepsAlive), "a request followed the last")
        return served.isEmpty ? .refused : .accepted
    }

    private struct Served: Equatable {
        let method: String
        let host: String?
        let path: String
        let fields: [[String]]
        let body: [UInt8]
    }

    /// The requests that a handler could read completely. The response to each one has its number.
    private static func serve(_ pieces: [[UInt8]]) throws -> [Served] {
        var (connection, served) = (try FuzzedConnection(), [Served]())
        for input in pieces.map(HTTPConnectionState.Input.received) + [.inputEnded] {
            try connection.feed(input)
            while let handler = connection.handler, !handler.isReading {
                if let failure = handler.failure {
                    try connection.endHandler(with: .respond(failure.apiError.response))
                } else if handler.hasWholeBody {
                    let request = handler.request
                    served.append(
                        Served(
                            method: request.method.rawValue, host: request.authority, path: request.path,
                            fields: request.headerFields.map { [$0.name.rawName, $0.value] }, body: handler.body))
                    let response = Response(status: .noContent, headers: [.eTag: "\(served.count)"])
                    try connection.endHandler(with: .respond(response))
                } else {
                    try connection.read()
                }
            }
        }
        try connection.finish()
        let output = try ParsedMessages([connection.output], by: HTTPParser(.responses))
        let heads = output.messages.map(\.head).filter { $0.status != 100 }
        let numbers = heads.compactMap { $0.fields.first { $0.name.lowercased() == "etag" }?.value }
        try require(output.problem == nil, "a response is malformed")
        try require(numbers == served.indices.map { "\($0 + 1)" }, "the responses are \(numbers)")
        try require(heads.dropLast().allSatisfy { $0.status == 204 }, "a response followed a refusal")
        return served
    }

    /// Neither an interim response before a head nor the trailers after it change the head.
    private static func checkResponseHead(_ input: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        func read(_ bytes: [UInt8]) -> (head: ResponseHead, parts: [String]) {
            var head = ResponseHead()
            for line in bytes.split(separator: 10, omittingEmptySubsequences: false).dropLast() {
                guard head.take(line + [10]) else { break }
            }
            return (head, ["\(head.status)", "\(head.hasValidLength)"] + head.headers.flatMap { [$0.name, $0.value] })
        }
        let (head, parts) = read(Array(input))
        guard head.isComplete else { return .refused }
        try require(head.status >= 200, "an interim response passed for the final one")
        let (before, after) = ("HTTP/1.1 103 Early Hints\r\nLink: a\r\n\r\n", "Content-Length: x\r\n\r\n")
        let surrounded = read(Array(before.utf8) + tamper(Array(input)) + Array(after.utf8)).parts
        try require(surrounded == parts, "the head is \(surrounded) instead of \(parts)")
        return .accepted
    }
}
