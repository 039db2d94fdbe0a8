/// A store whose state machine is in this process, so that a reader can derive data from several spaces in log order.
package protocol ChangeSource: Sendable {
    /// The tuples that this server has now (see `StateMachine.picture`), and all later events of these spaces. The feed collects events from this
    /// moment, so the caller may take its time to read the tuples. It has only tuples that the store's credential may read.
    func follow(_ spaces: [String]) async throws(Failure) -> (state: StateMachine, feed: any ChangeFeed)
}

/// The events of several spaces, in log order and without gaps, for one reader. Release the feed to end it.
package protocol ChangeFeed: Sendable {
    /// Waits for the next batch. A batch has all of a log entry's events or none, so it never splits a transaction.
    /// - Returns: nil if the task is cancelled or the server stops.
    /// - Throws: `position-gone` if the reader has fallen too far behind, and `not-allowed` if it may no longer read a space.
    func next() async throws(Failure) -> EventBatch?

    /// Makes `next` report this position once the server has applied it, if necessary by an empty batch. Without a request, entries about other
    /// spaces do not wake the reader.
    func requestProgress(to position: Position)
}

extension TupleStore {
    /// - Throws: `unsupported` if the store's state machine is in another process.
    package func changeSource() throws(Failure) -> any ChangeSource {
        guard let source = self as? any ChangeSource else {
            throw Failure(.unsupported, "only a store in a server's own process can be followed")
        }
        return source
    }
}
