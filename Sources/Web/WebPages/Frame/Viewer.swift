import Localization
import Microblog
import MicroblogHTTP
import Pictures
import RichText

/// The person who looks at a page.
package struct Viewer: Sendable {
    package var user: SignedInUser?
    /// Without accounts, everybody may write under any name. The guest of a demo is the only user then.
    package var hasAccounts: Bool
    /// The token for the forms on the page.
    package var formToken = ""
    /// Says which files the viewer may choose; nil on a site without accounts.
    var uploads: UploadOptions?
    /// The default visibility of the viewer's posts.
    var visibility = Visibility.public
    package var access = SiteAccess.open
    /// The language of the viewer's posts, if they have said it.
    package var writtenLanguage: String?
    /// The default quote policy of the viewer's posts.
    package var quotePolicy = QuotePolicy.everybody
    package var postLength = Site.postLengths.lowerBound
    /// Whether this site exchanges posts with other instances.
    package var isFederated = false
    /// Whether the viewer approves each follower.
    var approvesFollowers = false
    var preferences = Preferences()
    /// Translates texts into the viewer's language: `say("Reply")`.
    package var say = Languages.english
    /// The result of the form that the viewer sent.
    package var notice: FlashMessage?
    /// The cookie that keeps the viewer signed in, if it is time to send it again.
    var renewedCookie: String?
    /// The form that the viewer sent, for the page that says why it was refused.
    var sent: SentForm?
    /// Whether the viewer may see the servers' addresses and problems: see `Insiders`.
    package var seesServers = false

    /// Somebody who is not signed in, on a site with accounts.
    package static func visitor(_ say: Language) -> Viewer { Viewer(hasAccounts: true, say: say) }

    /// The file types of pictures that the viewer may choose.
    package var pictureTypes: String { uploads?.pictureTypes ?? "" }
    /// The names of their formats.
    var pictureFormats: String { uploads?.pictureFormats ?? "" }
    /// The file types that the viewer may attach to a post.
    var attachmentTypes: String { uploads?.attachmentTypes ?? "" }

    /// Whether the viewer posts under any name that they type.
    var choosesName: Bool { !hasAccounts && user == nil }

    func shown(_ emoji: [CustomEmoji]) -> [CustomEmoji] { preferences.stopsEmoji ? emoji.map(\.still) : emoji }
}

/// Says which files this server accepts. Few pages ask, so a viewer holds only a reference.
struct UploadOptions: PagePart {
    let parts: PageParts

    var pictureTypes: String { pictures.pictureTypes }
    var pictureFormats: String { pictures.pictureFormats.names }
    var attachmentTypes: String { pictures.attachmentTypes }
}

extension Viewer {
    /// Whether `/` leads to Home. The demo's guest stays at the list of all posts, where those of programs appear.
    var beginsOnHome: Bool { user != nil && hasAccounts }

    /// Whether the viewer is signed in on a site for members, whose pages put groups, dates and names first.
    var isInClub: Bool { user != nil && access != .open }

    var latestPostsPath: String { beginsOnHome ? PagePath.latest : "/" }
}
