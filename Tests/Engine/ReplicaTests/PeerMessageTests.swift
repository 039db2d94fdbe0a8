import ByteCoding
import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Messages between replicas")
struct PeerMessageTests {
    private static let status = PeerStatus(
        role: .leader, term: Term(3), commit: LogIndex(10), applied: LogIndex(9), last: LogIndex(12),
        checkpoint: LogIndex(64),
        digest: 0xDEAD_BEEF, sentAt: 5, echo: 6, echoHeld: 7, version: "0.1.0 \u{E9}")

    private static func status(place: LeaderPlace?) -> PeerMessage {
        var status = status
        status.standing = PeerStanding(
            place: place, leaseTime: ToldLeaseTime(term: Term(3), milliseconds: 99), report: [1, 2])
        return .status(status)
    }

    static let messages: [PeerMessage] =
        [
            .raft(
                Message(
                    cluster: ClusterID(1), from: NodeID(2), to: NodeID(3), term: Term(4),
                    body: .appendRequest(
                        AppendRequest(
                            previousIndex: LogIndex(1), previousTerm: Term(1), commit: LogIndex(1),
                            entries: [Entry(index: LogIndex(2), term: Term(4), kind: .command, payload: [1, 2, 3])],
                            readRound: 8,
                            sentAt: 9)))),
            .forward([]), .forward([[1, 2, 3], [], [UInt8](repeating: 7, count: 300)]),
            .refused([
                CommandKey(session: SessionID(1), sequence: 2), CommandKey(session: SessionID(.max), sequence: .max),
            ]
            ),
            .keepAlive([SessionID(1), SessionID(.max)]), .status(status), status(place: nil),
            status(place: LeaderPlace(voters: 3, roundTrip: 8)),
            .snapshotPiece(SnapshotChunk(index: LogIndex(5), term: Term(6), offset: 7, total: 800, bytes: [1, 2])),
            .snapshotProgress(index: LogIndex(5), nextOffset: .max, complete: true),
            .snapshotRefused(index: LogIndex(5), reason: "the checksum of a chunk does not match"),
            .obstacle(.isBehind), .obstacle(.lacksState), .stateRequest(atLeast: LogIndex(5)),
            .reminder(index: LogIndex(5), term: Term(6)),
            .clock(PeerClock(wall: 1_700_000_000_000, sentAt: 1, echo: 0, echoHeld: .max)),
        ] + ClusterRequestCodingTests.messages

    private static func encoded(_ message: PeerMessage) -> [UInt8] {
        var writer = ByteWriter()
        message.encode(into: &writer)
        return writer.take()
    }

    private static func decoded(_ bytes: [UInt8]) -> PeerMessage? {
        bytes.withUnsafeBytes { try? PeerMessage(decoding: $0) }
    }

    @Test("Encoded messages can be decoded", arguments: messages)
    func roundTrip(_ message: PeerMessage) {
        #expect(Self.decoded(Self.encoded(message)) == message)
    }

    @Test("A snapshot chunk is accepted without a checksum, as the first release sends it")
    func uncheckedPiece() {
        let piece = PeerMessage.snapshotPiece(
            SnapshotChunk(index: LogIndex(5), term: Term(6), offset: 7, total: 800, bytes: [1, 2]))
        #expect(Self.decoded([6] + Self.encoded(piece).dropFirst(5)) == piece)
    }

    @Test("Truncated or overlong messages are refused", arguments: messages)
    func cut(_ message: PeerMessage) {
        let whole = Self.encoded(message)
        for count in 0..<whole.count { #expect(Self.decoded(Array(whole[..<count])) == nil) }
        #expect(Self.decoded(whole + [0]) == nil)
    }

    @Test("Corrupted messages crash neither the decoder nor a replica")
    func rubbish() {
        var random = SplitMix(seed: 42)
        var world = World(3)
        world.elect()
        let target = world.followers[0]
        var read = 0
        for round in 0..<20_000 {
            var bytes = Self.encoded(Self.messages[round % Self.messages.count])
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: 0...255, using: &random)
            }
            // Consensus has its own fuzzer: a forged message of it may rightly change everything.
            guard bytes[0] != 1, let message = Self.decoded(bytes) else { continue }
            if case .raft = message { continue }
            read += 1
            world.pass(target) { replica in
                bytes.withUnsafeBytes { try? replica.receive($0, from: NodeID(UInt64(target % 3 + 2))) }
            }
        }
        #expect(read > 1_000)
    }
}
