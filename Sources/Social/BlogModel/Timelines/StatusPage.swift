import TupleSpace

/// The requested part of a long list, as in the Mastodon API.
package struct StatusPage: Equatable, Sendable {
    package static let limits = 1...80

    package var limit: Int
    /// The page has entries older than this.
    package var maxID: TupleID?
    /// The page has entries newer than this, beginning with the newest of all.
    package var sinceID: TupleID?
    /// The page has entries newer than this, beginning with the oldest of them.
    package var minID: TupleID?

    package init(limit: Int = 20, maxID: TupleID? = nil, sinceID: TupleID? = nil, minID: TupleID? = nil) {
        self.limit = min(max(limit, Self.limits.lowerBound), Self.limits.upperBound)
        self.maxID = maxID
        self.sinceID = sinceID
        self.minID = minID
    }

    /// A page for one entry.
    package init(only id: TupleID) {
        self.init(limit: 1, maxID: id < .max ? id.next : nil, sinceID: id > .zero ? id.previous : nil)
    }

    /// The exclusive bounds of a page of notifications.
    package var notificationBounds: (above: NotificationID, below: NotificationID) {
        (NotificationID(minID ?? sinceID ?? .zero), NotificationID(maxID ?? .max))
    }

    /// Whether an id lies within the bounds.
    package func contains(_ id: TupleID) -> Bool {
        maxID.map { id < $0 } ?? true && (minID ?? sinceID).map { id > $0 } ?? true
    }

    /// The part of a complete list that is on this page.
    /// - Parameter all: the list, newest first.
    package func part<Item>(of all: [Item], _ id: (Item) -> TupleID) -> [Item] {
        let within = all.filter { contains(id($0)) }
        return Array(minID == nil ? within.prefix(limit) : within.suffix(limit))
    }

    /// The number of ids that the index checks in one go. Its lock is held meanwhile, so all other requests wait.
    package static let lookedAt = 2_000
}

/// Further conditions for the posts of a list.
@usableFromInline package struct PostConditions: Equatable, Sendable {
    @usableFromInline package enum Origin: Sendable {
        case local, remote, any
    }

    /// Visitors get no remote posts in any case.
    package var origin = Origin.local
    package var hasImages = false
    /// Further topics whose posts are included in the list of a topic.
    package var anyTopics: [String] = []
    /// Topics that each post must be in, too.
    package var allTopics: [String] = []
    package var noTopics: [String] = []
    /// Whether the list of a topic has the replies that only inherit it, as the topic's page does.
    package var includesInherited = false
    /// The digests of links, if each post must show the preview of one.
    package var links: Set<UInt64>?

    package init(from origin: Origin = .local) { self.origin = origin }
}
