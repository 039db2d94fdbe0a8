import Localization
import Microblog

/// An audience in the words of the pages.
package struct NamedAudience: Equatable, Sendable {
    private static let shownPeople = 20

    let audience: Audience
    /// The handles of `audience.people`, without the author.
    let handles: [AccountName]
    private let group: GroupLabel?

    /// - Parameter label: that of the audience's group, if the viewer may know it.
    init(_ audience: Audience, in label: GroupLabel?, by author: AccountName, handle: (AccountName) -> AccountName?) {
        self.audience = audience.naming(audience.people)
        group = audience.group.map { label ?? GroupLabel(id: $0) }
        handles = self.audience.people.filter { $0 != author }.map { handle($0) ?? $0 }
    }

    var isLimited: Bool { if case .public = audience { false } else { true } }
    var icon: String {
        isLimited ? GroupLabel.icon(isOpen: audience.isForAllMembers || group?.isOpen == true) : "everyone"
    }

    /// The text of an option in the post form.
    func shortLabel(_ say: Language) -> String {
        if case .group = audience, let group { group.audience(say) } else { say(audience.label) }
    }

    /// The text above a post.
    func label(_ say: Language) -> String {
        let sign = if case .people = audience { ": " } else { " + " }
        let label = shortLabel(say) + (handles.isEmpty ? "" : sign + Self.list(handles, upTo: Self.shownPeople, say))
        return detail(say).map { "\(label) · \($0)" } ?? label
    }

    private func detail(_ say: Language) -> String? {
        if let group { return audience.visibility.isClosed ? group.audience(say) : nil }
        if audience.visibility == .unlisted { return say("Unlisted") }
        if case .followers = audience { return limit(say) }
        return nil
    }

    private func limit(_ say: Language) -> String? { audience.isMembersOnly ? say("It stays on this site.") : nil }

    /// Tells the author who will read a post.
    func sentence(isMessage: Bool, _ say: Language) -> String {
        let names = Self.list(handles, upTo: Self.shownPeople, say)
        let sentence =
            switch (audience, names.isEmpty) {
            case (.public, _): say("Anyone on the Internet can read this.")
            case (.members, _): say("All members of this site can read this.")
            case (.group, _): group?.sentence(say) ?? ""
            case (.followers, true): say("Only your followers and people whom you mention can read this.")
            case (.followers, false): say("Only your followers and \(names) can read this.")
            case (.people, false): say("Only you and \(names) can read this.")
            case (.people, true) where isMessage: say("Only you and the recipients can read this.")
            case (.people, true): say("Only people whom you mention can read this.")
            }
        guard audience.visibility.isClosed else { return sentence }
        if let group { return sentence + " " + group.sentence(say) }
        return limit(say).map { sentence + " " + $0 } ?? sentence
    }

    package static func list(_ handles: [AccountName], upTo limit: Int, _ say: Language) -> String {
        let shown = handles.prefix(limit).map { "@\($0)" }.joined(separator: ", ")
        return handles.count > limit ? say("\(shown) and \(handles.count - limit) others") : shown
    }
}
