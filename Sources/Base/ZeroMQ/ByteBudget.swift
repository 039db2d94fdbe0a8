import CZeroMQ
import Synchronization

#if canImport(Glibc)
import Glibc
#endif

/// Limits the bytes that libzmq holds for one purpose. libzmq's own high-water marks count messages, whatever their size.
///
/// It can be used from any thread. An empty budget accepts one message of any size, because a large one could never be sent otherwise.
public final class ByteBudget: Sendable {
    public let limit: Int
    private let held = Atomic<Int>(0)

    public init(limit: Int) { self.limit = limit }

    /// The number of bytes that libzmq holds now.
    public var used: Int { held.load(ordering: .relaxed) }

    func reserve(_ count: Int) -> Bool {
        // Two threads could both pass here, and exceed the limit by one message. But the budget of a socket has only one sending thread.
        let before = held.load(ordering: .relaxed)
        guard before == 0 || before + count <= limit else { return false }
        held.add(count, ordering: .relaxed)
        return true
    }

    fileprivate func giveBack(_ count: Int) { held.subtract(count, ordering: .relaxed) }

    /// The size of the frame is stored before its bytes, because libzmq passes only their address to the release function.
    private static let prefix = 16

    /// - Returns: false if there was no memory. The reserved bytes are free again then.
    func makeFrame(_ count: Int, _ frame: inout zmq_msg_t, _ fill: (UnsafeMutableRawBufferPointer) -> Void) -> Bool {
        guard let block = malloc(Self.prefix + count) else {
            giveBack(count)
            return false
        }
        block.storeBytes(of: count, as: Int.self)
        let data = block + Self.prefix
        fill(UnsafeMutableRawBufferPointer(start: data, count: count))
        let release: @convention(c) (UnsafeMutableRawPointer?, UnsafeMutableRawPointer?) -> Void = { data, hint in
            // libzmq passes the two pointers from below, exactly once.
            guard let data, let hint else { return }
            let block = data - ByteBudget.prefix
            Unmanaged<ByteBudget>.fromOpaque(hint).takeRetainedValue().giveBack(block.load(as: Int.self))
            free(block)
        }
        let hint = Unmanaged.passRetained(self)
        guard zmq_msg_init_data(&frame, data, count, release, hint.toOpaque()) == 0 else {
            hint.release()
            giveBack(count)
            free(block)
            return false
        }
        return true
    }
}
