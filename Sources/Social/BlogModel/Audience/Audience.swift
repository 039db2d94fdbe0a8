import BlogText
import TupleSpace

/// The readers of a post, besides its author, in the form in which all releases store them. `Destination.init` decides them.
package struct Audience: Hashable, Sendable {
    package let visibility: Visibility
    /// Whether only signed-in local users may read the post.
    package let isMembersOnly: Bool
    /// The topic whose readers alone may read the post. Every group has one, even an open group.
    package let privateTopic: PostTopic?
    /// The people who may read a followers-only or direct post by name, sorted. Empty for other posts.
    package let people: [AccountName]

    package init(
        _ visibility: Visibility, isMembersOnly: Bool = false, privateTopic: PostTopic? = nil,
        people: [AccountName] = []
    ) {
        self.visibility = visibility
        self.isMembersOnly = isMembersOnly
        self.privateTopic = privateTopic
        self.people = visibility.isClosed ? Set(people).sorted() : []
    }

    /// Earlier releases could also limit followers or named people to the readers of a private topic. Such posts keep both limits.
    package var kind: AudienceKind {
        if visibility.isClosed { return visibility == .direct ? .people : .followers }
        if let privateTopic, privateTopic != .group(.everybody) { return .group }
        return isMembersOnly ? .members : .public
    }

    package var group: GroupID? { privateTopic.map(GroupID.init(of:)) }

    /// The same audience with other named people.
    package func naming(_ people: [AccountName]) -> Audience {
        Audience(visibility, isMembersOnly: isMembersOnly, privateTopic: privateTopic, people: people)
    }

    /// The visibility that apps are told. They copy this value when they post a text again.
    package func visibilityForApps(on site: SiteAccess) -> Visibility {
        privateTopic != nil || isMembersOnly && site == .open ? visibility.narrowed(to: .private) : visibility
    }
}

extension Audience {
    /// Reads a stored audience. One that cannot be read is for the author alone.
    init(stored: Value) {
        let entries = stored.entries ?? []
        var people: [AccountName] = []
        if case .list(let names)? = entries["people"] { people = names.compactMap(\.name) }
        self.init(
            entries["visibility"]?.text.flatMap(Visibility.init) ?? .direct,
            isMembersOnly: entries["local"] == .bool(true), privateTopic: entries["topic"]?.text.map { PostTopic($0) },
            people: people)
    }

    var value: Value {
        .map([
            "visibility": .string(visibility.rawValue), "local": isMembersOnly ? .bool(true) : nil,
            "topic": privateTopic.map { .string($0.text) },
            "people": people.isEmpty ? nil : .list(people.map { .name($0) }),
        ])
    }
}

extension Visibility {
    /// The narrower of two visibilities.
    package func narrowed(to other: Visibility) -> Visibility {
        // The cases are sorted from the widest to the narrowest.
        Self.allCases.last { $0 == self || $0 == other } ?? self
    }
}
