/// Counters for operators, from the server's start on.
public struct ReplicaCounters: Sendable {
    /// The time from an entry's proposal to its commit, at the leader.
    public internal(set) var commitLatency = Histogram()
    /// Applied changes of tuples.
    public internal(set) var appliedChanges: UInt64 = 0
    /// Commands answered `busy`, `no-leader` or `outcome-unknown`.
    public internal(set) var failedCommands: UInt64 = 0
    /// The failed commands that were refused because the cluster could not commit them in time.
    public internal(set) var refusedCommands: UInt64 = 0
    /// Messages of members that could not be used because of their contents.
    public internal(set) var refusedMessages: UInt64 = 0
    /// Bytes of snapshots that were sent to other servers.
    public internal(set) var snapshotBytesSent: UInt64 = 0
    /// Transfers of leadership that this server began, and those that failed.
    public internal(set) var transfersBegun: UInt64 = 0
    public internal(set) var transfersFailed: UInt64 = 0
    /// Entries that another thread has applied, because they read much of the tuple file.
    public internal(set) var longEntries: UInt64 = 0
}
