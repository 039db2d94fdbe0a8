import Localization
import Microblog

/// An audience in the words of the pages.
package struct NamedAudience: Equatable, Sendable {
    private static let shownPeople = 20
    private static let shownTopicReaders = 6

    let audience: Audience
    /// The handles of `audience.people`, without the author.
    let handles: [AccountName]
    /// Nil for a private topic, which people know by its hashtag.
    private let group: GroupLabel?

    /// - Parameter label: that of the audience's group, if the viewer may know it.
    init(_ audience: Audience, in label: GroupLabel?, by author: AccountName, handle: (AccountName) -> AccountName?) {
        self.audience = audience
        group = audience.privateTopic?.group.map { label ?? GroupLabel(id: $0) }
        handles = audience.people.filter { $0 != author }.map { handle($0) ?? $0 }
    }

    var isLimited: Bool { audience.visibility.isClosed || audience.isMembersOnly || audience.privateTopic != nil }
    var icon: String { isLimited ? GroupLabel.icon(isOpen: group?.isOpen == true) : "everyone" }
    /// The private topic, unless it is a group's id.
    var hashtag: String? { group == nil ? audience.privateTopic?.text : nil }

    /// The text of an option in the post form.
    func shortLabel(_ say: Language) -> String { label(people: "", say) }

    /// The text above a post.
    func label(_ say: Language) -> String {
        let sign = audience.visibility == .direct ? ": " : " + "
        let label = label(people: handles.isEmpty ? "" : sign + Self.list(handles, upTo: Self.shownPeople, say), say)
        let staysHere = audience.isMembersOnly && audience.visibility == .private && audience.privateTopic == nil
        return staysHere ? label + " · " + say("Members only") : label
    }

    private func label(people: String, _ say: Language) -> String {
        if let group { return group.audience(say) }
        let label = PostAudience(audience.visibility, isMembersOnly: audience.isMembersOnly).label(say) + people
        guard let topic = audience.privateTopic.map({ "#\($0.text)" }) else { return label }
        return switch audience.visibility {
        case .public: say("Readers of \(topic)")
        case .unlisted: say("Readers of \(topic), but not in timelines")
        case .private, .direct: say("\(label), if they can read \(topic)")
        }
    }

    /// Tells the author who will read a post.
    /// - Parameter topicReaders: those of the private topic, if the author may know them.
    func sentence(topicReaders: [AccountName]?, isMessage: Bool, _ say: Language) -> String {
        if let group { return group.sentence(say) }
        let topic = audience.privateTopic.map { "#\($0.text)" }
        guard audience.visibility.isClosed else {
            guard let topic else {
                return audience.isMembersOnly
                    ? say("Only members of this site can read this.") : say("Everybody can read this.")
            }
            guard let topicReaders else { return say("Only the readers of \(topic) can read this.") }
            let names = Self.list(topicReaders, upTo: Self.shownTopicReaders, say)
            return say("Only the readers of \(topic) can read this: \(names)")
        }
        let names = Self.list(handles.filter { topicReaders?.contains($0) ?? true }, upTo: Self.shownPeople, say)
        let sentence =
            switch (audience.visibility, names.isEmpty) {
            case (.private, true): say("Only your followers and people whom you mention can read this.")
            case (.private, false): say("Only your followers and \(names) can read this.")
            case (_, false): say("Only you and \(names) can read this.")
            case (_, true) where isMessage: say("Only you and the recipients can read this.")
            case (_, true): say("Only people whom you mention can read this.")
            }
        if let topic { return sentence + " " + say("They must also be readers of \(topic).") }
        return audience.isMembersOnly ? sentence + " " + say("It stays on this site.") : sentence
    }

    package static func list(_ handles: [AccountName], upTo limit: Int, _ say: Language) -> String {
        let shown = handles.prefix(limit).map { "@\($0)" }.joined(separator: ", ")
        return handles.count > limit ? say("\(shown) and \(handles.count - limit) others") : shown
    }
}
