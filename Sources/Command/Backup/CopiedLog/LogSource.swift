import Blobs
import Cluster
import Microblog
import Raft
import Timeouts
import TupleSpace

/// The server whose log is copied.
protocol LogSource: Sendable {
    /// The cluster's time.
    var now: WallTime { get }
    /// The applied entries after an index, and the last applied index. The entries are nil if a snapshot has replaced the first one.
    func entries(after index: LogIndex, maximumBytes: Int) async throws -> (entries: [Entry]?, last: LogIndex)
    /// Whether this server has applied all that the cluster had committed when this was called.
    func isCurrent() async -> Bool
    /// Nil if no server has the file.
    func media(_ id: BlobID) async throws -> [UInt8]?
}

extension Server: LogSource {
    var now: WallTime { WallTime(milliseconds: store.clock.now) }

    func entries(after index: LogIndex, maximumBytes: Int) async throws -> (entries: [Entry]?, last: LogIndex) {
        guard let found = await appliedEntries(after: index, maximumBytes: maximumBytes) else {
            throw CLIError(.failed, "this server is too busy to read its log")
        }
        return found
    }

    func isCurrent() async -> Bool {
        let question = Task {
            try await store.acting(as: .operator).ask(.policy(space: ""), consistency: .linearizable)
        }
        return (try? await question.value(within: .milliseconds(500))) != nil
    }

    func media(_ id: BlobID) async throws -> [UInt8]? { try await blobs.open(id)?.bytes() }
}
