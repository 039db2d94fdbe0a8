import Localization
import Microblog

/// An answer to the post form's question who can read the post.
struct AudienceChoice: Equatable, Sendable {
    struct Option: Encodable, Sendable {
        var value: String
        var label: String
        var isChosen: Bool
        var isHidden = false
        /// Whether this is chosen, and the post is to be on no list.
        var isUnlisted = false
    }

    static let all: [AudienceChoice] = [.init(.public()), .init(.members()), .init(.followers()), .init(.people())]

    let audience: Audience

    private static let prefix = "members-"

    init(_ audience: Audience) {
        // Posts for followers or mentioned people have no second option. They inherit the limit from their parent.
        self.audience = audience.visibility.isClosed ? Audience(audience.visibility) : audience
    }

    /// Reads the value of the form's field `visibility`.
    init?(value: String) {
        let hasPrefix = value.hasPrefix(Self.prefix)
        guard let visibility = Visibility(rawValue: String(value.dropFirst(hasPrefix ? Self.prefix.count : 0))) else {
            return nil
        }
        self.init(Audience(visibility).keptOnSite(if: hasPrefix))
    }

    /// A visibility, with the limit that posts usually have on this site.
    init(usual visibility: Visibility, _ viewer: Viewer) {
        self.init(Audience(visibility).keptOnSite(if: viewer.access != .open))
    }

    /// The default for a new post.
    init(of viewer: Viewer) { self.init(usual: viewer.visibility, viewer) }

    /// The default for a reply.
    init(answering post: PostContent, by viewer: Viewer) {
        var audience = post.audience.choice
        audience.visibility = .ofAnswer(to: post, by: viewer)
        self.init(audience.keptOnSite(if: viewer.access != .open && !(post.remote != nil && viewer.isFederated)))
    }

    /// Being unlisted changes no readers, so it has a field of its own.
    var value: String {
        switch audience {
        case .public: Visibility.public.rawValue
        case .members, .group: Self.prefix + Visibility.public.rawValue
        case .followers, .people: audience.visibility.rawValue
        }
    }

    func label(_ say: Language) -> String { say(audience.label) }

    /// The form's options, with this one chosen. *Followers only* protects nothing while anybody can follow, so it is not offered then.
    /// - Parameters:
    ///   - isPrivate: whether the post replies to a direct post. Then it cannot be for more people by accident.
    ///   - staysHere: whether it replies to or quotes a members-only post.
    func choices(isPrivate: Bool = false, staysHere: Bool = false, _ viewer: Viewer) -> [Option] {
        let staysHere = staysHere || viewer.access == .closed
        let chosen = AudienceChoice(audience.keptOnSite(if: staysHere))
        var all: [Audience] = staysHere ? [] : [.public()]
        if chosen.audience.isForAllMembers || viewer.hasAccounts { all.append(.members()) }
        if viewer.approvesFollowers || audience.visibility == .private { all.append(.followers()) }
        all = isPrivate ? [.people()] : all + [.people()]
        return all.map { AudienceChoice($0) }.map {
            let isChosen = $0.value == chosen.value
            return Option(
                value: $0.value, label: $0.label(viewer.say), isChosen: isChosen,
                isUnlisted: isChosen && audience.visibility == .unlisted)
        }
    }
}
