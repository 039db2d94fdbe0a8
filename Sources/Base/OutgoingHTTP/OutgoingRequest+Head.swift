extension OutgoingRequest {
    /// The client derives these headers from the URL and the body. Other values could make the host misread where the request ends.
    private static let derivedHeaders: Set = ["host", "content-length", "transfer-encoding"]
    /// Headers for requests that lack them. Without `Accept-Encoding`, a host may use any compression. Nil removes a default of libcurl.
    private static let defaults: [(name: String, value: String?)] = [
        ("Accept-Encoding", "identity"), ("Accept", nil), ("Expect", nil),
    ]
    private static let tokenMarks = Set("!#$%&'*+-.^_`|~".utf8)

    /// The reason why the request cannot be sent, or nil. libcurl would send line breaks unchanged, so they could add headers or requests.
    var problem: String? {
        guard Self.isToken(method) else { return "an invalid method" }
        guard url.target.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7f }) else { return "an invalid path" }
        let areValid = headers.allSatisfy { name, value in
            Self.isToken(name) && value.utf8.allSatisfy { $0 == 0x09 || $0 >= 0x20 && $0 != 0x7f }
        }
        return areValid ? nil : "an invalid header"
    }

    /// The headers in the form of `CURLOPT_HTTPHEADER`, separated by line feeds.
    var headerLines: String {
        var lines = "Host: \(url.authority)"
        var missing = Self.defaults
        for (name, value) in headers {
            let key = name.lowercased()
            guard !Self.derivedHeaders.contains(key) else { continue }
            missing.removeAll { $0.name.lowercased() == key }
            // libcurl drops a header with nothing after its colon, and has this form for empty values.
            lines += value.utf8.allSatisfy { $0 <= 0x20 } ? "\n\(name);" : "\n\(name): \(value)"
        }
        for (name, value) in missing { lines += "\n\(name):" + (value.map { " \($0)" } ?? "") }
        return lines
    }

    /// Whether the request needs `Content-Length` even if its body is empty.
    var expectsBody: Bool { !["GET", "HEAD", "DELETE"].contains(method) }

    private static func isToken(_ text: String) -> Bool {
        !text.isEmpty
            && text.utf8.allSatisfy { OutgoingURL.isLetter($0) || OutgoingURL.isDigit($0) || tokenMarks.contains($0) }
    }
}
