import HTTPMessages
import WebBasics

/// A request that a browser sends for one of our pages: the page itself, a file in it, or a request of its script.
struct BrowserRequest {
    /// The request's `X-Request-Id`, by which the page's script asks whether the request has arrived.
    let id: String?
    /// Whether a proxy has passed the request on. Then the connection is the proxy's, even if the proxy is not trusted.
    let isForwarded: Bool
    /// Whether the connection must end with the response, because no script may be there to rescue the next click.
    ///
    /// Chromium ignores `Keep-Alive`, so it keeps a connection if the machine dies before the server has closed it. Without JavaScript it sends
    /// no `Sec-CH-UA`. It asks for a document itself only where our service worker does not run.
    let isLast: Bool
    /// Whether our service worker gets this browser's next click past a dead machine. Nil if the request does not tell, as for a picture.
    let hasWorker: Bool?

    /// Nil for requests of programs, of apps, and of other sites' pages.
    init?(_ request: HTTPRequest) {
        let path = request.path.utf8
        guard !path.starts(with: "/v1/".utf8), !path.starts(with: "/api/".utf8) else {
            return nil
        }
        let fields = request.headerFields
        let agent = fields[.userAgent] ?? ""
        let destination = fields[.secFetchDest]
        if let site = fields[.secFetchSite] {
            guard site == "same-origin" || site == "none" || destination == "document" else { return nil }
        } else {
            // Browsers send `Sec-Fetch-Site` only with TLS. Node's fetch never sends it.
            guard agent.hasPrefix("Mozilla/"), fields.contains(.acceptLanguage) else { return nil }
        }
        id = fields[.requestID].flatMap { RequestID.isUsable($0) ? $0 : nil }
        isForwarded = Self.isForwarded(fields)
        let hasNoScript = destination != "empty" && !fields.contains(.secCHUA)
        isLast = (destination == "document" || hasNoScript) && agent.containsBytes(of: "Chrome/")
        hasWorker = fields.contains(.worker) ? true : destination == "document" ? false : nil
    }

    static func isForwarded(_ fields: HTTPFields) -> Bool {
        fields.contains { proxyFields.contains($0.name) }
    }

    private static let proxyFields: [HTTPField.Name] = [
        .forwardedFor, .forwarded, .forwardedProtocol, .forwardedHost, .realIP, .via,
    ]

    /// Whether a TLS ClientHello may be a browser's. Chromium and Safari put a GREASE value first among their ciphers (RFC 8701). OpenSSL, Go, Java
    /// and Node do not.
    static func isBrowserHello(_ bytes: some Collection<UInt8>) -> Bool {
        // The headers of the record and the message, the version and the random bytes come before the session id (RFC 8446, 4.1.2).
        let session = bytes.dropFirst(43)
        guard let length = session.first else { return false }
        let cipher = Array(session.dropFirst(1 + Int(length) + 2).prefix(2))
        return cipher.count == 2 && cipher[0] == cipher[1] && cipher[0] & 0x0f == 0x0a
    }
}

extension HTTPField.Name {
    // The names are valid tokens, so none of these is nil.
    fileprivate static let secFetchDest = HTTPField.Name("Sec-Fetch-Dest")!
    fileprivate static let secCHUA = HTTPField.Name("Sec-CH-UA")!
    fileprivate static let worker = HTTPField.Name("Starling-Worker")!
    fileprivate static let realIP = HTTPField.Name("X-Real-IP")!
}
