import Glibc

/// An error of the system, of the resolver or of TLS.
public struct SocketError: Error, Equatable, CustomStringConvertible {
    /// A value of `errno`. Errors of TLS have `EPROTO`, and those of the resolver have `EHOSTUNREACH`.
    public let code: CInt
    public let description: String

    init(code: CInt = errno, reason: String? = nil) {
        self.code = code
        description = reason ?? String(cString: strerror(code))
    }
}
