import ByteCoding
import Raft
import Testing

/// Tests the messages that the first release sends to servers that it has not heard from, while its cluster is at
/// feature level 1.
@Suite("Messages of the first version")
struct CapturedMessageTests {
    private static let captured: [String] = [
        "010101000000887766554433221102000000000000000100000000000000040000000000000007000000000000000200"
            + "000000000000",
        "010201000000887766554433221102000000000000000100000000000000040000000000000001",
        "010301000000887766554433221102000000000000000100000000000000040000000000000007000000000000000200"
            + "000000000000",
        "010401000000887766554433221102000000000000000100000000000000040000000000000000",
        "010501000000887766554433221102000000000000000100000000000000040000000000000007000000000000000200"
            + "00000000000006000000000000000500000000000000141A99BE1C000000020102000000000000000361626300030000"
            + "000000000000",
        "010601000000887766554433221102000000000000000100000000000000040000000000000005000000000000000100"
            + "000000000000010A00000000000000",
        "010601000000887766554433221102000000000000000100000000000000040000000000000005000000000000000100"
            + "00000000000002070000000000000003000000000000000100000000000000",
        "01060100000088776655443322110200000000000000010000000000000004000000000000000000000000000000FFFF"
            + "FFFFFFFFFFFF03",
        "01070100000088776655443322110200000000000000010000000000000004000000000000006300000000000000",
        "01080100000088776655443322110200000000000000010000000000000004000000000000006300000000000000010C"
            + "00000000000000",
        "0108010000008877665544332211020000000000000001000000000000000400000000000000630000000000000000",
    ]

    private static let entries = [
        Entry(index: LogIndex(8), term: Term(2), kind: .command, payload: Array("abc".utf8)),
        Entry(index: LogIndex(9), term: Term(3), kind: .noop, payload: []),
    ]

    private static let bodies: [Message.Body] = [
        .preVoteRequest(lastIndex: LogIndex(7), lastTerm: Term(2)),
        .preVoteResponse(VoteResponse(granted: true)),
        .voteRequest(lastIndex: LogIndex(7), lastTerm: Term(2)),
        .voteResponse(granted: false),
        .appendRequest(
            AppendRequest(
                previousIndex: LogIndex(7), previousTerm: Term(2), commit: LogIndex(6), entries: entries, readRound: 5,
                sentAt: 123_456_789_012)),
        .appendResponse(AppendResponse(result: .accepted(match: LogIndex(10)), readRound: 5, sentAt: 1)),
        .appendResponse(
            AppendResponse(
                result: .rejected(previousIndex: LogIndex(7), hintIndex: LogIndex(3), hintTerm: Term(1)), readRound: 5,
                sentAt: 1)),
        .appendResponse(AppendResponse(result: .alive, readRound: 0, sentAt: .max)),
        .readIndexRequest(context: 99),
        .readIndexResponse(context: 99, index: LogIndex(12)),
        .readIndexResponse(context: 99, index: nil),
    ]

    @Test("They decode, and every truncated prefix is refused", arguments: captured.indices)
    func decodes(_ i: Int) {
        let bytes = CapturedMessageTests.bytes(CapturedMessageTests.captured[i])
        let message = Message(
            cluster: ClusterID(0x1122_3344_5566_7788), from: NodeID(2), to: NodeID(1), term: Term(4), featureLevel: 1,
            body: CapturedMessageTests.bodies[i])
        #expect(MessageCodingTests.decode(bytes) == message)
        for length in 0..<bytes.count {
            #expect(MessageCodingTests.decode(Array(bytes[..<length])) == nil, "\(length) of \(bytes.count) bytes")
        }
    }

    private static func bytes(_ hexadecimal: String) -> [UInt8] {
        let digits = Array(hexadecimal.utf8)
        return stride(from: 0, to: digits.count, by: 2).compactMap {
            UInt8(String(decoding: digits[$0..<$0 + 2], as: UTF8.self), radix: 16)
        }
    }
}
