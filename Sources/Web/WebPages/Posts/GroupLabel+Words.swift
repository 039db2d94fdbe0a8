import Localization
import Microblog

extension GroupLabel {
    static func icon(isOpen: Bool) -> String { isOpen ? "group" : "lock" }

    package func shownTitle(_ say: Language) -> String { id == .everybody ? say(Audience.members().label) : title }

    /// The group as a post's audience. A title alone could pass for another audience.
    package func audience(_ say: Language) -> String {
        if id == .everybody { return shownTitle(say) }
        return title.isEmpty ? say("Group") : say("Group: \(title)")
    }

    /// Tells the author who will read a post.
    func sentence(_ say: Language) -> String {
        if title.isEmpty { return say("Only the group’s members can read this.") }
        return isOpen
            ? say("This goes to “\(title)”. All members of this site can read it.")
            : say("Only the members of “\(title)” can read this.")
    }
}
