import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// A group in the list, and above its own pages.
struct GroupCard: Encodable, Sendable {
    let url: String
    let title: String
    let initial: String
    let hue: Int
    let isPrivate: Bool
    /// The kind of the group, and its size.
    let summary: String
    let mayJoin: Bool

    init(_ group: BlogGroup, _ say: Language) {
        url = PagePath.group(group.id)
        title = group.label.shownTitle(say)
        let picture = GroupInitial(group.label, say)
        (initial, hue) = (picture.letter, picture.hue)
        isPrivate = !group.settings.isOpen
        let kind = isPrivate ? say("Private group") : say("Open group")
        summary = kind + " · " + (group.isAskedBack ? say("You are invited back") : say("\(group.memberCount) members"))
        mayJoin = group.mayJoin
    }
}

extension BlogGroup {
    /// Whether the viewer has left this private group, and an owner has added them again.
    var isAskedBack: Bool { mayJoin && !mayRead }

    var showsMembers: Bool { mayRead || mayManage }

    /// Nobody chooses the members and owners of the built-in group.
    var mayChangeMembers: Bool { mayManage && id != .everybody }
}
