import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// The frame around every page.
package struct Frame: Encodable, Sendable {
    /// A link that is on every page.
    struct Tab: Encodable, Sendable {
        var url: String
        var icon: String
        var label: String
        var isCurrent: Bool

        /// The number of new items, or nil if there are none.
        var news: String?
        /// The id by which the page's script finds the tab.
        var id: String?
    }

    package enum Place: Sendable {
        case home, groups, events, everyone, explore, compose, notifications, messages, bookmarks, likes, lists
    }

    /// The signed-in user.
    struct Reader: Encodable, Sendable {
        var name: String
        var url: String
        var face: String
        var token: String
        var isStaff: Bool
        var isAdmin: Bool
        /// Whether this is the guest of a demo, who cannot sign out.
        var isGuest: Bool
        /// The number of open reports, for moderators.
        var reports: String?
        /// The number of people who wait until the user accepts them as followers.
        var requests: String?
        var hasScheduled: Bool
        /// The number of scheduled posts that were not published at their time.
        var missed: String?
    }

    struct Other: Encodable, Sendable {
        var name: String
        var url: String
        var isReachable: Bool
        var isLast = false
        /// Whether readers try this server first if theirs is gone.
        var isOffered = false
    }

    /// The language's code.
    var language: String
    var title: String
    /// The site's name.
    var site: String
    var colours: Colours?
    var logo, icon: Picture?
    /// This server's own address, if the page links to other servers.
    var ownAddress: String?
    /// The address of the site's cover.
    var cover: String?
    /// Nil for visitors, and if the site has no announcements.
    var announcements: Announcements?
    /// The way to the next of the first steps, for admins.
    var guide: GuideView?
    /// The preview for search engines and shared links. If it is nil, they get the site's description.
    var preview: LinkPreview?
    /// Whether search engines are asked to leave the page out.
    var isUnlisted = false
    /// The image by which a browser without scripts reports the unread posts of this page.
    package var seenURL: String?
    /// Whether the page needs `settings.css`.
    var hasSettingsStyle: Bool
    /// The main links. Phones show them in the bar at the bottom, which has room for five.
    var tabs: [Tab]
    /// Further links. Phones show the first two at the top, and the others in the user's menu.
    var moreTabs: [Tab]
    var reader: Reader?
    /// Nil for visitors, and on an open site.
    var club: ClubFrame?
    /// The address for signing in, or nil if the viewer is signed in or there are no accounts.
    var signIn: String?
    var server: String
    var others: [Other]
    let hasOthers: Bool
    /// The path of this page, for forms that lead back to it.
    package var path: String
    /// A warning that the reader must see before the page.
    package var banner: String?
    /// The result of the form that the reader sent.
    var notice: FlashMessage?
    /// The cookie that keeps the reader signed in, if it is time to send it again.
    var renewedCookie: String?
    /// The refused form that the reader sent.
    var sent: SentForm?
    /// `light` or `dark`; nil: as the device says.
    var scheme: String?
    /// Whether no tab leads to this page. Phones then have a Back button.
    var isInner = false
    /// The page to which that button leads if the browser knows no former one.
    package var parentURL = "/home"
    /// Whether the page names the servers. Members need not know of them.
    var showsServers = true
}

/// A view that a template shows within the frame.
package protocol FramedView: Encodable, Sendable {
    var frame: Frame { get }
}

extension Frame {
    /// Lets the tab "New post" open another form than the empty one.
    package mutating func leadNewPost(to address: String) {
        if let index = tabs.firstIndex(where: { $0.url == "/compose" }) { tabs[index].url = address }
    }

    static func staleBanner(_ say: Language) -> String {
        say(
            "This server cannot reach a majority of the cluster. What you see may be old, and nothing can be posted here until enough servers are back."
        )
    }

    static func autoDeletionPause(_ say: Language) -> String {
        say(
            "This site was restored from a backup, so the deletion of your old posts is paused. Confirm it again in Settings, under “Old posts”."
        )
    }

    struct Announcements: Encodable, Sendable {
        /// The number of unread announcements, or nil if there are none.
        var unread: String?
        /// The newest unread one, on timelines.
        var newest: AnnouncementView?
    }
}

extension Avatar {
    /// The address of a person's avatar.
    /// - Parameter isLarge: whether it is shown larger than beside a post.
    package static func url(of account: Account, isLarge: Bool = false) -> String {
        account.remoteAvatar ?? account.shownProfile.avatar.map { "/media/\($0)\(isLarge ? "" : "/small")" }
            ?? "/avatars/\(PercentCoding.encode(account.name.text)).png"
    }
}
