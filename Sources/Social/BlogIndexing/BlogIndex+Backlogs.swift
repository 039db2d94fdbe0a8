import BlogModel
import TupleSpace

/// The index notes work for tasks in the background. Taking that work changes a table, but nothing that readers see.
extension BlogIndex {
    /// Decides which remote posts stay: see `RetentionSweep`. It blocks its thread.
    package func planRetention(within limits: RetentionPlan.Limits, swept: WallTime, now: WallTime) throws
        -> RetentionPlan
    {
        try RetentionSweep(IndexedRemotePosts(index: self), limits, swept: swept, now: now).plan()
    }

    /// The ends of the local polls whose final totals must be sent, by post; nil if there are none.
    package func takeEndedPolls() -> [TupleID: WallTime]? {
        read(\.polls.hasEnded) ? write { $0.polls.takeEnded() } : nil
    }

    /// See `SearchBacklog.resume`.
    package func resumeSearchBacklog() -> SearchBacklog.Mark { write { $0.searchBacklog.resume() } }

    /// The oldest posts that wait for the search, and the number of all taken posts that are not confirmed yet.
    package func takeSearchBacklog(_ limit: Int) -> (posts: [TupleID], unconfirmed: Int) {
        write { ($0.searchBacklog.take(limit), $0.searchBacklog.takenCount) }
    }

    /// Confirms that the search file durably has the mark, and the rows of all taken posts.
    package func confirmSearchBacklog(at mark: SearchBacklog.Mark) { write { $0.searchBacklog.forgetTaken(at: mark) } }
}
