import BlogIndexing
import BlogModel
import BlogStore
import Federation
import Sodium
import Synchronization
import TupleSpace

/// Tells other instances the totals of local polls, and changed approvals. If a server dies before it has, they get them with the next vote, or at the end.
extension FederationService {
    /// The least time between two updates of one poll.
    private static let pause = Timeout.milliseconds(30_000)

    /// Notes that other instances need these posts again.
    package func refreshSoon(_ posts: [TupleID]) {
        guard !posts.isEmpty, setting?.state == .on else { return }
        memory.stalePosts.withLock { $0.formUnion(posts) }
    }

    /// Notes that polls have ended. After a start, these include polls that ended earlier, because the site may have been down then.
    func sendTotalsSoon(of polls: [TupleID: WallTime]) {
        memory.endedPolls.withLock { $0.merge(polls) { $1 } }
    }

    package func sendRefreshes() async throws {
        for (post, end) in memory.endedPolls.withLock({ $0 }) {
            let digest = SHA256.hash("final totals \(post) \(end)")
            if try await !isMarked(digest) {
                try await refresh(post, marking: digest, for: .lasting(BlogLimits.finalTotalsWindow))
            }
            memory.endedPolls.withLock { if $0[post] == end { $0[post] = nil } }
        }
        for post in memory.stalePosts.withLock({ $0 }) {
            let digest = SHA256.hash("totals \(post)")
            guard try await !isMarked(digest) else { continue }
            memory.stalePosts.withLock { _ = $0.remove(post) }
            try await refresh(post, marking: digest, for: Self.pause)
        }
    }

    private func isMarked(_ digest: [UInt8]) async throws -> Bool {
        try await server.read(
            FederationMark.template(digest), from: FederationSpaces.marks, timeout: .none, consistency: .local
        ).tuple != nil
    }

    /// The mark keeps other servers from sending the same.
    private func refresh(_ post: TupleID, marking digest: [UInt8], for lease: Timeout) async throws {
        let steps = index.read { OutboxSteps(state: $0).steps(toRefresh: post) }
        guard !steps.isEmpty else { return }
        let mark: [Transaction.Step] = [
            .absent(space: FederationSpaces.marks, .init(FederationMark.template(digest))),
            .write(FederationMark.fields(digest: .bytes(digest)), to: FederationSpaces.marks, lease: lease),
        ]
        try await database.commitUnlessChanged(BlogTransaction(mark + steps))
    }
}
