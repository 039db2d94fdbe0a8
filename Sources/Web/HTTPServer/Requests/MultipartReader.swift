/// Reads a multipart body (RFC 7578) as it arrives, in pieces of any size.
package struct MultipartReader {
    package enum Event {
        /// A part's head. The content follows.
        case part(Multipart.Part)
        case content(ArraySlice<UInt8>)
    }

    private enum ParserState {
        case before, head, content, after
    }

    /// The longest thread has two fields for each of its 200 pictures.
    private static let partLimit = 500
    private static let headBytes = 16 << 10
    private static let lineEnd = Array("\r\n".utf8)

    /// The separator between two parts.
    private let mark: [UInt8]
    /// Bytes that may be the beginning of a mark or of a head. There is a line end at first, because the body may begin with a mark.
    private var pending = Self.lineEnd
    private var parserState = ParserState.before
    private var parts = 0

    package init(boundary: String) { mark = Array("\r\n--\(boundary)".utf8) }

    package mutating func add(_ bytes: some Sequence<UInt8>, _ tell: (Event) throws -> Void) throws {
        pending += bytes
        var rest = pending[...]
        while try step(&rest, tell) {}
        pending = Array(rest)
    }

    /// - Returns: false if it needs more bytes to continue.
    private mutating func step(_ rest: inout ArraySlice<UInt8>, _ tell: (Event) throws -> Void) throws -> Bool {
        switch parserState {
        case .before, .content:
            let end = Multipart.find(mark, in: rest)
            let content = end.map { rest[..<$0.lowerBound] } ?? rest.dropLast(mark.count - 1)
            // The text before the first boundary is for people whose mail program does not know this format.
            if parserState == .content, !content.isEmpty { try tell(.content(content)) }
            rest = rest[(end?.upperBound ?? content.endIndex)...]
            if end != nil { parserState = .head }
            return end != nil
        case .head:
            let head = rest.drop(while: Multipart.isBlank)
            if rest.starts(with: Array("--".utf8)) {
                parserState = .after
                return true
            }
            guard head.count >= 2 else {
                // Limit the blanks: they are searched again with each piece that arrives.
                guard rest.count <= Self.headBytes else { throw Multipart.malformed("has a part without a head") }
                return false
            }
            guard head.starts(with: Self.lineEnd) else { throw Multipart.malformed("has a part without a head") }
            guard let end = Multipart.find(Self.lineEnd + Self.lineEnd, in: head.dropFirst(2)) else {
                guard rest.count <= Self.headBytes else { throw Multipart.malformed("has a part without a head") }
                return false
            }
            parts += 1
            guard parts <= Self.partLimit else { throw Multipart.malformed("has more than \(Self.partLimit) parts") }
            let lines = String(decoding: head.dropFirst(2).prefix(upTo: end.lowerBound), as: UTF8.self)
            try tell(.part(try Multipart.part(lines)))
            rest = rest[end.upperBound...]
            parserState = .content
            return true
        case .after:
            rest = []
            return false
        }
    }

    package func end() throws(APIError) {
        switch parserState {
        case .before: throw Multipart.malformed("does not have the boundary that its header names")
        case .head: throw Multipart.malformed("has a part without a head")
        case .content: throw Multipart.malformed("does not end")
        case .after: return
        }
    }
}
