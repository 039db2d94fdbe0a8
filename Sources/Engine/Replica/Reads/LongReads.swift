import ByteCoding
import TupleSpace

/// Queries that examine very many tuples. Another thread answers them from a picture of the state, so that they do not delay anything else.
///
/// Callers take turns, so that a caller with many queries delays only itself. Equal queries of one caller share an answer.
struct LongReads: Sendable {
    struct Question: Hashable, Sendable {
        /// An encoded `Query`.
        var query: [UInt8]
        var credential: Credential
    }

    private struct Waiting {
        var reads: [ReadRounds.Read] = []
        /// The order of arrival.
        var number: UInt64
    }

    private var waiting: [Question: Waiting] = [:]
    private var lastNumber: UInt64 = 0
    /// The reads that are being answered.
    private var inFlight: [[ReadRounds.Read]] = []
    /// The questions whose clients still wait.
    private var wanted: [RequestToken: Question] = [:]
    /// The size of the waiting questions.
    private(set) var byteCount = 0

    var count: Int { wanted.count }
    /// Whether there are queries, and the thread that answers them is free.
    var canBegin: Bool { inFlight.isEmpty && !waiting.isEmpty }

    mutating func append(_ read: ReadRounds.Read) {
        var read = read
        var question = Question(query: read.query, credential: read.credential)
        if let index = waiting.index(forKey: question) {
            // Share one copy of the query's bytes.
            question = waiting[index].key
            read.query = question.query
        } else {
            lastNumber += 1
            waiting[question] = Waiting(number: lastNumber)
            byteCount += question.query.count
        }
        waiting[question]?.reads.append(read)
        wanted[read.token] = question
    }

    mutating func forget(_ token: RequestToken) {
        guard let question = wanted.removeValue(forKey: token) else { return }
        waiting[question]?.reads.removeAll { $0.token == token }
        if waiting[question]?.reads.isEmpty ?? false { remove(question) }
    }

    @discardableResult
    private mutating func remove(_ question: Question) -> [ReadRounds.Read] {
        guard let reads = waiting.removeValue(forKey: question)?.reads else { return [] }
        byteCount -= question.query.count
        return reads
    }

    /// Removes and returns the next questions: first the oldest of each caller, then the second of each, and so on.
    mutating func begin(atMost limit: Int) -> [(question: Question, reads: [ReadRounds.Read])] {
        var turns: [Credential: Int] = [:]
        let inOrder = waiting.sorted { $0.value.number < $1.value.number }.map { question, waiting in
            turns[question.credential, default: 0] += 1
            return (question: question, turn: turns[question.credential] ?? 0, number: waiting.number)
        }
        let next = inOrder.sorted { ($0.turn, $0.number) < ($1.turn, $1.number) }.prefix(limit)
        let begun = next.map { (question: $0.question, reads: remove($0.question)) }
        inFlight = begun.map(\.reads)
        return begun
    }

    /// - Returns: for each question, in order, the reads whose clients still wait.
    mutating func end() -> [[ReadRounds.Read]] {
        defer { inFlight = [] }
        return inFlight.map { reads in reads.filter { wanted.removeValue(forKey: $0.token) != nil } }
    }
}

/// Some questions, and the state to answer them from, on any thread.
///
/// This is a class because effects are moved several times in each pass. So they contain only a reference, and not a whole state machine.
public final class LongReadsToAnswer: Sendable {
    /// Each lane needs a thread of its own, so that a page of old posts does not wait for a query that reads all of them.
    public enum Lane: CaseIterable, Sendable {
        /// For queries that are short, except that they read the tuple file. Those that turn out to be long go on to the other lane.
        case file
        case long
    }

    /// The reads of the tuple file that a query may make in the lane `file`. That is enough for the largest page.
    private static let fileReads = 4 * Limits.pageTuples

    public let lane: Lane
    /// How many tuples a query may examine.
    private let limit: Int
    private let picture: StateMachine
    private let questions: [LongReads.Question]
    /// The position of that state.
    private let position: Position

    init(picture: StateMachine, questions: [LongReads.Question], position: Position, lane: Lane, limit: Int) {
        self.lane = lane
        self.limit = limit
        self.picture = picture
        self.questions = questions
        self.position = position
    }

    public struct Answers: Sendable {
        /// An encoded `Reply` to each question; nil if it is too long for the lane.
        var replies: [[UInt8]?]
        var lane: Lane
        var position: Position
    }

    /// Answers all questions. This may take long.
    public func answer() -> Answers {
        let replies = questions.map { question -> [UInt8]? in
            var reply = ByteWriter()
            let isAnswered = question.query.withUnsafeBytes {
                picture.answer(
                    encoded: $0, as: question.credential, lookingAt: limit, reading: Self.fileReads, into: &reply)
            }
            return isAnswered ? reply.take() : nil
        }
        return Answers(replies: replies, lane: lane, position: position)
    }
}
