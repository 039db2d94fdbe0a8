import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebPages

/// The list of a group's members, where owners remove people and appoint further owners.
struct GroupMemberPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, GroupPage.members.pattern, needs: .user) { try await page($0, $1, $2, .none) }
        routes.on(.post, GroupPage.members.pattern + "/:user") { context in
            try await forms.reply(to: context, showing: { try await page(context, $0, $1, $2) }) { user, form in
                let id = try heads.group(context, for: user).id
                let name = AccountName(context.parameter("user"))
                guard form["role"] != "none" else { return try await remove(name, from: id, by: user, context) }
                return FlashMessage(try await give(form["role"], to: name, in: id, by: user, context.language))
            }
        }
    }

    private func remove(_ name: AccountName, from id: GroupID, by user: SignedInUser, _ context: RequestContext)
        async throws -> FlashMessage
    {
        let (say, handle) = (context.language, "@\(name)")
        let done = say("\(handle) is no longer in the group.")
        guard try await groups.remove(name, from: id, by: .user(user)),
            let code = try await accounts.groupLinks.links(of: id, for: user).compactMap(\.code).first
        else { return FlashMessage(done) }
        return FlashMessage(
            done + " " + say("The group’s old link no longer works. This is the new one:"),
            secret: context.origin.baseURL + PagePath.invitation(code))
    }

    /// - Returns: a sentence that says what happened.
    private func give(_ role: String?, to name: AccountName, in id: GroupID, by user: SignedInUser, _ say: Language)
        async throws -> String
    {
        let handle = "@\(name)"
        switch role {
        case "owner":
            try await groups.setOwner(name, true, of: id, by: .user(user))
            return say("\(handle) is now an owner.")
        case "member":
            try await groups.setOwner(name, false, of: id, by: .user(user))
            return say("\(handle) is no longer an owner.")
        default: throw APIError.malformed("'role' is 'owner', 'member' or 'none'")
        }
    }

    private func page(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome)
        async throws -> Response
    {
        let group = try heads.group(context, for: user)
        let window = try ListWindow(context, at: GroupPage.members.path(group.id))
        let found = try groups.members(of: group.id, for: user).filter {
            window.matches("\($0.account.name) \($0.account.plainName)")
        }
        let seesReach = group.isOwner || group.id == .everybody && group.mayManage
        let unreachable = seesReach ? try await mail.unreachable(among: found.map(\.account.name)) : []
        let view = GroupPeopleView(
            frame: await heads.frame(of: group, on: .members, viewer),
            head: heads.head(of: group, on: .members, viewer.say),
            problem: outcome.problem, mayChange: group.mayChangeMembers, sought: window.sought, back: window.address,
            people: window.shown(of: found).map {
                .init(
                    $0.account, handle: listedHandle(of: $0.account, viewer), as: $0, for: user,
                    isUnreachable: unreachable.contains($0.account.name))
            },
            pager: window.pager(count: found.count),
            reach: unreachable.isEmpty
                ? nil : viewer.say("Members who see news only when they visit: \(unreachable.count)"))
        return .page(view, template: "groupmembers", status: outcome.status)
    }
}

/// A group's members, or the people whom an owner can add.
struct GroupPeopleView: FramedView {
    struct Person: Encodable, Sendable {
        let name: String
        let handle: String?
        /// The user name as a part of a path.
        let segment: String
        let url: String
        let face: String
        let isMember: Bool
        let isOwner: Bool
        let isViewer: Bool
        /// Whether the member has neither mail nor push. Only owners learn this.
        let isUnreachable: Bool

        init(
            _ account: Account, handle: String?, as member: GroupMember?, for viewer: SignedInUser,
            isUnreachable: Bool = false
        ) {
            self.isUnreachable = isUnreachable
            name = account.plainName
            self.handle = handle
            segment = PagePath.segment(account.name)
            url = PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name)
            face = Avatar.url(of: account)
            isMember = member != nil
            isOwner = member?.isOwner ?? false
            isViewer = account.name == viewer.name
        }
    }

    var frame: Frame
    var head: GroupHead
    var problem: String?
    var mayChange: Bool
    var sought: String
    /// The address of this part of the list.
    var back: String
    var people: [Person]
    var pager: ListWindow.Pager?
    /// Tells owners how many members have neither mail nor push.
    var reach: String?
    /// The field for adding many people at once.
    var names: FormPage.Field?
}
