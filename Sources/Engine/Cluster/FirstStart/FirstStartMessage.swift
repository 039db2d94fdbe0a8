import ByteCoding
import Raft

/// A message between servers of a plan that agree on the first configuration. docs/formats/peer-envelope.md describes it.
public struct FirstStartMessage: Equatable, Sendable {
    /// The sender's name in the plan.
    public var name: String
    /// The sender's node id, which is durable there.
    public var node: NodeID
    /// The sender's `ServerPlan.digest`.
    public var plan: UInt64
    /// The first configuration, if the sender has made it durable.
    public var configuration: Configuration?
    /// Whether the sender knows that every server has made the configuration durable.
    public var isFinished: Bool
    /// Whether the sender wants such a message back.
    public var asks: Bool
}

extension FirstStartMessage {
    private static let version: UInt8 = 1

    public func encode(into writer: inout ByteWriter) {
        writer.write(Self.version)
        writer.write(name)
        writer.write(node.rawValue)
        writer.write(plan)
        writer.write(UInt8(asks ? 1 : 0) | UInt8(isFinished ? 2 : 0))
        var body = ByteWriter()
        configuration?.encode(into: &body)
        writer.writePrefixed(body.bytes)
    }

    public init(decoding bytes: UnsafeRawBufferPointer) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        let version = try reader.readByte("first-start version")
        guard version == Self.version else { throw MalformedBytes("first-start version \(version)", at: 0) }
        name = try reader.readString("server name")
        node = NodeID(try reader.readUInt64("node id"))
        plan = try reader.readUInt64("plan digest")
        let flags = try reader.readByte("flags")
        guard flags <= 3 else { throw MalformedBytes("flags \(flags)", at: reader.offset - 1) }
        asks = flags & 1 != 0
        isFinished = flags & 2 != 0
        let body = try reader.readPrefixed("configuration")
        try reader.requireEnd("first-start message")
        configuration = nil
        if !body.isEmpty {
            var inner = ByteReader(body)
            configuration = try Configuration(from: &inner)
            try inner.requireEnd("configuration")
        }
        guard !isFinished || configuration != nil else { throw MalformedBytes("finished without configuration", at: 0) }
    }
}
