import Localization

/// The readers of a post, besides its author.
///
/// `Destination` decides the audience of a local post once, and later only an edit can name further people. Blocks, suspensions and the
/// membership of groups change all the time, so they are no part of it: `ReadAccess` applies them for each reader.
///
/// Apps and stored posts describe an audience by a `Visibility` and a limit to members. `init` translates from these terms, and the properties
/// translate back without loss. Code that treats audiences differently should switch over the cases instead.
package enum Audience: Hashable, Sendable {
    /// Everybody, also visitors and other instances.
    case `public`(isListed: Bool = true)
    /// All signed-in local users. An announcement is also in their group, *All members*.
    case members(isListed: Bool = true, isInGroup: Bool = false)
    /// The readers of a group or a private topic. If an admin opens the topic, the post is for the second value.
    case group(PostTopic, otherwise: Open)
    /// The author's followers, and the people of the circle.
    case followers(Circle = Circle())
    /// Only the people of the circle.
    case people(Circle = Circle())

    /// The readers of a topic that is not private.
    package enum Open: Hashable, Sendable {
        case `public`(isListed: Bool)
        case members(isListed: Bool)
    }

    /// The people who may read a post by name, and the limits that it has inherited from its parent or its site.
    package struct Circle: Hashable, Sendable {
        /// Remote people have their full names.
        package var people: [AccountName]
        package var isMembersOnly = false
        /// Earlier releases could also limit such a post to the readers of a private topic.
        package var privateTopic: PostTopic?

        package init(_ people: [AccountName] = []) { self.people = people }
    }

    /// - Parameter people: they count only for a closed visibility. Their order stays, because it is stored.
    package init(
        _ visibility: Visibility, isMembersOnly staysOnSite: Bool = false, privateTopic: PostTopic? = nil,
        people: [AccountName] = []
    ) {
        let isListed = visibility == .public
        if visibility.isClosed {
            var circle = Circle(people)
            (circle.isMembersOnly, circle.privateTopic) = (staysOnSite, privateTopic)
            self = visibility == .direct ? .people(circle) : .followers(circle)
        } else if let privateTopic {
            let open: Open = staysOnSite ? .members(isListed: isListed) : .public(isListed: isListed)
            self =
                privateTopic == .group(.everybody)
                ? .members(isListed: isListed, isInGroup: true) : .group(privateTopic, otherwise: open)
        } else {
            self = staysOnSite ? .members(isListed: isListed) : .public(isListed: isListed)
        }
    }

    /// Setting it keeps the other limits.
    package var visibility: Visibility {
        get {
            switch self {
            case .public(let isListed), .members(let isListed, _), .group(_, .public(let isListed)),
                .group(_, .members(let isListed)):
                isListed ? .public : .unlisted
            case .followers: .private
            case .people: .direct
            }
        }
        set { self = changed(visibility: newValue, privateTopic: privateTopic, people: people) }
    }

    /// Whether visitors and other instances never get the post.
    package var isMembersOnly: Bool {
        switch self {
        case .public, .group(_, .public): false
        case .members, .group(_, .members): true
        case .followers(let circle), .people(let circle): circle.isMembersOnly
        }
    }

    /// The topic whose readers alone may read the post. Every group has one, even an open group.
    package var privateTopic: PostTopic? {
        switch self {
        case .public: nil
        case .members(_, let isInGroup): isInGroup ? .group(.everybody) : nil
        case .group(let topic, _): topic
        case .followers(let circle), .people(let circle): circle.privateTopic
        }
    }

    /// The people who may read the post by name.
    package var people: [AccountName] {
        switch self {
        case .public, .members, .group: []
        case .followers(let circle), .people(let circle): circle.people
        }
    }

    package var isForAllMembers: Bool { if case .members = self { true } else { false } }

    package var group: GroupID? { privateTopic.map(GroupID.init(of:)) }

    /// No language may have the same words for two of these.
    package var label: Phrase {
        switch self {
        case .public: Phrase("Public")
        case .members: Phrase("All members")
        case .group: Phrase("Group")
        case .followers: Phrase("Followers only")
        case .people: Phrase("Mentioned people only")
        }
    }

    /// The visibility that apps are told. They copy this value when they post a text again.
    package func visibilityForApps(on site: SiteAccess) -> Visibility {
        switch self {
        case .members(_, isInGroup: false) where site != .open: visibility
        case .members, .group: .private
        case .public, .followers, .people: visibility
        }
    }

    // MARK: - Other audiences

    /// The same audience with these named people, sorted.
    package func naming(_ people: [AccountName]) -> Audience {
        changed(visibility: visibility, privateTopic: privateTopic, people: Set(people).sorted())
    }

    /// The same audience in a private topic, or in none.
    package func within(_ privateTopic: PostTopic?) -> Audience {
        changed(visibility: visibility, privateTopic: privateTopic, people: people)
    }

    /// The part that an author chooses. The topic and the people follow from the text.
    package var choice: Audience { changed(visibility: visibility, privateTopic: nil, people: []) }

    /// The same audience without visitors and other instances, if the condition holds.
    package func keptOnSite(if condition: Bool = true) -> Audience {
        condition ? Audience(visibility, isMembersOnly: true, privateTopic: privateTopic, people: people) : self
    }

    private func changed(visibility: Visibility, privateTopic: PostTopic?, people: [AccountName]) -> Audience {
        Audience(visibility, isMembersOnly: isMembersOnly, privateTopic: privateTopic, people: people)
    }
}
