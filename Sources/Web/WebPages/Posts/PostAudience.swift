import Localization
import Microblog

/// An answer to the post form's question who can read the post.
struct PostAudience: Equatable, Sendable {
    struct Option: Encodable, Sendable {
        var value: String
        var label: String
        var isChosen: Bool
        var isHidden = false
        /// Whether this is chosen, and the post is to be on no list.
        var isUnlisted = false
    }

    static let all = [PostAudience(.public), .init(.public, isMembersOnly: true), .init(.private), .init(.direct)]

    var visibility: Visibility
    var isMembersOnly: Bool

    private static let prefix = "members-"

    init(_ visibility: Visibility, isMembersOnly: Bool = false) {
        // Posts for followers or mentioned people have no second option. They inherit the limit from their parent.
        self.visibility = visibility
        self.isMembersOnly = isMembersOnly && !visibility.isClosed
    }

    /// Reads the value of the form's field `visibility`.
    init?(value: String) {
        let isMembersOnly = value.hasPrefix(Self.prefix)
        let name = isMembersOnly ? String(value.dropFirst(Self.prefix.count)) : value
        guard let visibility = Visibility(rawValue: name) else { return nil }
        self.init(visibility, isMembersOnly: isMembersOnly)
    }

    /// The default for a new post.
    init(of viewer: Viewer) { self.init(viewer.visibility, isMembersOnly: viewer.access != .open) }

    /// The default for a reply.
    init(answering post: PostContent, by viewer: Viewer) {
        let isUsual = viewer.access != .open && !(post.remote != nil && viewer.isFederated)
        self.init(.ofAnswer(to: post, by: viewer), isMembersOnly: post.details.isMembersOnly || isUsual)
    }

    /// The choice that reaches all members of a group, whatever the author's default is.
    static func wholeGroup(_ viewer: Viewer) -> PostAudience {
        PostAudience(.public, isMembersOnly: viewer.access != .open)
    }

    /// Being unlisted changes no readers, so it has a field of its own.
    var value: String { (isMembersOnly ? Self.prefix : "") + (visibility.isClosed ? visibility : .public).rawValue }

    func label(_ say: Language) -> String { say(Audience(visibility, isMembersOnly: isMembersOnly).kind.label) }

    /// The form's options, with this one chosen.
    /// - Parameters:
    ///   - isPrivate: whether the post replies to a direct post. Then it cannot be for more people by accident.
    ///   - staysHere: whether it replies to or quotes a members-only post.
    func choices(isPrivate: Bool = false, staysHere: Bool = false, _ viewer: Viewer) -> [Option] {
        let staysHere = staysHere || viewer.access == .closed
        let chosen = PostAudience(visibility, isMembersOnly: isMembersOnly || staysHere)
        var all: [PostAudience] = staysHere ? [] : [.init(.public)]
        if chosen.isMembersOnly || viewer.hasAccounts {
            all.append(.init(.public, isMembersOnly: true))
        }
        all = isPrivate ? [.init(.direct)] : all + [.init(.private), .init(.direct)]
        return all.map {
            let isChosen = $0.value == chosen.value
            return Option(
                value: $0.value, label: $0.label(viewer.say), isChosen: isChosen,
                isUnlisted: isChosen && visibility == .unlisted)
        }
    }
}
