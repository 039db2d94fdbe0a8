import Raft
import Testing

@testable import Blobs

@Suite("Blob chunks in transit")
struct BlobTransferTests {
    private let first = NodeID(1)
    private let second = NodeID(2)

    private func time(_ milliseconds: UInt64) -> MonotonicTime { .zero.advanced(byMilliseconds: milliseconds) }

    @Test("Late chunks are accepted from any sender, even if parts of them were requested again")
    func late() {
        var transfer = BlobTransfer()
        let beginning = BlobTransfer.Piece(offset: 0, count: 100)
        let rest = BlobTransfer.Piece(offset: 100, count: 200)
        let part = BlobTransfer.Piece(offset: 100, count: 50)
        var asked = [transfer.takeNext(upTo: 100, at: time(0)), transfer.takeNext(upTo: 100, at: time(0))]
        #expect(asked == [beginning, nil], "nobody knows yet how long it is")
        var receipts = [transfer.receive(beginning, of: 300, from: first, at: time(10))]
        asked = [transfer.takeNext(upTo: 200, at: time(10))]
        transfer.interrupt()
        #expect(transfer.inFlight == 0)
        asked.append(transfer.takeNext(upTo: 50, at: time(5_000)))
        #expect(asked == [rest, part] && transfer.inFlight == 50)
        receipts.append(transfer.receive(part, of: 300, from: second, at: time(5_010)))
        #expect(!transfer.isComplete)
        receipts.append(transfer.receive(rest, of: 300, from: first, at: time(6_000)))
        #expect(transfer.isComplete && transfer.senders == [first, second])
        receipts.append(transfer.receive(part, of: 300, from: second, at: time(6_000)))
        receipts.append(transfer.receive(part, of: 301, from: second, at: time(6_000)))
        #expect(
            receipts == [
                .new(milliseconds: 10), .new(milliseconds: 5_000), .new(milliseconds: 5_990), .known, .other,
            ])
    }

    @Test("Chunks beyond the end are not requested again once the size is known")
    func shorter() {
        var transfer = BlobTransfer()
        _ = transfer.takeNext(upTo: 100, at: time(0))
        transfer.interrupt()
        // The rest of the first question stays to be asked.
        #expect(transfer.takeNext(upTo: 40, at: time(10)) == .init(offset: 0, count: 40))
        let whole = BlobTransfer.Piece(offset: 0, count: 30)
        #expect(transfer.receive(whole, of: 30, from: first, at: time(20)) == .new(milliseconds: 20))
        #expect(transfer.isComplete && transfer.takeNext(upTo: 40, at: time(20)) == nil)
    }

    @Test("The timeout doubles after a silence, and the transfer gives up after the second")
    func timeout() {
        var transfer = BlobTransfer()
        var answers: [BlobTransfer.Verdict] = []
        for milliseconds: UInt64 in [0, 999, 1_000, 2_999, 3_000] {
            answers.append(transfer.verdict(at: time(milliseconds), milliseconds: 1_000))
            _ = transfer.takeNext(upTo: 100, at: time(milliseconds))
        }
        #expect(answers == [.waits, .waits, .asksAgain, .waits, .isOver])
    }

    @Test("A fast link gets a window of 512 KiB, and a slow link one small chunk at a time")
    func lines() {
        var line = BlobLine()
        for _ in 0..<10 { line.heard(after: 5) }
        #expect(line.window == 512 << 10 && line.pieceBytes == BlobMessage.pieceBytes)
        #expect(line.timeout(atLeast: 1_000) == 1_000)
        for _ in 0..<10 { line.heard(after: 2_000) }
        #expect(line.window == 16 << 10 && line.pieceBytes == 16 << 10)
        #expect(line.timeout(atLeast: 1_000) == 4_000)
    }

    @Test("A blob that no server has is queued once for its next turn, however often it is requested")
    func missing() {
        let id = BlobID(of: [1])
        var missing = MissingBlobs()
        missing.add(id, isOwed: true)
        var taken = [missing.takeNext(at: time(0))]
        for _ in 0..<100 {
            missing.postpone(id, until: time(1_000), because: .nowhere)
            missing.remove(id)
            missing.add(id, isOwed: false)
        }
        #expect(missing.queuedCount == 1 && missing.count == 1)
        taken += [missing.takeNext(at: time(999)), missing.takeNext(at: time(1_000))]
        #expect(taken == [id, nil, id])
    }
}
