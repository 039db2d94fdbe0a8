import RecordCoding
import TupleSpace

/// Says that members know that followers-only posts reach remote followers. Up to release 0.2.0, they did so only if their author
/// approved followers. That rule holds until this tuple exists.
enum FollowersOnlyChange {
    enum Column: Int, CaseIterable { case time }
    static let layout = RecordLayout<Column>(
        "followers-only change", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    static func fields(time: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .time: time
            }
        }
    }
}

extension BlogDatabase {
    func hasAnnouncedFollowersOnly() async throws -> Bool {
        try await server.count(FollowersOnlyChange.layout.template(), in: BlogSpaces.settings, consistency: .local)
            .count > 0
    }

    /// Tells the members whom the change concerns, once no server has the former rule. It is safe to repeat.
    func announceFollowersOnly() async throws {
        guard offers(.followersOnlyNotice), try await !hasAnnouncedFollowersOnly() else { return }
        let names = index.read { state in state.federation.followers.keys.filter { !state.requests.approves($0) } }
        for name in names { try await tell(name, .event(.followersOnlyChange, key: 0, detail: nil)) }
        try await commitUnlessChanged(
            BlogTransaction([
                .absent(space: BlogSpaces.settings, .init(FollowersOnlyChange.layout.template())),
                .write(FollowersOnlyChange.fields(time: .time(clock.now)), to: BlogSpaces.settings),
            ]))
    }
}
