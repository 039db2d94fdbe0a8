import Raft
import TupleSpace

/// How many of the tuples that may move to disk a server keeps in memory. Sizes are bytes by the estimate of the limits. They change no result.
public struct TupleFileSettings: Sendable, Equatable {
    /// The newest tuples stay in memory up to this size. A server with fewer has no tuple file.
    public var keptBytes = 40 << 20
    /// Tuples move after each snapshot. If so much more than `keptBytes` is in memory, a snapshot is taken for that purpose.
    public var stepBytes = 128 << 20
    /// If the moves cannot keep up, commands that add such tuples are answered `busy` from this size on.
    public var maximumBytes = Int.max
    /// An entry that reads the file more often is applied on another thread.
    public var readsPerEntry = 500
    /// How many tuples that have moved are dropped from memory in one pass.
    public var evictionsPerPass = 256
    /// The pause after a move that has failed, or found nothing to move.
    public var retryMilliseconds: UInt64 = 60_000

    public init() {}
}

/// A move for the shell to perform. This is a class for the same reason as `LongReadsToAnswer`.
package final class TuplesToMove: Sendable {
    package let move: TupleMove

    init(_ move: TupleMove) { self.move = move }
}

/// The steps of a move, which follows a snapshot. The next snapshot waits until the move has ended.
enum MoveStage: Sendable {
    case none
    case awaitsSnapshot(TuplesToMove)
    /// Until the log names the snapshot on disk, a start would use the one before, which needs the rows that the move deletes.
    case awaitsMark(TuplesToMove, WriteSequence)
    /// - Parameter isObsolete: whether a snapshot from the leader has replaced the state.
    case running(isObsolete: Bool)
    /// Waits for an entry that another thread applies.
    case finished(MovedTuples?)

    var isIdle: Bool { if case .none = self { true } else { false } }
}

extension Replica {
    /// Whether to take a snapshot for the sake of its move, or because the newest one would make the next start fill a whole file again.
    var needsMove: Bool {
        guard let file = settings.tupleFile, now >= snapshots.moveNotBefore, machine.featureLevel >= FeatureLevels.disk,
            !machine.hasCopies
        else { return false }
        return snapshots.owesMove || machine.wasSpilled || machine.movableBytes - file.stepBytes > file.keptBytes
    }

    /// Call this right before the state is captured.
    mutating func beginMove() {
        guard let file = settings.tupleFile else { return }
        snapshots.owesMove = false
        let move = machine.beginMove(keeping: file.keptBytes, inStepsOf: file.stepBytes)
        snapshots.move = move.map { .awaitsSnapshot(TuplesToMove($0)) } ?? .none
        if settings.mutations.contains(.movesBeforeSnapshot) { continueMove(isSnapshotDurable: true) }
    }

    /// Call this after consensus has been told of a new snapshot.
    mutating func continueMove(isSnapshotDurable: Bool) {
        guard case .awaitsSnapshot(let move) = snapshots.move else { return }
        snapshots.move = isSnapshotDurable ? .awaitsMark(move, lastWrite) : .none
    }

    mutating func abandonMove() {
        if case .running = snapshots.move {
            snapshots.move = .running(isObsolete: true)
        } else {
            snapshots.move = .none
        }
    }

    /// Handles the result of `effects.tuplesToMove`; nil if nothing has moved.
    package mutating func moved(_ result: MovedTuples?) {
        guard case .running(let isObsolete) = snapshots.move else { return }
        snapshots.move = isObsolete ? .none : .finished(result)
    }

    /// Call this once in each pass.
    mutating func advanceMove() {
        guard let file = settings.tupleFile, applying.apart == nil else { return }
        switch snapshots.move {
        case .awaitsMark(let move, let mark) where lastStored >= mark:
            effects.tuplesToMove = move
            snapshots.move = .running(isObsolete: false)
        case .finished(let result):
            snapshots.move = .none
            if let result { machine.finish(result) }
            // Deleted tuples must leave the file, even if nothing else calls for a snapshot.
            snapshots.owesMove = result == nil && machine.tupleFile != nil
            if result?.bytes ?? 0 == 0 {
                snapshots.moveNotBefore = now.advanced(byMilliseconds: file.retryMilliseconds)
            }
        default: break
        }
        if machine.hasCopies { machine.evict(atMost: file.evictionsPerPass) }
    }

    /// Why a command must wait until tuples have moved; nil if it need not.
    func backlogOfMoves(_ operation: UnsafeRawBufferPointer) -> Failure? {
        guard let limit = settings.tupleFile?.maximumBytes, machine.diskLimit > 0, machine.movableBytes > limit,
            machine.mayAddToDisk(operation)
        else { return nil }
        return Failure(
            .busy,
            "more than \(limit >> 20) MiB of posts wait in this server's memory until they have moved to its disk")
    }
}
