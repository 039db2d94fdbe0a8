import Raft

/// The progress of one blob's transfer. All servers send the same pieces, so the next server need not send what another one has sent.
struct BlobTransfer: Sendable {
    struct Piece: Equatable, Sendable {
        var offset: UInt64
        var count: UInt64
    }

    enum Receipt: Equatable {
        /// The piece is new, and was asked for this long ago.
        case new(milliseconds: UInt64)
        /// The piece is here already.
        case known
        /// The piece does not belong to the same bytes as the earlier ones.
        case other
    }

    enum Verdict { case waits, asksAgain, isOver }

    private struct Question {
        var piece: Piece
        /// When the piece was asked for the first time.
        let askedAt: MonotonicTime
        /// Whether an answer may still come. If not, the piece has to be asked for again.
        var isInFlight = true
    }

    /// The number of unanswered questions after which another server is asked.
    private static let repeats = 2

    /// The size of the blob, known from the first piece on.
    private var total: UInt64?
    /// The number of received bytes.
    private(set) var received: UInt64 = 0
    /// No bytes from this offset on were asked for yet.
    private var next: UInt64 = 0
    /// Pieces that were asked for and are not here.
    private var questions: [Question] = []
    private(set) var senders: Set<NodeID> = []
    private var repeated = 0
    private var heardAt = MonotonicTime.zero

    var hasBegun: Bool { total != nil }
    var isComplete: Bool { total == received }
    /// The number of bytes that were asked for and may still come.
    var inFlight: UInt64 { questions.reduce(0) { $0 + ($1.isInFlight ? $1.piece.count : 0) } }

    /// - Returns: the next piece to ask for. It counts as asked for from now on.
    mutating func takeNext(upTo count: UInt64, at now: MonotonicTime) -> Piece? {
        // The time for an answer begins with a question.
        if inFlight == 0 { heardAt = now }
        if let index = questions.firstIndex(where: { !$0.isInFlight }) { return askAgain(index, upTo: count) }
        // Ask for one piece at first, because its answer tells the size.
        guard total != nil || next == 0, next < total ?? .max else { return nil }
        let piece = Piece(offset: next, count: min(count, (total ?? .max) - next))
        questions.append(Question(piece: piece, askedAt: now))
        next += piece.count
        return piece
    }

    /// Asks for a piece again. It is divided if the line has become slow.
    private mutating func askAgain(_ index: Int, upTo count: UInt64) -> Piece {
        let piece = questions[index].piece
        if piece.count > count {
            var rest = questions[index]
            rest.piece = Piece(offset: piece.offset + count, count: piece.count - count)
            questions.insert(rest, at: index + 1)
            questions[index].piece.count = count
        }
        questions[index].isInFlight = true
        return questions[index].piece
    }

    /// Notes a piece, which may come late, and after parts of it were asked for again.
    mutating func receive(_ piece: Piece, of total: UInt64, from sender: NodeID, at now: MonotonicTime) -> Receipt {
        guard self.total ?? total == total else { return .other }
        heardAt = now
        repeated = 0
        // Before the size was known, bytes beyond the end may have been asked for.
        questions.removeAll { $0.piece.offset >= max(total, 1) }
        let end = piece.offset + piece.count
        func isHere(_ question: Question) -> Bool {
            question.piece.offset >= piece.offset && min(question.piece.offset + question.piece.count, total) <= end
        }
        guard let first = questions.first(where: isHere) else { return .known }
        received += questions.reduce(0) { sum, question in
            isHere(question) ? sum + min(question.piece.count, total - question.piece.offset) : sum
        }
        questions.removeAll(where: isHere)
        (self.total, next) = (total, min(next, total))
        senders.insert(sender)
        return .new(milliseconds: now.since(first.askedAt) / 1_000_000)
    }

    /// - Parameter milliseconds: how long the first answer may take. The next one may take twice as long.
    mutating func verdict(at now: MonotonicTime, milliseconds: UInt64) -> Verdict {
        guard inFlight > 0, now.since(heardAt) >= (milliseconds << UInt64(repeated)) * 1_000_000 else { return .waits }
        let count = repeated + 1
        interrupt()
        repeated = count
        heardAt = now
        return count < Self.repeats ? .asksAgain : .isOver
    }

    /// No longer waits for pieces that are on their way. They are asked for again, perhaps from another server.
    mutating func interrupt() {
        repeated = 0
        for index in questions.indices { questions[index].isInFlight = false }
    }
}
