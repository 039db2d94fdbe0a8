import HTTPMessages
import NIOCore
import Zlib

/// Compresses responses for clients that support it. A timeline shrinks to a tenth, which matters on phones.
///
/// A member's page contains text by others beside secrets, and its length would reveal whether both are alike (the BREACH
/// attack). The attack needs many requests from another site. So with a cookie, a page is compressed only if the browser says
/// that the request comes from this site or from its user. The secret of forms is also masked anew in each response.
enum Compression {
    fileprivate static let fetchSite = HTTPField.Name("Sec-Fetch-Site") ?? .origin
    /// A shorter response fits into one packet anyway. A longer one would take too much time.
    private static let bytes = 1_000...(2 << 20)
    private static let vary = CollectionOfOne(HTTPField(name: .vary, value: "Accept-Encoding"))
    private static let types = [
        "application/json", "text/javascript", "image/svg+xml", "text/html", "text/css", "application/atom+xml",
        "application/rss+xml", "application/activity+json",
    ]

    private static func isPackable(_ response: Response) -> Bool {
        guard !response.headers.contains(.contentEncoding), let type = response.headers.single(.contentType) else {
            return false
        }
        return types.contains { type.hasPrefix($0) }
    }

    /// Tells caches that others may get the same content in another form. The length of the content makes no difference, because 304 has the same
    /// headers as 200 (RFC 9110, 15.4.5) without any content.
    static func addCacheHeaders(to response: inout Response) {
        guard [.ok, .notModified].contains(response.status), isPackable(response) else { return }
        response.headers.add(vary)
        // Different bytes need a different strong tag (RFC 9110, 8.8.1). A weak tag stands for all forms of the same content.
        if let tag = response.headers[.eTag], tag.hasPrefix("\"") { response.headers[.eTag] = "W/" + tag }
    }

    /// Whether to compress this response for clients that support it.
    static func isDue(_ response: Response) -> Bool {
        guard response.status == .ok, let length = response.body.contentLength, bytes.contains(length) else {
            return false
        }
        return isPackable(response)
    }

    static func packed(_ response: Response) async throws -> Response {
        let body = Collector.Body()
        try await response.body.write(Collector(body: body))
        var headers = response.headers
        headers[.contentLength] = nil
        headers[.contentEncoding] = "gzip"
        let packed = gzipped(Array(body.bytes.readableBytesView))
        return Response(status: .ok, headers: headers, body: ResponseBody(byteBuffer: ByteBuffer(bytes: packed)))
    }

    /// - Parameter codings: the value of `Accept-Encoding`, such as `gzip;q=1.0, br`.
    static func isWanted(_ codings: String) -> Bool {
        codings.split(separator: ",").contains { coding in
            let parts = coding.lowercased().filter { $0 != " " }.split(separator: ";")
            let weight = parts.dropFirst().first { $0.hasPrefix("q=") }.flatMap { Double($0.dropFirst(2)) } ?? 1
            return parts.first == "gzip" && weight > 0
        }
    }

    /// Collects the body that would be sent.
    private struct Collector: ResponseBodyWriter {
        final class Body {
            var bytes = ByteBuffer()
        }

        let body: Body

        mutating func write(_ buffer: ByteBuffer) { body.bytes.writeImmutableBuffer(buffer) }
        consuming func finish(_ trailingHeaders: HTTPFields?) {}
    }
}

extension RequestContext {
    /// Whether the response may be compressed: the client supports that, and the length of the response reveals no secret.
    package var takesPacked: Bool {
        let mayHaveSecret =
            options.otherSites != .all && !options.isSameForAll && request.headers.contains(.cookie)
            && !["same-origin", "none"].contains(request.headers[Compression.fetchSite] ?? "")
        return !mayHaveSecret && Compression.isWanted(request.headers[.acceptEncoding] ?? "")
    }
}
