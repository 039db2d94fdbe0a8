internal import CStarlingSockets

/// An incremental HTTP/1.1 parser. The caller reads from the socket, passes the bytes to `append`, and gets events from `next`.
/// Trailers produce no event.
///
/// It refuses all framing that a proxy could understand differently: folded lines, lines that do not end with CRLF, more than one field
/// for the body's length, transfer codings other than `chunked`, and chunk sizes with white space or more than 16 digits.
public final class HTTPParser {
    public enum Kind: Sendable {
        case requests
        /// This kind cannot parse responses to HEAD. A body that ends with the connection gets no `end`.
        case responses
    }

    /// Every message has one `head`, then any number of `body` parts, and one `end`.
    public enum Event: Sendable {
        case head(HTTPHead)
        case body([UInt8])
        case end
    }

    /// After a problem, every call of `next` throws it again.
    public enum Problem: Error { case malformed, tooLarge }

    private let handle: OpaquePointer
    /// The bytes from `start` on are unused. The array is freed when all are used, because most connections are idle.
    private var input: [UInt8] = []
    private var start = 0
    private var problem: Problem?

    /// - Parameters:
    ///   - fieldBytes: the limit for the target, and for the name or the value of a field.
    ///   - headBytes: the limit for a whole head, for the first line of a chunk, and for the trailers.
    ///   - fields: the maximum number of fields in a head.
    public init(_ kind: Kind, fieldBytes: UInt32 = 16 << 10, headBytes: UInt32 = 32 << 10, fields: UInt32 = 100) {
        let limits = starling_http_limits(field_bytes: fieldBytes, head_bytes: headBytes, fields: fields)
        handle = starling_http_parser_new(kind == .responses, limits)
    }

    deinit { starling_http_parser_free(handle) }

    /// The number of buffered bytes. The buffer has no limit, so the caller should stop reading above a threshold. That threshold must
    /// exceed `headBytes`, because a head stays in the buffer until it is complete.
    public var unusedCount: Int { input.count - start }
    /// The memory of the buffer. One unused byte keeps all of it.
    public var bufferBytes: Int { input.capacity }

    public func append(_ bytes: [UInt8]) {
        guard !input.isEmpty else { return input = bytes }
        input.removeFirst(start)
        start = 0
        input += bytes
    }

    /// Empties the buffer and returns its bytes, for a connection that switches to another protocol. The parser is unusable afterwards.
    public func takeUnused() -> [UInt8] {
        defer { drop(unusedCount) }
        return Array(input[start...])
    }

    /// Parses one event from the buffer. Nil means that the caller has to `append` more input.
    public func next() throws(Problem) -> Event? {
        if let problem { throw problem }
        let step = input[start...].withUnsafeBytes {
            starling_http_parse(handle, starling_bytes(start: $0.baseAddress, count: $0.count))
        }
        let range = start + step.start..<start + step.used
        defer { drop(step.used) }
        switch step.event {
        case STARLING_HTTP_NEEDS_MORE: return nil
        case STARLING_HTTP_HEAD: return .head(input[range].withUnsafeBytes(head))
        case STARLING_HTTP_BODY: return .body(range.count == input.count ? input : Array(input[range]))
        case STARLING_HTTP_END: return .end
        default:
            let problem = step.event == STARLING_HTTP_TOO_LARGE ? Problem.tooLarge : .malformed
            self.problem = problem
            throw problem
        }
    }

    private func drop(_ count: Int) {
        start += count
        guard start == input.count else { return }
        input = []
        start = 0
    }

    private func head(in bytes: UnsafeRawBufferPointer) -> HTTPHead {
        func text(_ range: starling_http_range) -> String {
            let part = bytes[Int(range.offset)..<Int(range.offset + range.count)]
            return String(decoding: UnsafeRawBufferPointer(rebasing: part), as: UTF8.self)
        }
        let head = starling_http_parser_head(handle)
        let fields = UnsafeBufferPointer(start: head.fields, count: head.field_count)
        return HTTPHead(
            method: text(head.method), target: text(head.target), status: Int(head.status),
            minorVersion: Int(head.minor_version), fields: fields.map { (text($0.name), text($0.value)) },
            keepsAlive: head.keeps_alive, hasBody: head.has_body)
    }
}

@available(*, unavailable)
extension HTTPParser: Sendable {}
