import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace
import WebBasics

/// The lists of a user's mutes and blocks. The raw value is the list's address.
enum HiddenList: String, CaseIterable, Sendable {
    case muted = "/account/muted"
    case blocked = "/account/blocked"
    case servers = "/account/blocked-servers"
    case conversations = "/account/muted-conversations"

    private func label(_ say: Language) -> String {
        switch self {
        case .muted: say("Muted people")
        case .blocked: say("Blocked people")
        case .servers: say("Blocked instances")
        case .conversations: say("Muted conversations")
        }
    }

    fileprivate func hint(_ say: Language) -> String {
        switch self {
        case .muted: say("You do not see their posts, and they will not know.")
        case .blocked: say("You do not see each other’s posts and cannot follow each other.")
        case .servers: say("You see nobody from there, and they cannot follow you.")
        case .conversations: say("You get no notifications from them.")
        }
    }

    static func tabs(_ current: HiddenList?, _ viewer: Viewer) -> [PageTab] {
        allCases.filter { $0 != .servers || viewer.isFederated || $0 == current }.map {
            .init(url: $0.rawValue, label: $0.label(viewer.say), isCurrent: $0 == current)
        }
    }
}

/// The lists of muted people and conversations, and of blocked people and instances, where users take these back.
struct HiddenPeoplePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        for list in HiddenList.allCases {
            viewers.onPage(&routes, list.rawValue, needs: .user) { try await hiddenPage(list, $0, $1, $2) }
        }
        routes.on(.post, "/servers/:host/block") { context in
            try await forms.pressed(context) { user, form, say in
                let (host, isSet) = (context.parameter("host"), form.flag("set"))
                let former = relationships.hosts(blockedBy: user.name)
                try await relationships.block(host: host, isSet, as: user)
                let name = String(host.prefix(255))
                guard isSet else { return FlashMessage(say("You no longer block \(name).")) }
                let fields = [("set", "no"), ("back", WayBack.own(form["back"]))]
                let undo = FlashMessage.Undo(
                    action: context.path, fields: fields.map { .init(name: $0.0, value: $0.1) })
                let isNew = relationships.hosts(blockedBy: user.name).count > former.count
                return FlashMessage(say("You blocked \(name)."), undo: isNew ? undo : nil)
            }
        }
    }

    /// The button that blocks everybody at an instance, or ends that.
    static func blockButton(host: String, _ isBlocked: Bool, back: String, _ viewer: Viewer) -> RelationButton {
        let say = viewer.say
        return RelationButton(
            "/servers/\(PercentCoding.encode(host))/block", (say("Block \(host)"), say("Unblock \(host)")),
            isSet: isBlocked, isPlain: true, back: back, viewer)
    }

    private func hiddenPage(
        _ list: HiddenList, _ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser
    ) async throws -> Response {
        let say = viewer.say
        let wanted = StatusPage(
            limit: PeopleLists.accountsPerPage,
            maxID: try context.query(allowing: "before")["before"].flatMap(TupleID.init))
        var (frame, head) = await settingsFrames.frame(.hidden, viewer, .none)
        frame.path = list.rawValue
        var view = HiddenView(frame: frame, settings: head, tabs: HiddenList.tabs(list, viewer), hint: list.hint(say))
        let back = WayBack.address(context)
        let next: (count: Int, oldest: TupleID?)
        switch list {
        case .muted, .blocked:
            let found =
                list == .muted
                ? timelines.accounts(mutedBy: user.name, wanted)
                : timelines.accounts(blockedBy: user.name, wanted)
            view.people = found.accounts.map { hiddenPerson($0, list, back, viewer, user) }
            next = (found.accounts.count, found.oldest)
        case .servers:
            let hosts = relationships.hosts(blockedBy: user.name)
            view.servers = hosts.map { host in
                var button = Self.blockButton(host: host, true, back: back, viewer)
                button.label = say("Unblock")
                button.whose = host
                return .init(host: host, unblock: button)
            }
            next = (hosts.count, nil)
        case .conversations:
            let found = relationships.mutedConversations(of: user.name, wanted)
            let posts = try await timelines.statuses(found.map(\.first), for: user.reader)
            view.conversations = found.map { conversation in
                let post = posts.first { $0.id == conversation.first }
                return .init(
                    name: post?.account.displayName ?? post?.account.handle.text, url: post.map(PagePath.status),
                    text: post?.excerpt(in: .thread, say) ?? say("a post that is gone"),
                    language: post?.original.post.details.language,
                    unmute: RelationButton(
                        "/posts/\(conversation.first)/mute", (say("Mute"), say("Unmute")), isSet: true, back: back,
                        viewer))
            }
            next = (found.count, found.last?.id)
        }
        view.isEmpty = view.people.isEmpty && view.servers.isEmpty && view.conversations.isEmpty
        if next.count == wanted.limit { view.nextURL = next.oldest.map { "\(list.rawValue)?before=\($0)" } }
        return .page(view, template: "hidden")
    }

    private func hiddenPerson(
        _ account: Account, _ list: HiddenList, _ back: String, _ viewer: Viewer, _ user: SignedInUser
    ) -> FollowsView.Person {
        let (say, path) = (viewer.say, PagePath.id(ofPerson: account.name))
        var person = peopleLists.personInList(account, back: back, viewer)
        person.follow =
            list == .muted
            ? RelationButton("\(path)/mute", (say("Mute"), say("Unmute")), isSet: true, back: back, viewer)
            : RelationButton("\(path)/block", (say("Block"), say("Unblock")), isSet: true, back: back, viewer)
        person.follow?.whose = person.name
        person.note = nil
        let end = relationships.followOptions(of: user.name, about: account.name).mutedUntil
        if list == .muted, let end, end > clock.now {
            person.note = say("Ends in \(say.span(end.since(clock.now)))")
        }
        return person
    }
}

struct HiddenView: FramedView {
    struct Conversation: Encodable, Sendable {
        /// The author of the first post. This and the address are nil if the post is gone.
        var name: String?
        var url: String?
        var text: String
        var language: String?
        var unmute: RelationButton
    }

    struct Server: Encodable, Sendable {
        var host: String
        var unblock: RelationButton
    }

    var frame: Frame
    var settings: SettingsHead
    var tabs: [PageTab]
    var hint: String
    var people: [FollowsView.Person] = []
    var servers: [Server] = []
    var conversations: [Conversation] = []
    var isEmpty = false
    var nextURL: String?
}
