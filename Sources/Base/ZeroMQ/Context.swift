import CZeroMQ

/// A libzmq context: its I/O threads and the `inproc` names. One process usually needs one.
///
/// Every socket keeps its context alive, so the context ends after its last socket. The end waits for unsent messages of
/// sockets with a linger time. Sockets made here have none unless it is set.
public final class Context: @unchecked Sendable {
    // Proof for `@unchecked`: the pointer never changes, and libzmq's contexts may be used from any thread.
    let pointer: UnsafeMutableRawPointer

    /// - Parameters:
    ///   - ioThreads: one thread handles about a gigabyte per second without encryption.
    ///   - maximumSockets: how many sockets can exist at the same time.
    public init(ioThreads: Int32 = 1, maximumSockets: Int32 = 1023) throws(ZeroMQError) {
        guard let made = zmq_ctx_new() else { throw .last("make a ZeroMQ context") }
        pointer = made
        // If this throws, `deinit` frees the context, because all stored properties are set.
        try set(ZMQ_IO_THREADS, ioThreads)
        try set(ZMQ_MAX_SOCKETS, maximumSockets)
        // Sockets have a linger time of 0 by default, instead of an unlimited one.
        try set(ZMQ_BLOCKY, 0)
    }

    deinit { while zmq_ctx_term(pointer) == -1, zmq_errno() == EINTR {} }

    private func set(_ option: Int32, _ value: Int32) throws(ZeroMQError) {
        guard zmq_ctx_set(pointer, option, value) == 0 else { throw .last("set context option \(option) to \(value)") }
    }

    /// Makes every call on every socket of this context fail, including blocked calls. `isTermination` is true for these errors. The
    /// sockets must still be closed by their threads.
    public func shutdown() { _ = zmq_ctx_shutdown(pointer) }
}
