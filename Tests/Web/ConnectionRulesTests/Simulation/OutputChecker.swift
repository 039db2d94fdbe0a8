import Foundation
import HTTPMessages

/// Reads the server's output as a client would, and compares it with the handlers' actions. It shares no code with the server.
struct OutputChecker {
    private enum Expecting: Equatable {
        case head
        case body(remaining: Int)
        case chunkSize
        case chunk(remaining: Int)
        case chunkEnd(isLast: Bool)
        case endOfConnection
        case frames
        case nothing
    }

    private let records: [RequestRecord]
    private var expecting = Expecting.head
    private var buffer = Data()
    /// The number of bytes before the buffer.
    private var offset = 0
    /// The number of the request whose response comes next.
    private var current = 0
    /// The code of the server's close frame.
    private(set) var closeCode: Int?

    init(_ records: [RequestRecord]) { self.records = records }

    private var record: RequestRecord { records[current] }

    mutating func read(_ bytes: [UInt8]) throws(Violation) {
        buffer.append(contentsOf: bytes)
        while !buffer.isEmpty, try advance() {}
    }

    /// The client sees the end of the stream, and no error, after this many bytes.
    mutating func readEnd(after count: Int) throws(Violation) {
        guard expecting == .endOfConnection else { return }
        try require(count == offset, .responseFraming, "the end of response \(current) is missing, without a reset")
        try complete(isDelimitedByHandler: true)
    }

    /// Returns false if more bytes must arrive.
    private mutating func advance() throws(Violation) -> Bool {
        switch expecting {
        case .head:
            guard let head = take(through: "\r\n\r\n") else { return false }
            try readHead(head.components(separatedBy: "\r\n"))
        case .body(let remaining):
            let rest = try remaining - readBody(upTo: remaining)
            if rest == 0 { try complete() } else { expecting = .body(remaining: rest) }
        case .chunkSize:
            guard let line = take(through: "\r\n") else { return false }
            guard let size = Int(line, radix: 16) else {
                throw Violation(rule: .responseFraming, detail: "no size: \(line)")
            }
            expecting = size == 0 ? .chunkEnd(isLast: true) : .chunk(remaining: size)
        case .chunk(let remaining):
            let rest = try remaining - readBody(upTo: remaining)
            expecting = rest == 0 ? .chunkEnd(isLast: false) : .chunk(remaining: rest)
        case .chunkEnd(let isLast):
            guard let line = take(through: "\r\n") else { return false }
            try require(line.isEmpty, .responseFraming, "a chunk is longer than its size")
            if isLast { try complete(isDelimitedByHandler: true) } else { expecting = .chunkSize }
        case .endOfConnection: _ = try readBody(upTo: .max)
        case .frames: return try readFrame()
        case .nothing: throw Violation(rule: .order, detail: "bytes follow the last response")
        }
        return true
    }

    private mutating func readHead(_ lines: [String]) throws(Violation) {
        guard lines[0].hasPrefix("HTTP/1.1 "), let status = Int(lines[0].dropFirst(9).prefix(3)) else {
            throw Violation(rule: .responseFraming, detail: "no status line: \(lines[0].prefix(40))")
        }
        func field(_ name: String) -> String? {
            lines.first { $0.hasPrefix(name + ": ") }.map { String($0.dropFirst(name.count + 2)) }
        }
        let request = record.request
        guard status != 100 else {
            let isWanted = request.expectsContinue && !request.isHTTP10 && record.permissionEnd == nil
            try require(isWanted, .order, "request \(current) gets a 100 Continue that it does not expect")
            return record.permissionEnd = offset
        }
        let isExpected =
            record.isHandled
            ? field("X-Request-Id") == request.path && status == record.status?.code
            : request.defect != nil && status == 400
        try require(isExpected, .order, "request \(current) gets the wrong response: \(lines)")
        try require(
            !record.expectsReply || !record.respondedAfterHangUp, .replyFate, "a tuple goes to a client that hung up")
        record.headEnd = offset
        guard status != 101 else { return (record.responseEnd, expecting) = (offset, .frames) }
        record.announcesClose = field("Connection") == "close" || request.isHTTP10 && field("Connection") == nil
        let mustClose = request.asksToClose || record.hasFailedBody
        try require(record.announcesClose || !mustClose, .order, "response \(current) must end the connection")
        let (length, isChunked) = (field("Content-Length").flatMap { Int($0) }, field("Transfer-Encoding") != nil)
        try require(
            !isChunked || length == nil && !request.isHTTP10, .responseFraming, "chunks are not allowed: \(lines)")
        if request.method == "HEAD" || status == 204 || status == 304 || length == 0 { return try complete() }
        expecting = isChunked ? .chunkSize : length.map { .body(remaining: $0) } ?? .endOfConnection
    }

    /// Returns the number of bytes that it has read.
    private mutating func readBody(upTo limit: Int) throws(Violation) -> Int {
        let part = take(min(limit, buffer.count))
        // The server writes the body of a refusal itself.
        guard record.isHandled else { return part.count }
        let isProduced =
            record.bytesWritten + part.count <= record.bytesProduced && Filler.has(part, at: record.bytesWritten)
        try require(isProduced, .responseFraming, "response \(current) has bytes that its handler did not write there")
        record.bytesWritten += part.count
        return part.count
    }

    private mutating func complete(isDelimitedByHandler: Bool = false) throws(Violation) {
        let isWhole = record.isProduced && record.bytesWritten == record.bytesProduced
        try require(
            isWhole || !isDelimitedByHandler, .responseFraming, "response \(current) looks complete, but is not")
        record.responseEnd = offset
        guard !record.announcesClose, current + 1 < records.count else { return expecting = .nothing }
        (current, expecting) = (current + 1, .head)
    }

    private mutating func readFrame() throws(Violation) -> Bool {
        try require(closeCode == nil, .webSocket, "bytes follow the close frame")
        let start = [UInt8](buffer.prefix(10))
        guard start.count >= 2 else { return false }
        let headCount = start[1] == 127 ? 10 : start[1] == 126 ? 4 : 2
        guard start.count >= headCount else { return false }
        let length = headCount == 2 ? Int(start[1]) : start[2..<headCount].reduce(0) { $0 << 8 | Int($1) }
        guard buffer.count >= headCount + length else { return false }
        _ = take(headCount)
        switch start[0] {
        case 0x81: _ = try readBody(upTo: length)
        case 0x88: closeCode = take(length).prefix(2).reduce(0) { $0 << 8 | Int($1) }
        case 0x89, 0x8a: _ = take(length)
        default: throw Violation(rule: .webSocket, detail: "a frame begins with \(start[0])")
        }
        return true
    }

    private mutating func take(_ count: Int) -> [UInt8] {
        defer { (buffer, offset) = (count == buffer.count ? Data() : buffer.dropFirst(count), offset + count) }
        return [UInt8](buffer.prefix(count))
    }

    /// The text before the delimiter; nil if the delimiter has not arrived.
    private mutating func take(through delimiter: String) -> String? {
        guard let range = buffer.range(of: Data(delimiter.utf8)) else { return nil }
        defer { _ = take(range.count) }
        return String(decoding: take(range.lowerBound - buffer.startIndex), as: UTF8.self)
    }
}
