import Glibc

/// A connection that reads nothing. Its buffer holds some hundred bytes, so the rest of a response stays in the server's socket, as if the client's
/// machine had vanished.
struct DeafClient {
    struct Failed: Error { let code = errno }

    private let descriptor = socket(AF_INET, CInt(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)

    /// - Parameter request: short enough for the socket to take it at once.
    init(port: Int, sending request: String) throws {
        var size: CInt = 1
        setsockopt(descriptor, SOL_SOCKET, SO_RCVBUF, &size, socklen_t(MemoryLayout<CInt>.size))
        let address = sockaddr_in(
            sin_family: sa_family_t(AF_INET), sin_port: UInt16(port).bigEndian,
            sin_addr: in_addr(s_addr: INADDR_LOOPBACK.bigEndian), sin_zero: (0, 0, 0, 0, 0, 0, 0, 0))
        let result = withUnsafeBytes(of: address) {
            connect(descriptor, $0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count))
        }
        guard result == 0, write(descriptor, request, request.utf8.count) == request.utf8.count else { throw Failed() }
    }

    func close() { Glibc.close(descriptor) }
}
