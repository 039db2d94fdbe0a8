import Federation
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Remote users and conversations, as signed-in users see them.
struct RemoteUsers: PagePart {
    let parts: PageParts

    /// The full name by which other instances know a local user, such as `@ada@blog.example`; nil if there is no public
    /// address.
    func fullName(of name: AccountName) -> String? {
        federation.ownAddress.map { "@\(name)@\($0.accountDomain)" }
    }

    /// The name on a person's page, without the first `@`. Friends on other instances find local users only by the full
    /// name.
    func shownName(of account: Account, to viewer: Viewer) -> String {
        guard account.remote == nil, viewer.isFederated, let name = fullName(of: account.name) else {
            return account.handle.text
        }
        return String(name.dropFirst())
    }

    /// Names a remote user's timeline by their current handle. The key stays if that handle is the key of another account.
    func withHandle(_ timeline: Timeline) -> Timeline {
        guard case .user(let key) = timeline, key.isRemote, let handle = accounts.account(named: key)?.handle,
            accounts.account(named: handle)?.name == key
        else { return timeline }
        return .user(handle)
    }

    /// Fetches the latest profile and posts of a remote user before their page is shown.
    /// - Returns: false if posts may still come.
    /// - Throws: a redirect to the search, which asks the other instance, if this instance does not know the person
    ///   yet.
    func refresh(_ timeline: Timeline, for viewer: Viewer) async throws -> Bool {
        guard case .user(let name) = timeline, name.isRemote, viewer.isFederated, let user = viewer.user else {
            return true
        }
        guard accounts.account(named: name) != nil else {
            throw ResponseInstead(.redirect(PagePath.search("@\(name)")))
        }
        return await federation.refresh(name, for: user)
    }

    /// - Throws: a redirect to the original of a public remote post, if the viewer is not signed in and cannot see it
    ///   here.
    func readable(_ post: TupleID, for viewer: Viewer) async throws -> Status {
        do {
            return try await timelines.status(post, for: viewer.user?.reader)
        } catch let problem as BlogError where problem.kind == .notFound && viewer.user == nil && viewer.isFederated {
            guard let site = federation.setting.flatMap({ SiteAddress($0.address) }),
                let id = try await outbox.uri(of: post, at: site), id.hasPrefix("https://"),
                site.target(of: id) == nil, federation.post(uri: id)?.isForAll == true
            else { throw problem }
            throw ResponseInstead(.redirect(id))
        }
    }

    /// Fetches remote posts that are missing in the conversation around a post.
    /// - Parameter status: it may have a parent afterwards.
    /// - Returns: false if posts may still come.
    func complete(_ status: inout Status, for viewer: Viewer) async throws -> Bool {
        guard let user = viewer.user, viewer.isFederated else { return true }
        let isComplete = await federation.completeThread(around: status.original.id, for: user)
        if status.original.post.remote != nil { status = try await timelines.status(status.id, for: user.reader) }
        return isComplete
    }

    /// The local or remote account to which somebody has moved.
    func successor(of account: Account, for viewer: Viewer) -> PostView.Link? {
        if let remote = account.remote {
            guard let id = remote.successor else { return nil }
            let site = federation.setting.flatMap { SiteAddress($0.address) }
            if case .person(let name)? = site?.target(of: id) {
                return .init(name: "@\(name)", url: PagePath.person(AccountName(name)))
            }
            guard let known = federation.person(id: id) else {
                // The search asks the other instance.
                return .init(name: id, url: PagePath.search(id))
            }
            return .init(name: "@\(known.handle)", url: PagePath.person(AccountName(known.name)))
        }
        return federation.moving(of: account.name).successor.map { name in
            guard viewer.user == nil, let host = name.host else {
                return .init(name: "@\(name)", url: PagePath.person(name))
            }
            // Visitors go to the other instance. Most use this path.
            let page = accounts.account(named: name)?.remotePage
            return .init(name: "@\(name)", url: page ?? "https://\(host)/@\(name.text.dropLast(host.count + 1))")
        }
    }

    /// Says how a visitor with an account on another instance can follow a local user; nil for all others.
    static func followHint(for account: Account, _ viewer: Viewer) -> String? {
        guard viewer.user == nil, viewer.isFederated, account.remote == nil, account.standing == .active else {
            return nil
        }
        return viewer.say("To follow from Mastodon or a similar site, search for this name there.")
    }

    /// The time within which other instances usually say whether they know a person.
    private static let searchTime = TimeSpan.seconds(3)
    /// The age up to which a post has the notice. Later, this site may have forgotten people who did get the post.
    private static let noticeLifetime = TimeSpan.days(1)

    /// Tells the author of a post which remote users do not get it because nobody has found them; nil for all others.
    func noticeOfUnknownPeople(in status: Status, _ viewer: Viewer) -> String? {
        guard viewer.isFederated else { return nil }
        let (id, author, _) = status.original
        guard viewer.user?.name == author.name else { return nil }
        let (written, now) = (clock.time(of: id), clock.now)
        guard written + Self.searchTime < now, now < written + Self.noticeLifetime else { return nil }
        let names = outbox.unreachedPeople(in: id).map { "@\($0)" }
        return names.isEmpty ? nil : viewer.say("Not sent to \(names.joined(separator: ", ")): nobody was found there.")
    }

    /// Says who else can read a direct message; nil if all these people are local.
    static func noticeOfOtherAdmins(for people: [Account], _ say: Language) -> String? {
        let hosts = Set(people.compactMap { $0.remote == nil ? nil : $0.name.host.map(String.init) }).sorted()
        guard !hosts.isEmpty else { return nil }
        return say("The admins of \(hosts.joined(separator: ", ")) can read it, too.")
    }

    /// The address of the person's own page, for visitors who are not signed in. They see remote users only in
    /// conversations.
    func remotePage(of timeline: Timeline, _ viewer: Viewer) -> Response? {
        guard viewer.user == nil, case .user(let name) = timeline,
            let page = accounts.account(named: name)?.remotePage
        else { return nil }
        return .redirect(page)
    }
}

extension PagePart {
    var remoteUsers: RemoteUsers { RemoteUsers(parts: parts) }
}

extension PersonView {
    /// Shows what this server knows of a remote user. It does not know how many posts and followers they have.
    mutating func show(remote account: Account, to viewer: Viewer) {
        guard let page = account.remotePage else { return }
        header = account.remoteHeader
        // This site has only parts of the lists, and knows their sizes only after a survey.
        figures = account.remote?.survey == nil ? [] : figures.map { .init(text: $0.text, url: page) }
        figures.append(.init(text: viewer.say("Open the original page"), url: page))
        guard !viewer.isFederated else { return }
        relations.removeAll { $0.action.hasSuffix("/follow") && !$0.isSet }
        messageURL = nil
    }
}
