import BlogModel
import TupleSpace

/// Changes when this server next tries to publish a scheduled post. The post's record stays as it is.
extension BlogIndex {
    package func enqueue(scheduledPost id: TupleID, at time: WallTime) {
        change { $0.scheduledPosts.add(id, at: time) }
    }

    package func dequeue(scheduledPost id: TupleID, at time: WallTime) {
        change { $0.scheduledPosts.remove(id, at: time) }
    }

    /// Moves a post that was due to a later turn, unless it is gone or its author has postponed it.
    package func requeue(scheduledPost id: TupleID, from due: WallTime, to time: WallTime) {
        write { state in
            guard state.ownRecords.scheduled(id)?.time ?? .distantFuture <= due else { return }
            state.scheduledPosts.remove(id, at: due)
            state.scheduledPosts.add(id, at: time)
        }
    }
}
