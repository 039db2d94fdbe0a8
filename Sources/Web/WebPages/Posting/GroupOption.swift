import Localization
import Microblog

/// A group in the post form's menu of audiences.
///
/// All open groups share one line of readers, and so do all private ones. So a further group costs the form only its
/// option, and the stylesheet can tell the right line from the beginning of the option's value.
struct GroupOption: Encodable, Sendable {
    private static let privateKind = "group"
    private static let openKind = "open-group"

    let value: String
    let label: String
    let isChosen: Bool

    private init(_ id: GroupID, isOpen: Bool, label: String, isChosen: Bool) {
        value = "\(isOpen ? Self.openKind : Self.privateKind):\(id.text)"
        self.label = label
        self.isChosen = isChosen
    }

    /// The option that the author chose earlier. It stays chosen even if they have lost the group or are signed out,
    /// because otherwise the form would fall back to more readers.
    init(chosen id: GroupID, _ say: Language) {
        self.init(id, isOpen: id == .everybody, label: GroupLabel(id: id).audience(say), isChosen: true)
    }

    /// Whether a value of the field `visibility` is meant to name a group.
    static func isGroup(_ value: String) -> Bool { value.contains(":") }

    static func id(of value: String) -> GroupID? {
        value.firstIndex(of: ":").flatMap { GroupID(String(value[$0...].dropFirst())) }
    }

    static func all(_ groups: [GroupLabel], keeping chosen: GroupOption?, _ say: Language) -> [GroupOption] {
        let chosenID = chosen.flatMap { id(of: $0.value) }
        let titles = Dictionary(groups.map { ($0.shownTitle(say), 1) }, uniquingKeysWith: +)
        let options = groups.sorted { ($0.name, $0.id) < ($1.name, $1.id) }.map { group in
            let suffix = titles[group.shownTitle(say)] == 1 ? "" : " (!\(group.longName))"
            return GroupOption(
                group.id, isOpen: group.isOpen, label: group.audience(say) + suffix,
                isChosen: group.id == chosenID)
        }
        guard let chosen, !options.contains(where: \.isChosen) else { return options }
        return options + [chosen]
    }

    static func lines(chosen: GroupOption?, _ say: Language) -> [ReadersView.Line] {
        [(privateKind, false), (openKind, true)].map { kind, isOpen in
            ReadersView.Line(
                option: kind, label: "", isOther: chosen?.value.hasPrefix(kind) != true,
                icon: GroupLabel.icon(isOpen: isOpen),
                text: isOpen
                    ? say("All members of this site can read this.") : say("Only the group’s members can read this."))
        }
    }
}
