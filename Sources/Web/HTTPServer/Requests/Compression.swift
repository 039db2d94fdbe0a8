import HTTPMessages
import Synchronization
import WebBasics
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
    private static let vary = HTTPField(name: .vary, value: "Accept-Encoding")
    private static let types = [
        "application/json", "text/javascript", "image/svg+xml", "text/html", "text/css", "application/atom+xml",
        "application/rss+xml", "application/activity+json",
    ]

    private static func isPackable(_ response: Response) -> Bool {
        guard !response.headers.contains(.contentEncoding), let type = response.headers[.contentType] else {
            return false
        }
        return types.contains { type.hasPrefix($0) }
    }

    /// Tells caches that others may get the same content in another form. The length of the content makes no difference, because 304 has the same
    /// headers as 200 (RFC 9110, 15.4.5) without any content.
    static func addCacheHeaders(to response: inout Response) {
        guard [.ok, .notModified].contains(response.status), isPackable(response) else { return }
        response.headers.append(vary)
        // Different bytes need a different strong tag (RFC 9110, 8.8.1). A weak tag stands for all forms of the same content.
        if let tag = response.headers[.eTag], tag.hasPrefix("\"") { response.headers[.eTag] = "W/" + tag }
    }

    /// Whether to compress this response for clients that support it.
    static func isDue(_ response: Response) -> Bool {
        guard response.status == .ok || response.status == .created, let length = response.body.contentLength,
            bytes.contains(length)
        else { return false }
        return isPackable(response)
    }

    /// Compresses a body in advance. The response keeps its plain form, because handlers may still read or replace it.
    static func prepare(_ response: inout Response, for context: RequestContext) {
        guard context.options.isCompressed, case .bytes(let bytes) = response.body.content, isDue(response),
            context.takesPacked
        else { return }
        response.body.packed = gzipped(bytes)
    }

    static func packed(_ response: Response) async throws -> Response {
        var packed = response
        packed.headers[.contentEncoding] = "gzip"
        if let prepared = response.body.packed {
            packed.body = ResponseBody(bytes: prepared)
        } else {
            packed.body = ResponseBody(bytes: gzipped(try await bytes(of: response.body)))
        }
        return packed
    }

    private static func bytes(of body: ResponseBody) async throws -> [UInt8] {
        switch body.content {
        case .bytes(let bytes): return bytes
        case .parts(let produce):
            let collector = Collector()
            try await produce(collector)
            return collector.bytes.withLock { $0 }
        }
    }

    /// - Parameter codings: the value of `Accept-Encoding`, such as `gzip;q=1.0, br`.
    static func isWanted(_ codings: String) -> Bool {
        // Browsers begin the list with gzip.
        codings == "gzip" || codings.hasPrefix("gzip,")
            || WeightedValue.list(codings).contains { $0.value == "gzip" && $0.weight > 0 }
    }

    /// Collects the body that would be sent.
    private final class Collector: ResponseBodyWriter {
        let bytes = Mutex<[UInt8]>([])

        func write(_ part: [UInt8]) { bytes.withLock { $0 += part } }
    }
}

extension RouteOptions {
    /// Whether the route's responses may be compressed.
    var isCompressed: Bool { otherSites == .all || !isForPrograms }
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
