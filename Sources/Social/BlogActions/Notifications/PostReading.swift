import BlogIndexing
import BlogModel
import BlogStore
import Timeouts
import TupleSpace

/// Stores which posts a user has seen. It writes only if one of them was unread.
package struct PostReading: BlogService {
    /// The most posts in one report.
    package static let reportLimit = 200
    /// Each new record removes at most so many that are no longer needed.
    private static let removalLimit = 16

    let notifications: NotificationService
    package var database: BlogDatabase { notifications.database }

    /// - Parameter group: nil for all lists.
    /// - Returns: nil if the user is no member of the group.
    package func newestSeen(in group: GroupID?, by name: AccountName) -> TupleID? {
        index.read { state -> TupleID? in
            let progress = ReadingProgress(of: name, in: state)
            guard let group else { return progress.newest }
            return progress.newest(in: group)
        }
    }

    package func unread(among entries: [TupleID], areOnHome: Bool, of name: AccountName) -> [TupleID] {
        index.read { state in
            let progress = ReadingProgress(of: name, in: state)
            return entries.filter { progress.isUnread($0, isOnHome: areOnHome) }
        }
    }

    package func unread(in group: GroupID, within part: ClosedRange<TupleID>, of name: AccountName) -> [TupleID] {
        index.read { ReadingProgress(of: name, in: $0).unread(in: group, within: part) }
    }

    /// Takes a browser's report.
    /// - Parameter place: the new position of Home's marker, which itself reads nothing.
    package func see(_ entries: Set<TupleID>, at place: TupleID? = nil, as user: SignedInUser) async throws {
        let steps = steps(of: user.name) {
            $0.groupMarkers(afterSeeing: entries) + $0.homeMarkers(afterSeeing: entries, at: place)
        }
        if let place {
            _ = try await moveHome(to: place, with: steps, as: user)
        } else if !steps.isEmpty {
            try await database.commit(as: user, groups: steps)
        }
        await notifications.unread.readMentions(in: entries, as: user)
    }

    /// Reads the mentions and groups' posts of a response. If the write fails, they stay unread, and the reader still gets the response.
    package func open(_ posts: Set<TupleID>, as user: SignedInUser) async {
        await notifications.unread.readMentions(in: posts, as: user)
        await passOver(posts, as: user)
    }

    /// Takes posts out of their groups' counts.
    package func passOver(_ posts: Set<TupleID>, as user: SignedInUser) async {
        let steps = steps(of: user.name) { $0.groupMarkers(afterSeeing: posts) }
        guard !steps.isEmpty else { return }
        let writing = Task { try await database.commit(as: user, groups: steps) }
        _ = try? await writing.value(within: UnreadNotifications.longestWrite)
    }

    /// Takes an app's marker of Home.
    package func seeHome(upTo last: TupleID, as user: SignedInUser) async throws -> Marker {
        try await moveHome(to: last, with: steps(of: user.name) { $0.markers(afterSeeingAllUpTo: last) }, as: user)
    }

    /// Needs only one write, unless very many groups change.
    private func moveHome(to place: TupleID, with steps: [[Transaction.Step]], as user: SignedInUser) async throws
        -> Marker
    {
        let all = steps.flatMap { $0 }
        let fits = all.count <= Limits.steps / 2
        if !fits { try await database.commit(as: user, groups: steps) }
        return try await notifications.setMarker(.home, to: place, with: fits ? all : [], as: user)
    }

    private func steps(of name: AccountName, _ changed: (ReadingProgress) -> [SeenMarker]) -> [[Transaction.Step]] {
        index.read { state in
            let markers = changed(ReadingProgress(of: name, in: state))
            guard !markers.isEmpty else { return [] }
            var stored: [GroupID?: [PersonalRecord]] = [:]
            var ofFormerGroups: [PersonalRecord] = []
            for record in state.people.records(.marker, of: name).values {
                guard let marker = SeenMarker(record) else { continue }
                stored[marker.group, default: []].append(record)
                if let group = marker.group, !state.groups.isMember(name, of: group) { ofFormerGroups.append(record) }
            }
            return markers.enumerated().map { number, marker in
                let obsolete = stored[marker.group, default: []] + (number == 0 ? ofFormerGroups : [])
                // Another device may have written the same record.
                let new = marker.record(of: name)
                let removals: [Transaction.Step] = ([new] + obsolete.prefix(Self.removalLimit)).map {
                    .takeIfAny(space: $0.kind.space, .init(exactly: $0.fields))
                }
                return removals + [new.written]
            }
        }
    }
}

extension NotificationService {
    package var reading: PostReading { PostReading(notifications: self) }
}
