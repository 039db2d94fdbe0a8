import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import TupleSpace

/// The two lists of people on a user's pages. The raw value is the end of the list's address.
enum Follows: String, CaseIterable, Sendable {
    case following = "/following"
    case followers = "/followers"

    func label(_ say: Language) -> String { self == .following ? say("Following") : say("Followers") }
}

/// The people whom a user follows, and the user's followers.
extension WebPages {
    static let accountsPerPage = 40

    func addFollows(to routes: inout Routes) {
        for kind in Follows.allCases {
            routes.on(.get, "/@:user\(kind.rawValue)") { try await follows(kind, $0) }
        }
    }

    private func follows(_ kind: Follows, _ context: RequestContext) async throws -> Response {
        let before = try context.query(allowing: "before")["before"].flatMap(TupleID.init)
        let viewer = try await viewer(context)
        let (reader, say) = (viewer.user?.reader, viewer.say)
        guard let account = microblog.accounts.account(named: AccountName(context.parameter("user"))),
            let person = PagePath.person(account.name)
        else { throw APIError(.notFound, "not-found", "there is nobody of that name") }
        let path = person + kind.rawValue
        if let moved = Self.moved(to: path, context) { return moved }
        var wanted = StatusPage(limit: Self.accountsPerPage)
        wanted.maxID = before
        let found =
            kind == .following
            ? microblog.timelines.accounts(followedBy: account.name, wanted, for: reader)
            : microblog.timelines.accounts(following: account.name, wanted, for: reader)
        let isHidden = reader?.name != account.name && microblog.accounts.preferences(of: account.name).hidesFollows
        let name = account.plainName
        var frame = await frame("\(name) · \(kind.label(say))", at: path, viewer)
        frame.isUnlisted = !microblog.accounts.preferences(of: account.name).isIndexable
        let view = FollowsView(
            frame: frame, name: name, personURL: person,
            tabs: peopleTabs(of: account.name, on: path, viewer),
            emptyText: isHidden ? say("\(name) keeps this private.") : say("Nobody yet."),
            people: found.accounts.map { personInList($0, back: Self.address(context), viewer) },
            nextURL: !found.hasOlder ? nil : found.oldest.map { "\(path)?before=\($0)" })
        return page(view, template: "follows")
    }

    /// The tabs of all lists of people that belong to a user. Only the user sees those after the first two.
    func peopleTabs(of name: AccountName, on path: String, _ viewer: Viewer) -> [PageTab] {
        let (say, person) = (viewer.say, PagePath.person(name) ?? PagePath.id(ofPerson: name))
        var tabs = Follows.allCases.map {
            PageTab(url: person + $0.rawValue, label: $0.label(say), isCurrent: person + $0.rawValue == path)
        }
        guard viewer.user?.name == name else { return tabs }
        if viewer.approvesFollowers {
            let requests = Self.requestsPath
            tabs.append(.init(url: requests, label: say("Follow requests"), isCurrent: requests == path))
        }
        return tabs + HiddenList.tabs(nil, viewer)
    }

    func personInList(_ account: Account, back: String, _ viewer: Viewer) -> FollowsView.Person {
        let (say, name) = (viewer.say, account.plainName)
        var button: RelationButton?
        if let user = viewer.user, user.name != account.name {
            let known = microblog.relationships.relationship(of: user.name, to: account.name)
            // A viewer who looks for somebody whom they block or mute probably wants to end that.
            let path = PagePath.id(ofPerson: account.name)
            var shown = RelationButton.follow(account.name, known, back: back, viewer)
            if known.isMuting {
                shown = RelationButton("\(path)/mute", (say("Mute"), say("Unmute")), isSet: true, back: back, viewer)
            }
            if known.isBlocking {
                shown = RelationButton("\(path)/block", (say("Block"), say("Unblock")), isSet: true, back: back, viewer)
            }
            shown.whose = name
            button = shown
        }
        let note = account.shownProfile.note.prefix { $0 != "\n" }.prefix(120)
        return .init(
            name: name, user: account.handle.text,
            url: PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name),
            face: Avatar.url(of: account), note: note.isEmpty ? nil : String(note), follow: button)
    }
}

struct FollowsView: FramedView {
    struct Person: Encodable, Sendable {
        var name: String
        var user: String
        var url: String
        var face: String
        /// The beginning of the person's bio.
        var note: String?
        /// Nil for the viewer's own entry, and if the viewer is not signed in.
        var follow: RelationButton?
        /// The buttons that accept or reject the person, if they want to follow the viewer.
        var request: FollowRequestView?
    }

    var frame: Frame
    var name: String
    var personURL: String
    var tabs: [PageTab]
    var emptyText: String
    var people: [Person]
    var nextURL: String?
}
