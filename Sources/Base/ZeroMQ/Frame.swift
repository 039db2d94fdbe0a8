import CZeroMQ
import Glibc

/// A received frame. If the same object receives all frames, receiving allocates no memory in Swift.
///
/// It belongs to one thread.
public final class Frame {
    @usableFromInline let pointer: UnsafeMutablePointer<zmq_msg_t>

    /// A property of the connection that a frame came over.
    public enum Property: Sendable {
        /// The answer of the `ZAPAuthenticator`: the peer's authenticated CURVE public key as Z85 text.
        case userID
        /// The peer's IP address, without the port.
        case peerAddress
        case socketType
        /// The descriptor of the connection.
        case descriptor

        var name: StaticString {
            switch self {
            case .userID: "User-Id"
            case .peerAddress: "Peer-Address"
            case .socketType: "Socket-Type"
            case .descriptor: "__fd"
            }
        }
    }

    public init() {
        pointer = .allocate(capacity: 1)
        zmq_msg_init(pointer)
    }

    deinit {
        zmq_msg_close(pointer)
        pointer.deallocate()
    }

    /// The number of bytes in the frame.
    @inlinable public var count: Int { zmq_msg_size(pointer) }

    /// Whether the message continues in another frame.
    @inlinable public var more: Bool { zmq_msg_more(pointer) == 1 }

    /// The frame's bytes, which stay valid until the next receive into this object.
    @inlinable
    public func withUnsafeBytes<Result, Failure: Error>(
        _ body: (UnsafeRawBufferPointer) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try body(UnsafeRawBufferPointer(start: zmq_msg_data(pointer), count: zmq_msg_size(pointer)))
    }

    /// A copy of the frame's bytes.
    public var bytes: [UInt8] { withUnsafeBytes { [UInt8]($0) } }

    /// - Returns: nil if the connection does not have this property.
    public func property(_ property: Property) -> String? { withProperty(property) { $0.map { String(cString: $0) } } }

    /// Whether the property exists and has these bytes. This makes no String, because every message needs the check.
    public func has(_ property: Property, equalTo expected: [UInt8]) -> Bool {
        withProperty(property) { text in
            guard let text, strlen(text) == expected.count else { return false }
            return memcmp(text, expected, expected.count) == 0
        }
    }

    func withProperty<Result>(_ property: Property, _ body: (UnsafePointer<CChar>?) -> Result) -> Result {
        property.name.withUTF8Buffer { name in
            name.withMemoryRebound(to: CChar.self) { name in
                // The memory of a StaticString ends in 0. It is not empty here, so it has a base address.
                body(name.baseAddress.flatMap { zmq_msg_gets(pointer, $0) })
            }
        }
    }
}

@available(*, unavailable)
extension Frame: Sendable {}
