import BlogIndexing
import BlogStore
import IndexRuntime
import StarlingCollections
import TupleSpace

/// How current this server's view of the microblog is.
///
/// Services answer from an index that follows the cluster's log with a delay. Code above the services cannot read that
/// index. It asks here whether the answers may be served, waits for newer ones, and learns when they change.
package struct BlogView: BlogService {
    package let database: BlogDatabase

    /// Whether this server may serve the site, and why not. Any thread may ask, and it costs one short lock.
    package var state: ViewState {
        let state = index.view
        return state == .serving && !database.upgrade.isOpen ? .upgrading : state
    }

    package var isServing: Bool { state == .serving }

    /// Changes whenever visible content changes. A caller that reads the revision before it calls a service sees at
    /// least all changes up to it.
    package var revision: UInt64 { index.revision }

    /// Returns the state after a short wait, if the view may be about to serve.
    package func awaitState() async -> ViewState {
        let state = await index.awaitView()
        guard state == .serving else { return state }
        return await database.upgrade.opensSoon() ? .serving : .upgrading
    }

    /// Background work of the layers above must begin with this: see `UpgradeGate`.
    /// - Returns: false if the task was cancelled first.
    package func awaitUpgrade() async -> Bool { await database.upgrade.waitUntilOpen() }

    /// Why commands must not touch the site; nil if they may.
    package var upgradeRefusal: BlogError? { database.upgrade.isOpen ? nil : ViewState.upgrading.refusal }

    /// Waits for the index's lock, as each page does. An index that is being built may hold it for long, and no page asks then.
    package func passThroughIndex() {
        if index.isServing { index.read { _ in } }
    }

    /// Sets a reason not to serve that the index cannot know; nil removes it.
    package func withhold(as state: ViewState?) { index.withhold(as: state) }

    /// Waits until the view has everything that the cluster (`linearizable`) or this server (`local`) has applied.
    /// - Throws: `busy` if that takes too long.
    @discardableResult
    package func catchUp(_ consistency: Consistency) async throws(Failure) -> Position {
        try await database.catchUp(consistency)
    }

    /// The leader's time, which this server's clock only estimates. It costs the cluster a write.
    package func clusterTime() async throws -> WallTime { try await database.clusterTime() }

    /// The changes that this server learns of from now on. The stream ends if its reader falls too far behind, or the
    /// index is rebuilt.
    /// - Parameter wants: see `BlogChanges.listen`.
    package func changes(with wants: @escaping @Sendable (BlogChange) -> Bool = { _ in true }) -> BoundedStream<
        [BlogChange]
    > { index.changeFeed.listen(for: wants) }
}
