import CTestTLS
import Foundation

/// The server's end of a connection of a `LoopbackListener`. All its functions block.
public final class LoopbackConnection {
    private static let pieceBytes = 64 << 10
    /// Linux's `POLLRDHUP`, which Swift does not import.
    private static let peerHasClosed: Int16 = 0x2000

    private let descriptor: Int32
    private let session: OpaquePointer?
    private var unread: [UInt8] = []

    init(_ descriptor: Int32, session: OpaquePointer?) {
        self.descriptor = descriptor
        self.session = session
    }

    /// Reads a request without its body. Nil if the connection ends first, or if the client does not speak HTTP.
    public func readHead() -> Receiver.Request? {
        // A method begins with a capital, and a TLS handshake does not.
        guard !unread.isEmpty || readMore(), (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(unread[0]),
            let words = readLine()?.split(separator: " "), words.count == 3
        else { return nil }
        var request = Receiver.Request(method: String(words[0]), target: String(words[1]), headers: [], body: [])
        while let line = readLine() {
            guard let colon = line.firstIndex(of: ":") else { return line.isEmpty ? request : nil }
            let value = line[colon...].dropFirst().trimmingCharacters(in: .whitespaces)
            request.headers.append((String(line[..<colon]), value))
        }
        return nil
    }

    /// Reads a request with the body that its `Content-Length` announces.
    public func readRequest() -> Receiver.Request? {
        guard var request = readHead(), let count = Int(request.header("Content-Length") ?? "0") else { return nil }
        while unread.count < count {
            guard readMore() else { return nil }
        }
        request.body = Array(unread[..<count])
        unread.removeFirst(count)
        return request
    }

    /// Returns false if the connection has ended.
    @discardableResult
    public func write(_ bytes: [UInt8]) -> Bool {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.prefix(Self.pieceBytes).withUnsafeBytes { piece in
                session.map { Int(test_tls_write($0, piece.baseAddress, Int32(piece.count))) }
                    ?? send(descriptor, piece.baseAddress, piece.count, 0)
            }
            guard count > 0 else { return false }
            rest = rest.dropFirst(count)
        }
        return true
    }

    @discardableResult
    public func write(_ text: String) -> Bool { write(Array(text.utf8)) }

    /// Returns whether the client closes the connection within this time.
    public func waitForClose(within time: Duration) -> Bool {
        var watch = pollfd(fd: descriptor, events: Self.peerHasClosed, revents: 0)
        return poll(&watch, 1, Int32(clamping: Int((time / .milliseconds(1)).rounded(.up)))) > 0
    }

    /// The next line without its CR LF; nil if the connection has closed.
    public func readLine() -> String? {
        while true {
            if let end = unread.firstIndex(of: UInt8(ascii: "\n")) {
                defer { unread.removeFirst(end + 1) }
                return String(decoding: unread[..<end].dropLast(), as: UTF8.self)
            }
            guard readMore() else { return nil }
        }
    }

    private func readMore() -> Bool {
        withUnsafeTemporaryAllocation(byteCount: Self.pieceBytes, alignment: 1) { buffer in
            let count =
                session.map { Int(test_tls_read($0, buffer.baseAddress, Int32(buffer.count))) }
                ?? recv(descriptor, buffer.baseAddress, buffer.count, 0)
            unread += buffer.prefix(max(0, count))
            return count > 0
        }
    }
}
