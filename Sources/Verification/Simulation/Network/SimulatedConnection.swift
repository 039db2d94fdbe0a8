import StarlingCollections
import Raft

/// A connection with a limited bandwidth. It carries one message after another, so a message waits for all earlier ones. If the bandwidth changes,
/// the waiting messages go on at the new speed.
struct SimulatedConnection {
    struct Message {
        var from: NodeID
        var to: NodeID
        var bytes: [UInt8]
    }

    private(set) var bytesPerSecond: UInt64
    private var messages: Deque<Message> = []
    /// The size of all waiting messages.
    private(set) var byteCount = 0
    /// When the first message will have been carried; nil if there is none.
    private(set) var carriedAt: UInt64?

    init(bytesPerSecond: UInt64) { self.bytesPerSecond = bytesPerSecond }

    /// - Returns: whether the message is the first, so that `carriedAt` has changed.
    mutating func append(_ message: Message, at now: UInt64) -> Bool {
        messages.append(message)
        byteCount += message.bytes.count
        guard messages.count == 1 else { return false }
        beginFirst(at: now)
        return true
    }

    /// Removes the first message if it has been carried by now.
    mutating func takeCarried(at now: UInt64) -> Message? {
        guard let carriedAt, carriedAt <= now, let first = messages.popFirst() else { return nil }
        byteCount -= first.bytes.count
        beginFirst(at: now)
        return first
    }

    mutating func setSpeed(_ speed: UInt64, at now: UInt64) {
        if let end = carriedAt, end > now { carriedAt = now + (end - now) * bytesPerSecond / speed }
        bytesPerSecond = speed
    }

    /// Drops the waiting messages, as a broken connection does.
    mutating func reset() { self = SimulatedConnection(bytesPerSecond: bytesPerSecond) }

    private mutating func beginFirst(at now: UInt64) {
        carriedAt = messages.first.map { now + UInt64($0.bytes.count) * 1_000_000_000 / bytesPerSecond }
    }
}
