internal import CStarlingSockets
import Glibc

extension Unmanaged {
    /// The object behind the context of a callback. Every registration passes an object, so the context is never nil.
    static func object(at context: UnsafeMutableRawPointer?) -> Instance { fromOpaque(context!).takeUnretainedValue() }
}

extension Array<UInt8> {
    init(_ bytes: starling_bytes) { self.init(UnsafeRawBufferPointer(start: bytes.start, count: bytes.count)) }

    /// Lends the array's storage to C until `body` returns.
    func withCBytes<Result>(_ body: (starling_bytes) -> Result) -> Result {
        withUnsafeBytes { body(starling_bytes(start: $0.baseAddress, count: $0.count)) }
    }
}

extension Duration {
    /// A longer timer is cut to this duration, about 30 years, so that its milliseconds fit an integer.
    private static let longestTimer = Duration.seconds(1_000_000_000)

    /// The whole milliseconds, rounded up.
    var timerMilliseconds: UInt64 {
        let (seconds, attoseconds) = min(max(self, .zero), Self.longestTimer).components
        let perMillisecond: Int64 = 1_000_000_000_000_000
        return UInt64(seconds * 1_000 + (attoseconds + perMillisecond - 1) / perMillisecond)
    }
}

/// Ignores errors: the options in use fail only on a broken socket, whose next use reports that.
func setOption(_ name: CInt, at level: some BinaryInteger, of descriptor: CInt, to value: CInt) {
    var value = value
    setsockopt(descriptor, CInt(level), name, &value, socklen_t(MemoryLayout<CInt>.size))
}

/// Creates a socket that child processes do not inherit.
func openSocket(family: CInt, type: UInt32) throws(SocketError) -> CInt {
    let result = socket(family, CInt(type | SOCK_CLOEXEC.rawValue), 0)
    if result < 0 { throw SocketError() }
    return result
}
