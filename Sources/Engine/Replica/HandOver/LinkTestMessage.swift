import ByteCoding

/// A message of the test with which a leader finds out whether another voter could send entries faster.
public struct LinkTestMessage: Sendable, Equatable {
    public enum Content: Sendable, Equatable {
        /// The leader asks the receiver to send to all voters at this rate.
        case request(bytesPerSecond: UInt64)
        /// Bytes without a meaning. `remaining` is the number of pieces that follow in this round.
        case padding(round: UInt8, remaining: UInt32, count: Int)
        /// The last piece of a round has arrived.
        case received(round: UInt8)
        /// A majority has received all rounds in time. A failed test has no answer.
        case passed
    }

    /// The leader chooses this number.
    public var test: UInt64
    public var content: Content

    func encode(into writer: inout ByteWriter) {
        writer.write(test)
        switch content {
        case .request(let rate):
            writer.write(UInt8(1))
            writer.write(rate)
        case .padding(let round, let remaining, let count):
            writer.write(UInt8(2))
            writer.write(round)
            writer.write(remaining)
            // The bytes are random, because a tunnel may compress its traffic.
            var random = SplitMix(seed: test &+ UInt64(remaining))
            writer.writePrefixed((0..<count).map { _ in UInt8(truncatingIfNeeded: random.next()) })
        case .received(let round):
            writer.write(UInt8(3))
            writer.write(round)
        case .passed: writer.write(UInt8(4))
        }
    }
}

extension LinkTestMessage {
    init(from reader: inout ByteReader) throws(MalformedBytes) {
        test = try reader.readUInt64("number of a link test")
        switch try reader.readByte("kind of a link test's message") {
        case 1: content = .request(bytesPerSecond: try reader.readUInt64("rate"))
        case 2:
            let round = try reader.readByte("round")
            let remaining = try reader.readUInt32("remaining pieces")
            content = .padding(round: round, remaining: remaining, count: try reader.readPrefixed("padding").count)
        case 3: content = .received(round: try reader.readByte("round"))
        case 4: content = .passed
        default: throw MalformedBytes("kind of a link test's message", at: reader.offset - 1)
        }
    }
}
