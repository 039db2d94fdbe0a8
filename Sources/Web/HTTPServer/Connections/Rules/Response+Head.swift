import HTTPMessages

extension Response {
    /// What becomes of the connection after a response.
    enum Persistence: Equatable {
        case close
        /// A client of HTTP/1.0 expects the end unless it hears otherwise. See `Deadlines.browserIdleEnd` for brief connections.
        case keep(isAnnounced: Bool, isBrief: Bool)
        case upgrade
    }

    /// Firefox drops the connection after this time by its own clock. It is shorter than ours, so that no request crosses our close.
    private static let briefKeepAlive = "timeout=\(GatewayLimits.browserIdleSeconds - 1)"

    /// The status line and the headers. Only the connection writes the headers about framing, so that no handler can contradict it.
    func head(_ framing: Exchange.Framing, _ persistence: Persistence, date: String) -> [UInt8] {
        var bytes: [UInt8] = []
        // The allocator keeps blocks of up to 1 KiB ready for each thread.
        bytes.reserveCapacity(960)
        bytes.append("HTTP/1.1 ")
        bytes.append(String(status.code))
        bytes.append(" ")
        bytes.append(status.reasonPhrase)
        bytes.append("\r\n")
        for field in headers
        where field.name != .contentLength && field.name != .transferEncoding && field.name != .connection {
            bytes.appendField(field.name.rawName, field.value)
        }
        switch framing {
        case .length(let count): bytes.appendField("Content-Length", String(count))
        case .chunks: bytes.appendField("Transfer-Encoding", "chunked")
        case .none, .endOfConnection: break
        }
        bytes.appendField("Date", date)
        bytes.appendField("Server", "Starling")
        switch persistence {
        case .close: bytes.appendField("Connection", "close")
        case .upgrade: bytes.appendField("Connection", "upgrade")
        case .keep(let isAnnounced, let isBrief):
            if isAnnounced { bytes.appendField("Connection", "keep-alive") }
            if isBrief { bytes.appendField("Keep-Alive", Self.briefKeepAlive) }
        }
        bytes.append("\r\n")
        return bytes
    }
}

extension [UInt8] {
    fileprivate mutating func append(_ text: String) {
        var text = text
        text.withUTF8 { append(contentsOf: $0) }
    }

    fileprivate mutating func appendField(_ name: String, _ value: String) {
        append(name)
        append(UInt8(ascii: ":"))
        append(UInt8(ascii: " "))
        append(value)
        append(UInt8(ascii: "\r"))
        append(UInt8(ascii: "\n"))
    }
}
