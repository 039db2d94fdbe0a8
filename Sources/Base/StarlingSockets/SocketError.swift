import Glibc

/// An error of the system, of the resolver or of TLS.
public struct SocketError: Error, Equatable, CustomStringConvertible {
    /// The POSIX error number. TLS and the resolver have no such numbers, so they report `EPROTO` and `EHOSTUNREACH` respectively.
    public let code: CInt
    public let description: String

    init(code: CInt = errno, reason: String? = nil) {
        self.code = code
        description = reason ?? String(cString: strerror(code))
    }
}
