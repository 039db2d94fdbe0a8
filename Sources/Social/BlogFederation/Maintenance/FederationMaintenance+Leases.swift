import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Removes the leases that earlier releases gave to remote posts, the facts about them, and remote actors.
extension FederationMaintenance {
    private static let leasesRemoved = LeasesRemoved.layout.fields()

    /// An interrupted pass begins again.
    func removeLeases() async throws {
        let (space, mark) = (FederationSpaces.hosts, Template(exactly: Self.leasesRemoved))
        guard try await database.readAll(mark, from: space).isEmpty else {
            return
        }
        try await database.confirmView()
        var last: TupleID = .zero
        while case let posts = index.read({ $0.federation.posts.oldest(100, above: last) }), let newest = posts.last {
            var tuples = index.read { state in
                posts.compactMap { state.limited[$0].map { ($0.tuple, BlogSpaces.limited) } }
            }
            for post in posts { tuples += try await database.facts(about: post).map { ($0.id, $0.space) } }
            try await removeLeases(of: tuples)
            last = newest
        }
        try await removeLeases(
            of: index.read(\.federation.actors.all).map { ($0.tuple, FederationSpaces.people) })
        try await database.commitUnlessChanged(
            BlogTransaction([.absent(space: space, .init(mark)), .write(Self.leasesRemoved, to: space)]))
    }

    private func removeLeases(of tuples: [(TupleID, String)]) async throws {
        for batch in tuples.batches(of: 100) {
            // The cluster handles concurrent requests in one batch.
            try await withThrowingTaskGroup(of: Void.self) { group in
                for (id, space) in batch {
                    group.addTask {
                        try await BackOff.whileBusy { _ = try await server.renew(id, in: space, lease: .forever) }
                    }
                }
                try await group.waitForAll()
            }
        }
    }
}
