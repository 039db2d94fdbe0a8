import Blobs
import Cluster
import Microblog
import Raft
import Timeouts
import TupleSpace

/// The server whose log is copied.
protocol LogSource: Sendable {
    typealias Applied = (entries: [Entry]?, last: LogIndex, digest: UInt64?)

    /// The cluster's time.
    var now: WallTime { get }
    /// The applied entries after an index, the last applied index, and the state's digest there. The entries are nil if a snapshot has replaced the
    /// first one.
    func entries(after index: LogIndex, maximumBytes: Int) async throws -> Applied
    /// Whether this server has applied all that the cluster had committed when this was called.
    func isCurrent() async -> Bool
    /// Nil if no server has the file.
    func media(_ id: BlobID) async throws -> [UInt8]?
}

extension LogSource {
    func applied() async throws -> LogIndex { try await entries(after: LogIndex(.max), maximumBytes: 0).last }

    /// While a file cannot be read, or the object store is out of order, a backup without some new pictures is better than none. The next one gets
    /// them.
    func pictureForBackup(_ id: BlobID) async throws -> [UInt8]? {
        do { return try await media(id) } catch let failure as BlobFailure where failure.kind == .outOfOrder {
            return nil
        }
    }
}

extension Server: LogSource {
    var now: WallTime { WallTime(milliseconds: store.clock.now) }

    func entries(after index: LogIndex, maximumBytes: Int) async throws -> LogSource.Applied {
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
