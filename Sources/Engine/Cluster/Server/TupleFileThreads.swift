import PeerTransport
import Raft
import Replica
import StarlingThreads
import TupleFiles
import TupleSpace

/// The threads that do long work on the tuple file: one moves tuples to it, and one applies the entries that read much of it.
///
/// Both have the usual priority. Writes wait for the second, and would have to wait for the first if it fell behind.
final class TupleFileThreads: Sendable {
    private static let progressNanoseconds: UInt64 = 10_000_000_000

    private let moves = WorkQueue<TuplesToMove>()
    private let entries = WorkQueue<EntryToApply>()
    private let movesEnded = WorkQueue<Void>()
    private let folder: TupleFolder
    private let inbox: ReplicaInbox
    private let tell: @Sendable (LogLevel, String) -> Void

    init(_ folder: TupleFolder, inbox: ReplicaInbox, tell: @escaping @Sendable (LogLevel, String) -> Void) {
        self.folder = folder
        self.inbox = inbox
        self.tell = tell
    }

    func start() throws(ThreadError) {
        try spawnThread(named: "tuple file") { [self] in
            defer { movesEnded.close() }
            while let jobs = moves.takeAll() { for job in jobs { perform(job) } }
        }
        try spawnThread(named: "long entries") { [self] in
            while let jobs = entries.takeAll() { for job in jobs { inbox.post(.applied(job.apply())) } }
        }
    }

    func perform(_ effects: ReplicaEffects) {
        if let move = effects.tuplesToMove { moves.add(move) }
        if let entry = effects.entryToApply { entries.add(entry) }
    }

    /// Waits until a move has ended its transaction. Calling it again does nothing.
    func stop() {
        entries.close()
        moves.close()
        movesEnded.waitUntilClosed()
    }

    private func perform(_ job: TuplesToMove) {
        let began = MonotonicTime.current
        var toldAt = began
        do throws(TupleFileError) {
            let result = try folder.perform(job.move) { moved, total in
                if MonotonicTime.current.since(toldAt) > Self.progressNanoseconds {
                    toldAt = .current
                    tell(.info, "moving old posts from memory to the tuple file: \(moved >> 20) of \(total >> 20) MiB")
                }
                return !moves.hasBeenClosed
            }
            if let bytes = result?.bytes, bytes > 0 {
                let milliseconds = MonotonicTime.current.since(began) / 1_000_000
                tell(.info, "moved \(bytes >> 20) MiB of old posts from memory to the tuple file in \(milliseconds) ms")
            }
            inbox.post(.moved(result))
        } catch {
            if case .stopped = error { return }
            tell(.warning, "the tuple file could not be brought up to date (it will be tried again): \(error)")
            inbox.post(.moved(nil))
        }
    }
}
