import CZeroMQ
import Synchronization

#if canImport(Glibc)
import Glibc
#endif

/// Wakes a thread that waits in a `Poller`, from any thread. It uses an eventfd, which was faster than an `inproc` pair in measurements.
///
/// Put work in a queue, and then call `wake()`. The woken thread calls `drain()`, and **then** reads the queue. So it overlooks no work, and many
/// wakes before a drain cost only one system call.
public final class Waker: Sendable {
    /// The descriptor to add to the poller.
    public let fileDescriptor: Int32
    private let isAwake = Atomic<Bool>(false)

    public init() throws(ZeroMQError) {
        let made = starling_eventfd()
        guard made >= 0 else { throw ZeroMQError("make an eventfd", code: errno) }
        fileDescriptor = made
    }

    deinit { close(fileDescriptor) }

    /// Wakes the thread. This costs a system call only if no other wake is pending.
    public func wake() {
        guard !isAwake.exchange(true, ordering: .acquiringAndReleasing) else { return }
        var one: UInt64 = 1
        while write(fileDescriptor, &one, 8) == -1, errno == EINTR {}
    }

    /// Removes all wakes so far. Call it before reading the queue.
    public func drain() {
        var count: UInt64 = 0
        while read(fileDescriptor, &count, 8) == -1, errno == EINTR {}
        // Keep this order. A wake between the two steps is not written to the descriptor, but the thread sees its work now. In the other order, the
        // flag could stay set while the descriptor is empty, and every later wake would be lost.
        _ = isAwake.exchange(false, ordering: .acquiringAndReleasing)
    }
}
