import CZeroMQ

/// A failed call of libzmq: the operation, and libzmq's error number with its text.
public struct ZeroMQError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The operation in words, such as "bind to tcp://127.0.0.1:7440".
    public var operation: String
    /// A value of `errno`, or one of libzmq's own.
    public var code: Int32

    public init(_ operation: String, code: Int32) {
        self.operation = operation
        self.code = code
    }

    /// The error of the call that has just failed on this thread.
    static func last(_ operation: String) -> ZeroMQError { ZeroMQError(operation, code: zmq_errno()) }

    /// Whether the context was shut down. The thread that gets this error should close its sockets and end.
    public var isTermination: Bool { code == terminated }

    /// Whether another process, or another socket of this one, uses the address.
    public var isAddressInUse: Bool { code == EADDRINUSE }

    public var text: String { String(cString: zmq_strerror(code)) }
    public var description: String { "cannot \(operation): \(text)" }
}

/// ETERM. C defines it as a sum, which Swift does not import.
let terminated: Int32 = 156_384_712 + 53
