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
    /// The highest feature level that the sender supports. Nil once it holds a configuration, and in messages that releases before 0.7.0 can read.
    public var featureLevel: UInt32?
}

extension FirstStartMessage {
    /// The messages to send for this one. The receiver may run a release before 0.7.0, which drops a message with a level.
    var forAllReleases: [FirstStartMessage] {
        guard featureLevel != nil else { return [self] }
        var older = self
        older.featureLevel = nil
        return [self, older]
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(UInt8(featureLevel == nil ? 1 : 2))
        writer.write(name)
        writer.write(node.rawValue)
        writer.write(plan)
        writer.write(UInt8(asks ? 1 : 0) | UInt8(isFinished ? 2 : 0))
        var body = ByteWriter()
        configuration?.encode(into: &body)
        writer.writePrefixed(body.bytes)
        if let featureLevel { writer.write(featureLevel) }
    }

    public init(decoding bytes: UnsafeRawBufferPointer) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        let version = try reader.readByte("first-start version")
        guard version == 1 || version == 2 else { throw MalformedBytes("first-start version \(version)", at: 0) }
        name = try reader.readString("server name")
        node = NodeID(try reader.readUInt64("node id"))
        plan = try reader.readUInt64("plan digest")
        let flags = try reader.readByte("flags")
        guard flags <= 3 else { throw MalformedBytes("flags \(flags)", at: reader.offset - 1) }
        asks = flags & 1 != 0
        isFinished = flags & 2 != 0
        let body = try reader.readPrefixed("configuration")
        featureLevel = version == 2 ? try reader.readUInt32("feature level") : nil
        guard featureLevel != 0 else { throw MalformedBytes("feature level 0", at: reader.offset - 4) }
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
