import ByteCoding
import TupleSpace

/// Builds frames in memory that is used again and again, so that items need no allocation.
///
/// One of the `begin` functions begins a frame, and the `append` functions add items. Send `bytes`; the next `begin` deletes them.
public struct ClientFrameWriter: Sendable {
    @usableFromInline var writer: ByteWriter
    /// The number of requests or responses in the frame.
    @inlinable public var itemCount: Int { items }
    @usableFromInline var items = 0

    public init(reserving capacity: Int = 4_096) {
        writer = ByteWriter(reserving: capacity)
    }

    /// The bytes of the frame so far.
    @inlinable public var bytes: [UInt8] { writer.bytes }
    @inlinable public var byteCount: Int { writer.count }
    @inlinable public var isEmpty: Bool { items == 0 }
    /// Whether the next item should go into another frame.
    @inlinable public var isFull: Bool { writer.count >= FrameLimits.gatheredBytes }

    // MARK: Frames

    public mutating func beginRequests() { begin(.requests) }
    public mutating func beginResponses() { begin(.responses) }

    /// Makes a complete `ping`. The server returns the number.
    public mutating func makePing(_ number: UInt64) {
        begin(.ping)
        writer.write(number)
    }

    /// Makes a complete `pong`.
    public mutating func makePong(_ number: UInt64) {
        begin(.pong)
        writer.write(number)
    }

    /// Makes a complete `hello`.
    public mutating func make(_ hello: Hello) {
        begin(.hello)
        hello.encode(into: &writer)
    }

    /// Makes a complete `welcome`.
    public mutating func make(_ welcome: Welcome) {
        begin(.welcome)
        welcome.encode(into: &writer)
    }

    /// Makes a complete `refused`.
    public mutating func makeRefusal(_ failure: Failure) {
        begin(.refused)
        failure.encode(into: &writer)
    }

    private mutating func begin(_ kind: ClientFrameKind) {
        writer.reset()
        items = 0
        writer.write(kind.rawValue)
    }

    // MARK: Requests

    /// Appends a request with an encoded payload.
    @inlinable
    public mutating func appendRequest(id: UInt64, kind: ClientRequestKind, payload: UnsafeRawBufferPointer) {
        appendRequest(id: id, kind: kind) { $0.write(raw: payload) }
    }

    /// Appends a request whose payload is written in place.
    @inlinable
    public mutating func appendRequest(id: UInt64, kind: ClientRequestKind, _ payload: (inout ByteWriter) -> Void) {
        appendItem { writer in
            writer.writeVarint(id)
            writer.write(kind.rawValue)
        } payload: {
            payload(&$0)
        }
    }

    /// Appends a command. `operation` is an encoded `Operation`.
    @inlinable
    public mutating func appendCommand(
        id: UInt64, session: SessionID, sequence: UInt64, acknowledgedBelow: UInt64, acknowledged: [UInt64],
        operation: UnsafeRawBufferPointer
    ) {
        appendRequest(id: id, kind: .command) { writer in
            writer.write(session.rawValue)
            writer.write(sequence)
            writer.writeVarint(acknowledgedBelow)
            writer.writeVarint(UInt64(acknowledged.count))
            for single in acknowledged { writer.writeVarint(single) }
            writer.write(raw: operation)
        }
    }

    // MARK: Responses

    /// Appends a response with an encoded payload.
    @inlinable
    public mutating func appendResponse(
        id: UInt64, kind: ClientResponseKind, position: Position, payload: UnsafeRawBufferPointer
    ) {
        appendResponse(id: id, kind: kind, position: position) { $0.write(raw: payload) }
    }

    /// Appends a response whose payload is written in place.
    @inlinable
    public mutating func appendResponse(
        id: UInt64, kind: ClientResponseKind, position: Position, _ payload: (inout ByteWriter) -> Void
    ) {
        appendItem { writer in
            writer.writeVarint(id)
            writer.write(kind.rawValue)
            writer.writeVarint(position.index)
            writer.writeVarint(UInt64(position.ordinal))
        } payload: {
            payload(&$0)
        }
    }

    // MARK: Items

    /// Writes the head of an item, the length of its payload, and the payload. The length comes first, but is known last. So it has a fixed width: a
    /// varint of four bytes, which may be longer than necessary.
    @inlinable
    mutating func appendItem(_ head: (inout ByteWriter) -> Void, payload: (inout ByteWriter) -> Void) {
        head(&writer)
        let lengthAt = writer.count
        writer.write(UInt32(0))
        payload(&writer)
        let length = writer.count - lengthAt - 4
        precondition(length < 1 << 28, "a payload is below 256 MiB, far above every limit")
        writer.patch(Self.fourByteVarint(UInt32(length)), at: lengthAt)
        items += 1
    }

    /// Encodes seven bits per byte, the lowest first. The highest bit of all bytes except the last one says that more follow.
    @inlinable
    static func fourByteVarint(_ value: UInt32) -> UInt32 {
        let groups = value & 0x7F | (value << 1) & 0x7F00 | (value << 2) & 0x7F_0000 | (value << 3) & 0x7F00_0000
        return groups | 0x0080_8080
    }
}
