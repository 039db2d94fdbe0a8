import ByteCoding
import TupleSpace

/// Some questions, and the state to answer them from, on any thread.
///
/// This is a class because effects are moved several times in each pass. So they contain only a reference, and not a whole state machine.
public final class LongReadsToAnswer: Sendable {
    /// Each lane needs a thread of its own, so that a page of old posts does not wait for a query that reads all of them. A query that is too long
    /// for its lane begins again in the next one.
    public enum Lane: Int, CaseIterable, Sendable {
        /// For queries that are short, except that they read the tuple file.
        case file
        case long
        /// For readers with a share whose queries would hold up the lane `long`.
        case costly
        /// For listeners: see `Backlog`.
        case events
        /// For the `Inspections` of small commands, and of all others.
        case texts, longTexts

        static let forQueries: [Lane] = [.file, .long, .costly]
        static let forInspections: [Lane] = [.texts, .longTexts]
    }

    enum Job: Sendable {
        /// The position is that of the picture.
        case questions([LongReads.Question], Position)
        case scan(EventScan, RequestToken)
        case inspections([CommandInspection])
    }

    public struct Answers: Sendable {
        enum Content: Sendable {
            /// An encoded `Reply` to each question; nil if it is too long for the lane.
            case replies([[UInt8]?], Lane, Position)
            case page(EventScan.Page?, after: Position, RequestToken)
            case objections([Failure?], Lane)
        }

        var content: Content
    }

    /// The reads of the tuple file that a query may make in the lane `file`. That is enough for the largest page.
    private static let fileReads = 4 * Limits.pageTuples

    public let lane: Lane
    private let job: Job
    private let picture: StateMachine
    /// How many tuples a query may examine.
    private let limit: Int
    /// The work for all questions of one reader.
    private let work: Int

    init(_ job: Job, in lane: Lane, from picture: StateMachine, _ settings: ReplicaSettings) {
        (self.job, self.lane, self.picture) = (job, lane, picture)
        limit = lane == .file ? settings.tuplesPerAnswer : .max
        work = lane == .costly ? settings.workPerQuery : settings.workPerTurn
    }

    /// Answers all questions. This may take long.
    public func answer() -> Answers {
        switch job {
        case .questions(let questions, let position):
            return Answers(content: .replies(replies(to: questions), lane, position))
        case .inspections(let inspections): return Answers(content: .objections(inspections.map { $0(picture) }, lane))
        case .scan(let scan, let token):
            var budget = ReadBudget(work)
            let page = scan.page(of: picture, within: &budget, mustAdvance: true)
            return Answers(content: .page(page, after: scan.start, token))
        }
    }

    private func replies(to questions: [LongReads.Question]) -> [[UInt8]?] {
        var budgets: [Requester: ReadBudget] = [:]
        return questions.map { question in
            let fresh = ReadBudget(lane == .file || question.reader.hasShare ? work : .max)
            var reply = ByteWriter()
            let isAnswered = question.query.withUnsafeBytes {
                picture.answer(
                    encoded: $0, as: question.credential, lookingAt: limit, reading: Self.fileReads,
                    within: &budgets[question.reader, default: fresh], into: &reply)
            }
            return isAnswered ? reply.take() : nil
        }
    }
}
