import Federation
import Sodium
import Synchronization
import TupleSpace

/// Tells other instances the totals of local polls, and changed approvals. If a server dies before it has, they get them with the next vote, or at the end.
extension FederationService {
    /// The least time between two updates of one poll.
    private static let pause = Timeout.milliseconds(30_000)

    /// Notes that other instances need these posts again.
    func refreshSoon(_ posts: [UInt64]) {
        guard !posts.isEmpty, setting?.state == .on else { return }
        memory.stalePosts.withLock { $0.formUnion(posts) }
    }

    func sendRefreshes() async throws {
        for post in memory.stalePosts.withLock({ $0 }) where database.hasFeatureLevel9 {
            let mark = [Value.bytes(SHA256.hash("totals \(post)"))]
            let recent = try await server.read(
                Template(exactly: mark), from: FederationSpaces.marks, timeout: .none, consistency: .local)
            guard recent.tuple == nil else { continue }
            memory.stalePosts.withLock { _ = $0.remove(post) }
            let steps = index.read { $0.steps(toRefresh: post) }
            guard !steps.isEmpty else { continue }
            try await database.commitUnlessChanged(
                BlogTransaction(
                    [
                        .absent(space: FederationSpaces.marks, .init(exactly: mark)),
                        .write(mark, to: FederationSpaces.marks, lease: Self.pause),
                    ] + steps))
        }
    }
}
