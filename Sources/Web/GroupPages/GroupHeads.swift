import HTMLTemplates
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics
import WebPages

/// The pages of one group, by the ends of their paths.
enum GroupPage: String {
    case posts = ""
    case files = "/files"
    case members = "/members"
    case adding = "/add"
    case link = "/link"
    case settings = "/settings"

    var pattern: String { "/groups/:id" + rawValue }

    func label(_ say: Language) -> String {
        switch self {
        case .posts: say("Posts")
        case .files: say("Files")
        case .members: say("Members")
        case .adding: say("Add people")
        case .link: say("Invite")
        case .settings: say("Settings")
        }
    }

    func path(_ id: GroupID) -> String { PagePath.group(id) + rawValue }
}

/// The top of each page of a group.
struct GroupHead: Encodable, Sendable {
    var card: GroupCard
    var about: HTML?
    var isAskedBack: Bool
    var tabs: [PageTab]
}

/// Finds the group that an address names, and makes the parts that all its pages share.
struct GroupHeads: PagePart {
    let parts: PageParts

    /// - Throws: the same error for outsiders as for a group that does not exist.
    func group(_ context: RequestContext, for user: SignedInUser) throws(BlogError) -> BlogGroup {
        guard let id = GroupID(context.parameter("id")) else { throw .noGroup }
        return try groups.group(id, for: user)
    }

    func frame(of group: BlogGroup, on page: GroupPage, _ viewer: Viewer) async -> Frame {
        let title = group.label.shownTitle(viewer.say) + (page == .posts ? "" : " · \(page.label(viewer.say))")
        var frame = await frames.frame(
            title, at: page.path(group.id), viewer, place: .groups)
        frame.parentURL = "/groups"
        // Somebody who presses "New post" in a group does not expect a public post.
        if group.mayPost { frame.leadNewPost(to: "/compose?topic=\(PercentCoding.encode(group.id.topic))") }
        return frame
    }

    func head(of group: BlogGroup, on page: GroupPage, _ say: Language) -> GroupHead {
        func tab(_ own: GroupPage) -> PageTab {
            PageTab(
                url: own.path(group.id), label: own.label(say), isCurrent: own == (page == .adding ? .members : page))
        }
        var tabs = [tab(.posts)]
        if group.mayRead { tabs.append(tab(.files)) }
        if group.showsMembers { tabs.append(tab(.members)) }
        if group.mayChangeMembers { tabs.append(tab(.link)) }
        if group.isMember || group.mayManage { tabs.append(tab(.settings)) }
        let description = group.settings.description
        return GroupHead(
            card: GroupCard(group, say), about: description.isEmpty ? nil : accounts.withLinks(description),
            isAskedBack: group.isAskedBack, tabs: tabs)
    }
}

extension PagePart {
    var heads: GroupHeads { GroupHeads(parts: parts) }
}
