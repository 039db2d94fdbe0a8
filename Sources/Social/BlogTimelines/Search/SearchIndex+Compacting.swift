import BlogModel
import IndexRuntime
import Storage

/// Removes deleted text from the file within a day. Only the parts that have any are rewritten.
extension SearchIndex {
    /// The first pause is short, because a server may be restarted every day.
    static let firstCompaction = Duration.seconds(3_600)
    /// The pause after a start with an existing file, which may have posts that were deleted long ago. It is also the pause after a failure.
    static let earlyCompaction = Duration.seconds(60)
    /// The longest time that deleted words wait. The rest of the day is for the compaction itself.
    static let staleMilliseconds: Int64 = 23 * 3_600_000
    /// A part with at most this many posts is rewritten in a second or two, so it need not wait.
    private static let smallPart: Int64 = 50_000

    /// - Returns: the pause until the next compaction.
    @discardableResult
    func compact(at now: WallTime, smallPart: Int64 = smallPart) async throws -> Duration {
        var pause = Self.staleMilliseconds
        for part in try await write({ try $0.searchParts() }) where part.staleSince > 0 {
            let age = Int64(clamping: now.milliseconds) - part.staleSince
            // A time in the future comes from a wrong clock.
            if part.posts > smallPart, (0..<Self.staleMilliseconds).contains(age) {
                pause = min(pause, Self.staleMilliseconds - age)
            } else {
                try Task.checkCancellation()
                try await write { try $0.removeStaleWords(of: part) }
            }
        }
        return try await thread.run { [file] in try file.checkpoint() } ? .milliseconds(pause) : Self.earlyCompaction
    }
}
