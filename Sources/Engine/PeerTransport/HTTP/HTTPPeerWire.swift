import StarlingSockets

/// The paths to which the frames of each lane are posted.
enum HTTPPeerPath {
    static let main = "/v1/peers/main"
    /// The lane for long messages, such as snapshots.
    static let bulk = "/v1/peers/bulk"
    static let all = [main, bulk]
}

/// The bytes of the few HTTP messages that peers exchange.
enum HTTPPeerWire {
    private static let endlessBody = "Content-Type: application/octet-stream\r\nTransfer-Encoding: chunked\r\n\r\n"

    static let admission = Array("HTTP/1.1 200 OK\r\n\(endlessBody)".utf8)
    static let lastChunk = Array("0\r\n\r\n".utf8)
    static let lineEnd = Array("\r\n".utf8)

    static func request(for route: HTTPPeerLane.Route) -> [UInt8] {
        Array("POST \(route.path) HTTP/1.1\r\nHost: \(route.endpoint)\r\n\(endlessBody)".utf8)
    }

    /// - Parameter status: the code and its phrase.
    static func refusal(_ status: String, because reason: String) -> [UInt8] {
        let body = reason + "\n"
        let fields =
            "Content-Type: text/plain; charset=utf-8\r\nContent-Length: \(body.utf8.count)\r\nConnection: close"
        return Array("HTTP/1.1 \(status)\r\n\(fields)\r\n\r\n\(body)".utf8)
    }
}

extension TCPStream {
    /// - Parameter bytes: at least one, because an empty chunk would end the body.
    func write(chunk bytes: [UInt8]) {
        write(Array(String(bytes.count, radix: 16).utf8) + HTTPPeerWire.lineEnd, bytes, HTTPPeerWire.lineEnd)
    }
}
