import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import RichText
import WebBasics

/// The head of a person's page, with the buttons for its reader.
struct PersonView: Encodable, Sendable {
    struct Field: Encodable, Sendable {
        var nameHTML: HTML
        var html: HTML
        var isVerified: Bool
    }

    /// A number with its label, and the address of the page that lists these items.
    struct Figure: Encodable, Sendable {
        var text: String
        var url: String
    }

    var nameHTML: HTML
    var user: String
    var face: String
    /// Nil if the person has chosen none.
    var header: String?
    /// The role of moderators and admins. For a suspended person, it says that they are suspended.
    var role: String?
    var noteHTML: HTML?
    var fields: [Field]
    let hasFields: Bool
    /// The address of the settings, on the viewer's own page.
    var editURL: String?
    var figures: [Figure]
    var tabs: [PageTab]
    /// The button for following, and buttons for mutes and blocks that are set.
    var relations: [RelationButton]
    /// Rarely used buttons, in a menu.
    let more: [RelationButton]
    let hasMore: Bool
    /// Links in the same menu.
    var links: [PostView.Link] = []
    /// The address for writing to the person privately, or nil if the viewer cannot do that.
    var messageURL: String?
    /// The account to which the person has moved.
    var moved: PostView.Link?
    /// The buttons that accept or reject the person, if they want to follow the viewer.
    var request: FollowRequestView?
    /// Says how visitors with an account on another instance can follow the person.
    var followHint: String?
}

/// A button that starts or ends a relation, such as following a person or a topic.
struct RelationButton: Encodable, Sendable {
    var action: String
    var label: String
    var isSet: Bool
    var value: String
    /// The state that the button ends, if its label does not say so.
    var state: String?
    /// Whether the button is less prominent than others.
    var isPlain: Bool
    var back: String
    /// The name that screen readers add to the label, or nil if the button is about the whole page.
    var whose: String?

    init(
        _ action: String, _ labels: (set: String, unset: String), isSet: Bool, isPlain: Bool = false, back: String,
        _ viewer: Viewer
    ) {
        self.action = action
        self.isSet = isSet
        self.back = back
        self.isPlain = isPlain || isSet
        (label, value) = isSet ? (labels.unset, "no") : (labels.set, "yes")
    }

    /// The button that follows somebody. Until the person has accepted or rejected a request, the button withdraws it.
    static func follow(
        _ name: AccountName, _ known: Relationship, back: String, _ viewer: Viewer
    ) -> RelationButton {
        let (say, path) = (viewer.say, "\(PagePath.id(ofPerson: name))/follow")
        return RelationButton(
            path, (say("Follow"), known.hasAsked ? say("Withdraw") : say("Unfollow")),
            isSet: known.isFollowing || known.hasAsked, back: back, viewer)
    }

    /// Shortens the label for a list, where it stands beside the name.
    mutating func shorten(_ say: Language, whose name: String) {
        label = isSet ? say("Unfollow") : say("Follow")
        whose = name
    }
}

/// Makes the head of a person's page.
struct PersonViews: PagePart {
    let parts: PageParts

    /// Returns nil if there is no such account.
    func person(_ name: AccountName, _ tab: PersonTab?, back: String, _ viewer: Viewer) -> PersonView? {
        guard let account = accounts.account(named: name, for: viewer.user?.reader), account.name == name else {
            return nil
        }
        let counts = accounts.counts(of: name, isForOutsider: viewer.user == nil)
        let say = viewer.say
        let page = remoteUsers.withHandle(.user(name)).path ?? PagePath.id(ofPerson: name)
        let isSuspended = account.standing == .suspended
        let count = relationships.collections(of: name, for: viewer.user?.reader).count
        let collections =
            count == 0 ? [] : [PersonView.Figure(text: say("\(count) collections"), url: "\(page)/collections")]
        let figures: [PersonView.Figure] =
            [
                .init(text: say("\(counts.posts) posts"), url: page),
                .init(text: say("\(counts.following) following"), url: page + Follows.following.rawValue),
                .init(text: say("\(counts.followers) followers"), url: page + Follows.followers.rawValue),
            ] + collections
        var follow: [RelationButton] = []
        var others: [RelationButton] = []
        var choices: [RelationButton] = []
        var request: FollowRequestView?
        if let user = viewer.user, user.name != name {
            let path = PagePath.id(ofPerson: name)
            let known = relationships.relationship(of: user.name, to: name)
            follow = [.follow(name, known, back: back, viewer)]
            if known.hasAsked { follow[0].state = say("Requested") }
            if known.isAsked { request = FollowRequestView(account, back: back, viewer) }
            others = [
                .init(
                    "\(path)/mute", (say("Mute"), say("Unmute")), isSet: known.isMuting, isPlain: true, back: back,
                    viewer),
                .init(
                    "\(path)/block", (say("Block"), say("Unblock")), isSet: known.isBlocking, isPlain: true, back: back,
                    viewer),
            ]
            if !known.isMuting {
                let spans = [(1, say("Mute for a day")), (7, say("Mute for a week"))]
                others.insert(
                    contentsOf: spans.map { .init("\(path)/mute/\($0)", ($1, $1), isSet: false, back: back, viewer) },
                    at: 1)
            }
            if known.isFollowing {
                let options = relationships.followOptions(of: user.name, about: name)
                choices = [
                    .init(
                        "\(path)/notify", (say("Notify me of their posts"), say("Stop notifying me of their posts")),
                        isSet: options.wantsNotifications, back: back, viewer),
                    .init(
                        "\(path)/hide-boosts", (say("Hide their boosts"), say("Show their boosts")),
                        isSet: options.hidesBoosts, back: back, viewer),
                ]
            }
            if let host = name.host {
                others.append(
                    HiddenPeoplePages.blockButton(host: String(host), known.isBlockingHost, back: back, viewer))
            }
        }
        let profile = account.shownProfile
        let emoji = viewer.shown(pictures.emoji(of: account))
        func html(_ text: FormattedText) -> HTML {
            TextHTML(people: accounts.people(mentionedIn: text.text)).html(of: text, emoji: emoji)
        }
        var person = PersonView(
            nameHTML: HTMLRenderer.html(of: account.displayName ?? account.handle.text, with: emoji),
            user: remoteUsers.shownName(of: account, to: viewer),
            face: Avatar.url(of: account, isLarge: true), header: profile.header.map { "/media/\($0)" },
            role: account.standing.label(say) ?? (account.role == .user ? nil : account.role.label(say)),
            noteHTML: profile.note.isEmpty ? nil : html(account.bio),
            fields: account.formattedFields.map {
                .init(
                    nameHTML: HTMLRenderer.html(of: $0.name, with: emoji), html: html($0.value),
                    isVerified: $0.verified != nil)
            },
            hasFields: !profile.fields.isEmpty, editURL: viewer.user?.name == name ? "/account" : nil,
            figures: isSuspended ? [] : figures,
            tabs: tabs(of: name, on: tab).map {
                .init(url: page + $0.rawValue, label: $0.label(say), isCurrent: $0 == tab)
            }, relations: follow + others.filter(\.isSet), more: choices + others.filter { !$0.isSet },
            hasMore: !others.isEmpty,
            messageURL: others.isEmpty || account.standing != .active
                ? nil : "/messages/new?to=\(PercentCoding.encode(account.handle.text))")
        if !others.isEmpty {
            let path = PagePath.id(ofPerson: name)
            person.links = [
                .init(name: say("Add to a list or collection"), url: "\(path)/lists"),
                .init(name: say("Report \("@\(account.handle)")"), url: "\(path)/report"),
            ]
            if let role = viewer.user?.role, role >= .moderator, account.remote != nil || !account.isStranger {
                person.links.append(
                    .init(name: say("Moderate this account"), url: PagePath.moderation(of: name)))
            }
        }
        person.moved = remoteUsers.successor(of: account, for: viewer)
        person.request = request
        if person.moved == nil { person.followHint = RemoteUsers.followHint(for: account, viewer) }
        person.show(remote: account, to: viewer)
        return person
    }

    /// - Parameter tab: the current tab, which is there in any case.
    private func tabs(of name: AccountName, on tab: PersonTab?) -> [PersonTab] {
        let hidden: [PersonTab] = accounts.preferences(of: name).showsMedia ? [] : [.pictures]
        let tabs = PersonTab.usual.filter { $0 == tab || !hidden.contains($0) }
        return tabs + [tab].compactMap { $0 }.filter { !tabs.contains($0) }
    }

    /// Says why a person's page has no posts. The viewer may have blocked the person or their instance.
    func emptyText(of name: AccountName, on tab: PersonTab, for viewer: Viewer) -> String {
        let say = viewer.say
        if let user = viewer.user {
            let known = relationships.relationship(of: user.name, to: name)
            if known.isBlocking { return say("You blocked \("@\(name)").") }
            if known.isBlockingHost, let host = name.host { return say("You blocked \(String(host)).") }
        }
        return tab.emptyText(of: accounts.account(named: name), say)
    }
}
