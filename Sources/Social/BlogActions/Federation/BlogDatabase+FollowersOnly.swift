import BlogIndexing
import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

extension BlogDatabase {
    func hasAnnouncedFollowersOnly() async throws -> Bool {
        try await server.count(FollowersOnlyChange.layout.template(), in: BlogSpaces.settings, consistency: .local)
            .count > 0
    }

    /// Tells the members whom the change concerns. It is safe to repeat.
    package func announceFollowersOnly() async throws {
        guard try await !hasAnnouncedFollowersOnly() else { return }
        let names = index.read { state in state.federation.follows.followedUsers.filter { !state.requests.approves($0) }
        }
        for name in names { try await tell(name, .event(.followersOnlyChange, key: 0, detail: nil)) }
        try await commitUnlessChanged(
            BlogTransaction([
                .absent(space: BlogSpaces.settings, .init(FollowersOnlyChange.layout.template())),
                .write(FollowersOnlyChange.fields(time: .time(clock.now)), to: BlogSpaces.settings),
            ]))
    }
}
