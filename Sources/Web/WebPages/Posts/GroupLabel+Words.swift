import Localization
import Microblog

extension GroupLabel {
    static func icon(isOpen: Bool) -> String { isOpen ? "group" : "lock" }

    package func shownTitle(_ say: Language) -> String { id == .everybody ? say("Everybody") : title }

    /// The group as a post's audience. A title alone could pass for another audience, such as "Followers only".
    package func audience(_ say: Language) -> String { title.isEmpty ? say("Group") : say("Group: \(shownTitle(say))") }

    /// Tells the author who will read a post.
    func sentence(_ say: Language) -> String {
        isOpen
            ? say("This goes to “\(shownTitle(say))”. All members of this site can read it.")
            : say("Only the members of “\(title)” can read this.")
    }
}
