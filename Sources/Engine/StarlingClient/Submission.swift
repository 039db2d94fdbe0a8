import ClientProtocol
import Synchronization
import TupleSpace
import ZeroMQ

struct Answer: Sendable {
    /// An encoded `Reply`, `ClusterOutcome`, `SnapshotPiece` or `BlobPiece`, or the text of a status.
    var payload: [UInt8]
    var position: Position
    /// For a command: its session and number, so that a held take can be acknowledged.
    var session = SessionID(0)
    var sequence: UInt64 = 0
}

typealias AnswerContinuation = CheckedContinuation<Result<Answer, Failure>, Never>

/// One request on its way from a caller to the client's loop.
struct Request: Sendable {
    enum Body: Sendable {
        /// An encoded `Operation`. If the session is nil, the client uses its own.
        case command(session: SessionID?, operation: [UInt8])
        /// An encoded `Query`.
        case query(Consistency, query: [UInt8])
        case keepAlive(SessionID)
        case status
        case subscribe(SubscriptionFeed)
        /// An encoded `ClusterRequest`, which is sent only once.
        case cluster([UInt8])
        /// An encoded `MemberChange.add`.
        case join([UInt8])
        case snapshotPiece(SnapshotPieceRequest)
        case blobPiece(BlobPieceRequest)
    }

    enum Completion: Sendable {
        case caller(AnswerContinuation)
        /// The request opens a session. The continuation is nil for the client's own session.
        case opened(AnswerContinuation?)
        /// The request is a step that undoes a take. After the last step, the waiting caller gets "no match".
        case undone(ClientSession.Purpose, AnswerContinuation?)
        case nobody
    }

    let id: UInt64
    var body: Body
    /// How long the operation itself waits for a match.
    var wait = Timeout.none
    var holds = false
    /// The number of a held take in the same session. Its tuple is deleted atomically with this command.
    var finishing: UInt64?
    var completion: Completion
    /// Set for the requests of a worker.
    let outage = Outage.current

    var byteCount: Int {
        switch body {
        case .command(_, let operation): operation.count
        case .query(_, let query): query.count
        case .cluster(let bytes), .join(let bytes): bytes.count
        case .keepAlive, .status, .subscribe, .snapshotPiece, .blobPiece: 0
        }
    }
}

extension Request {
    /// Whether the caller has to know that the request may have been done.
    var changesSomething: Bool {
        switch body {
        case .command, .cluster: true
        case .query, .keepAlive, .status, .subscribe, .join, .snapshotPiece, .blobPiece: false
        }
    }
}

enum Submission: Sendable {
    case request(Request)
    /// A command of a session that the client's loop does not keep. Its caller numbers the commands.
    case numbered(CommandHeader, Request)
    /// The caller's task was cancelled.
    case cancel(id: UInt64)
    case open(SessionID, timeout: UInt64, Request)
    case acknowledge(SessionID, sequence: UInt64)
    /// - Parameter after: the delay in milliseconds.
    case release(SessionID, sequence: UInt64, after: UInt64, AnswerContinuation)
    case end(SessionID, Request)
    /// Resumes when the session is over.
    case watch(SessionID, CheckedContinuation<Void, Never>)
    /// The reader of a paused stream has room again.
    case resume(SubscriptionFeed)
    /// Nobody reads the stream any more.
    case unsubscribe(SubscriptionFeed)
    case close(CheckedContinuation<Void, Never>?)
}

/// Collects the submissions of all callers. The loop's thread takes all of them at once.
final class Inbox: Sendable {
    private struct State {
        var submissions: [Submission] = []
        var isClosed = false
    }

    private let state = Mutex(State())
    private let ids = Atomic<UInt64>(0)
    let waker: Waker

    init() throws(ZeroMQError) { waker = try Waker() }

    func makeID() -> UInt64 { ids.add(1, ordering: .relaxed).newValue }

    /// - Returns: false if the client is closed. It then ignores the submission.
    func put(_ submission: Submission) -> Bool {
        let (accepted, wasEmpty) = state.withLock { state in
            guard !state.isClosed else { return (false, false) }
            state.submissions.append(submission)
            return (true, state.submissions.count == 1)
        }
        if wasEmpty { waker.wake() }
        return accepted
    }

    /// Swaps the collected submissions for the given empty array, whose memory is used again.
    func take(into batch: inout [Submission]) {
        state.withLock { swap(&$0.submissions, &batch) }
    }

    /// Refuses all further submissions.
    /// - Returns: the submissions that the loop has not taken.
    func close() -> [Submission] {
        state.withLock { state in
            state.isClosed = true
            let rest = state.submissions
            state.submissions = []
            return rest
        }
    }
}

extension Failure {
    static let closed = Failure(.noLeader, "this client was closed; nothing was done")
}
