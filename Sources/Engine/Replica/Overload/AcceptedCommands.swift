import StarlingCollections
import Raft

/// The commands that this leader has accepted in its term and not applied yet. The leader drops repetitions of them: their senders get the answer
/// when they apply the first copy. Otherwise a slow commit would cause copies, which make the next commit slower still.
struct AcceptedCommands: Sendable {
    private var keys: Set<CommandKey> = []
    /// The keys that are in entries or in the batch, in the order of the log.
    private var logged: Deque<CommandKey> = []
    /// The number of keys in the open batch, in the finished batch that is not proposed yet, and in each entry.
    private var inBatch = 0
    private var inFinishedBatch = 0
    private var entries: Deque<(index: LogIndex, count: Int)> = []

    func contains(_ key: CommandKey) -> Bool { keys.contains(key) }

    /// - Returns: false if the command is here already.
    mutating func insert(_ key: CommandKey) -> Bool { keys.insert(key).inserted }

    /// Forgets a command that will not enter the log.
    mutating func remove(_ key: CommandKey) { keys.remove(key) }

    mutating func addedToBatch(_ key: CommandKey) {
        logged.append(key)
        inBatch += 1
    }

    mutating func finishedBatch() {
        inFinishedBatch = inFinishedBatch + inBatch
        inBatch = 0
    }

    mutating func proposed(at index: LogIndex) {
        entries.append((index, inFinishedBatch))
        inFinishedBatch = 0
    }

    mutating func applied(through index: LogIndex) {
        while let first = entries.first, first.index <= index {
            entries.removeFirst()
            for _ in 0..<first.count { keys.remove(logged.removeFirst()) }
        }
    }
}
