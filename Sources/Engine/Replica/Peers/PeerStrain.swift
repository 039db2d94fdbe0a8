import ByteCoding

/// What slows a server down. A server sends this with its status, but only while something does.
public struct PeerStrain: Sendable, Equatable {
    /// The nanoseconds that even a small write takes on its disk; 0 if the disk is fast, or hangs.
    public var syncTime: UInt64
    /// Whether its disk has delayed a write noticeably within the last second.
    public var isDiskBusy: Bool
    /// Whether it is a leader that cannot commit in time.
    public var isStalled: Bool
    /// The bytes per second at which a follower's commands reach the leader, if that is too slow; otherwise 0.
    public var forwardingRate: UInt32

    static let none = PeerStrain(syncTime: 0, isDiskBusy: false, isStalled: false, forwardingRate: 0)
    /// No server reports a longer `syncTime`.
    private static let longestSync: UInt64 = 5_000_000_000
}

extension PeerStrain {
    func encode(into writer: inout ByteWriter) {
        writer.write(syncTime)
        writer.write(isDiskBusy)
        writer.write(isStalled)
        writer.write(forwardingRate)
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        syncTime = try reader.readUInt64("time of a sync")
        guard syncTime <= Self.longestSync else { throw MalformedBytes("time of a sync", at: reader.offset) }
        isDiskBusy = try reader.readBool("disk is busy")
        isStalled = try reader.readBool("is stalled")
        forwardingRate = try reader.readUInt32("forwarding rate")
    }
}
