import TupleSpace

/// The mentions and quotes that a user has seen ahead of the `Marker` of all notifications.
///
/// They are stored as markers of two timelines that apps do not know, and that servers of earlier releases ignore.
package struct SeenMentions: Sendable {
    package enum Extent: String, Sendable {
        /// The user has opened this notification's post.
        case one = "mention"
        /// The user has seen the list of mentions up to this notification.
        case allUpTo = "mentions"
    }

    package static let kinds = NotificationKind.all(with: .isMention)
    /// The most single notifications that are stored. Beyond that, the oldest counts as `allUpTo`.
    package static let limit = 500

    private var opened: Set<NotificationID> = []
    /// There are several if two devices wrote one at the same time.
    private var bounds: Set<NotificationID> = []

    package init() {}

    package func contains(_ id: NotificationID) -> Bool { opened.contains(id) || bounds.contains { id <= $0 } }

    package mutating func change(marker record: PersonalRecord, isPresent: Bool) {
        guard record.isWellFormed, let extent = record[.timeline].text.flatMap(Extent.init),
            let id = record[.lastRead].notificationID
        else { return }
        switch extent {
        case .one: if isPresent { opened.insert(id) } else { opened.remove(id) }
        case .allUpTo: if isPresent { bounds.insert(id) } else { bounds.remove(id) }
        }
    }

    /// The records to write for a newly seen notification, and those that are no longer needed.
    /// - Parameter lastRead: the marker of all notifications.
    package func records(
        adding extent: Extent, _ id: NotificationID, of name: AccountName, lastRead: NotificationID
    ) -> (new: [PersonalRecord], obsolete: [PersonalRecord]) {
        func record(_ extent: Extent, _ id: NotificationID) -> PersonalRecord {
            .marker(by: name, timeline: .string(extent.rawValue), lastRead: .id(id.tuple), version: .int(0))
        }
        var new = [record(extent, id)]
        var bound = max(lastRead, bounds.max() ?? .zero, extent == .allUpTo ? id : .zero)
        if let oldest = opened.filter({ $0 > bound }).sorted().dropLast(Self.limit - 1).last {
            bound = oldest
            new.append(record(.allUpTo, oldest))
        }
        let covered = opened.filter { $0 <= bound }.sorted().map { record(.one, $0) }
        return (new, bounds.filter { $0 < bound }.sorted().map { record(.allUpTo, $0) } + covered)
    }
}
