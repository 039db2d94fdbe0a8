import ClientProtocol
import PeerTransport
import Raft
import Replica
import Synchronization
import TupleSpace
import ZeroMQ

/// A queue to the replica thread, which sleeps in `zmq_poll` until the waker wakes it.
final class ReplicaInbox: Sendable {
    /// The maximum number of requests from the gateways. More are answered `busy` at once. Reports from storage are never refused.
    static let limit = 100_000
    /// An idle queue keeps room for at most this many messages, so a flood does not cost memory for ever.
    static let idleCapacity = 256

    let waker: Waker
    private let items = Mutex<[Message]>([])

    init() throws(ZeroMQError) {
        waker = try Waker()
    }

    func post(_ item: Message) {
        let wasEmpty = items.withLock { items in
            defer { items.append(item) }
            return items.isEmpty
        }
        if wasEmpty { waker.wake() }
    }

    /// - Returns: false if the queue is full.
    func offer(_ item: Message) -> Bool {
        let (accepted, wasEmpty) = items.withLock { items in
            guard items.count < Self.limit else { return (false, false) }
            defer { items.append(item) }
            return (true, items.isEmpty)
        }
        if wasEmpty { waker.wake() }
        return accepted
    }

    func takeAll(into taken: inout [Message]) {
        taken.removeAll(keepingCapacity: true)
        items.withLock { swap(&$0, &taken) }
        if taken.isEmpty, taken.capacity > Self.idleCapacity { taken = [] }
    }
}

extension ReplicaInbox {
    /// Messages from other threads to the replica thread.
    enum Message: Sendable {
        case command(RequestToken, CommandHeader, operation: [UInt8])
        case query(RequestToken, [UInt8], Consistency, Timeout, Credential)
        /// Opens this server's own session, for the commands of its gateways.
        case openSession(RequestToken, SessionID, operation: [UInt8])
        case answered(LongReadsToAnswer.Answers)
        case applied(EntryToApply.Result)
        case moved(MovedTuples?)
        case subscribe(RequestToken, space: String, Template?, after: Position?, Credential)
        case forget(RequestToken)
        case keepAlive(SessionID)
        case cluster(RequestToken, ClusterRequest)
        /// The disk is full, described in a sentence. Nil if it has room again.
        case diskFull(String?)
        case stored(WriteSequence)
        case snapshotTaken(SnapshotMetadata, bytes: Int, keepFrom: LogIndex)
        case snapshotNotTaken(keepFrom: LogIndex)
        case snapshotRead(ReplicaEffects.SnapshotRead, bytes: [UInt8], total: UInt64)
        case snapshotUnreadable(ReplicaEffects.SnapshotRead)
        case snapshotChunkStored(
            from: NodeID, index: LogIndex, nextOffset: UInt64, complete: SnapshotMetadata?, refusal: String?)
        /// A piece of a snapshot does not continue the data that is here, for this reason.
        case pieceRefused(from: NodeID, String)
        /// Indirect, or every message would be as large as a state machine.
        indirect case installed(StateMachine, SnapshotMetadata)
        case notLoaded(SnapshotMetadata, reason: String)
        case pieceExported(RequestToken, SnapshotPiece)
        case pieceNotExported(RequestToken, reason: String)
        /// A message about a blob from this server to another one.
        case sendBlob([UInt8], to: NodeID, over: PeerLane)
        case blobExported(RequestToken, Result<BlobPiece, Failure>)
        case awaitsRestore(Bool)
        case refusesStrangers(Bool)
        case successor(String?)
        case watchGateways(@Sendable () -> Bool)
        /// Takes a full snapshot of everything that is applied now, as soon as one can begin.
        case takeSnapshot
        case toggleCut
        /// Runs a closure on the replica thread. This also serves as a probe of the thread.
        case run(@Sendable (inout Replica) -> Void)
        case stop(handsOver: Bool)
    }
}
