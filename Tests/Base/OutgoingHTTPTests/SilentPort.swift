import Glibc
import Testing

/// A port on loopback at which the kernel takes connections, but no program serves them.
final class SilentPort: Sendable {
    let port: Int
    private let listener: CInt
    private let fillers: [CInt]

    /// - Parameters:
    ///   - host: the last byte of the address, which begins with 127.0.0.
    ///   - isDead: whether the port ignores connections, as a dead machine does. The kernel does that while a listener's queue is full.
    init(host: UInt32 = 1, port: Int = 0, isDead: Bool) throws {
        func open() -> CInt {
            socket(AF_INET, CInt(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue), 0)
        }
        let (listener, fillers) = (open(), isDead ? [open(), open(), open()] : [])
        var address = sockaddr_in()
        (address.sin_family, address.sin_port) = (sa_family_t(AF_INET), UInt16(port).bigEndian)
        address.sin_addr.s_addr = (INADDR_LOOPBACK - 1 + host).bigEndian
        let isListening = withUnsafeMutableBytes(of: &address) { bytes in
            let pointer = bytes.baseAddress?.assumingMemoryBound(to: sockaddr.self)
            var length = socklen_t(bytes.count)
            guard bind(listener, pointer, length) == 0, listen(listener, 0) == 0,
                getsockname(listener, pointer, &length) == 0
            else { return false }
            for filler in fillers { _ = connect(filler, pointer, length) }
            return true
        }
        (self.listener, self.fillers, self.port) = (listener, fillers, Int(address.sin_port.bigEndian))
        try #require(isListening)
    }

    deinit { for socket in fillers + [listener] { close(socket) } }

    /// The first bytes of a waiting connection, which is then closed. Nil if no connection is waiting.
    func firstBytes() -> [UInt8]? {
        let connection = accept(listener, nil, nil)
        guard connection >= 0 else { return nil }
        defer { close(connection) }
        var bytes = [UInt8](repeating: 0, count: 4_096)
        let count = recv(connection, &bytes, bytes.count, 0)
        return Array(bytes.prefix(max(0, count)))
    }
}
