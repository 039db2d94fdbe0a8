#if canImport(Glibc)
import Glibc
#endif

/// Ends a connection of a listening socket, as if its client had hung up. libzmq notices this, and closes the descriptor.
///
/// libzmq may have closed the descriptor just before, and its number may belong to another connection now. So nothing
/// happens unless the connection has this port.
public func endConnection(_ descriptor: Int32, atPort port: UInt16) {
    #if canImport(Glibc)
    var address = sockaddr_storage()
    var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
    let isKnown = withUnsafeMutablePointer(to: &address) { pointer in
        pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(descriptor, $0, &length) == 0 }
    }
    // In both address families, the port follows the family.
    let own = withUnsafeBytes(of: address) { UInt16(bigEndian: $0.loadUnaligned(fromByteOffset: 2, as: UInt16.self)) }
    if isKnown, own == port { shutdown(descriptor, Int32(SHUT_RDWR)) }
    #endif
}

/// The TCP progress of a connection. libzmq reports nothing about a message before all of it has arrived.
public struct TCPProgress: Equatable, Sendable {
    /// The number of bytes received since the connection began.
    public var received: UInt64
    /// The number of sent bytes that the other side's kernel has acknowledged. `unacknowledged` counts the rest.
    public var acknowledged: UInt64
    public var unacknowledged: Int

    /// Reads the progress from a descriptor. If libzmq has just closed it, the result is useless but harmless.
    /// - Returns: nil if this is no TCP connection, or the kernel does not report its progress.
    init?(of descriptor: Int32) {
        #if canImport(Glibc)
        // This is `struct tcp_info` in linux/tcp.h, where new fields are only added at the end. The two fields are at bytes 120 and 128.
        var info = [UInt64](repeating: 0, count: 32)
        var size = socklen_t(info.count * MemoryLayout<UInt64>.size)
        var waiting: Int32 = 0
        guard getsockopt(descriptor, Int32(IPPROTO_TCP), TCP_INFO, &info, &size) == 0, size >= 136,
            ioctl(descriptor, UInt(TIOCOUTQ), &waiting) == 0
        else { return nil }
        acknowledged = info[15]
        received = info[16]
        unacknowledged = Int(waiting)
        #else
        return nil
        #endif
    }
}
