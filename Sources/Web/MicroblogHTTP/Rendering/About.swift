import HTMLTemplates
import Localization
import Microblog

/// The text about this site, for its page `/about` and for apps: a description if the admins have written none, and facts that hold at every site.
package enum About {
    package static let sentence = Phrase("A microblog that no single machine can take down.")
    package static let description = sentence.description

    package static func more(_ say: Language = About.english) -> String {
        say("Every server of the cluster keeps all posts. If yours stops, continue on another one.")
    }

    private static func readers(on site: SiteAccess, _ say: Language) -> String {
        switch site {
        case .open:
            say(
                "Everybody can see your profile, who you follow, and your public posts. You choose who can read each post. The people who run the servers can read everything."
            )
        case .members:
            say(
                "Only members can see your profile, until you post in public or contact somebody on another instance. You choose who can read each post. The people who run the servers can read everything."
            )
        case .closed:
            say(
                "While this site is closed to visitors, only members can see your profile and your posts. The people who run the servers can read everything."
            )
        }
    }

    package static func privacy(_ say: Language = About.english, on site: SiteAccess) -> [String] {
        [
            say(
                "This server stores your user name, your profile, your posts and pictures, who you follow, mute and block, and what you like and bookmark. It stores only a hash of your password, and an e-mail address only if you add one."
            ),
            readers(on: site, say),
            say(
                "If this site is connected to other instances, posts also go to those of your readers there. The people who run them can read these posts, and may keep them."
            ),
            say(
                "For up to a year, admins can see when you signed in, and with which browser or app. Network addresses are kept only while requests are counted, and in the server’s log when a request was refused."
            ),
            say(
                "Cookies keep you signed in. Pages load nothing from other sites. If an app asks for push notifications, they are sent encrypted, through the service that the app uses."
            ),
            say(
                "If previews of links are on, this server asks the linked site for one, and the site learns that somebody here posted the link. It does not learn who, or who reads it."
            ),
            say(
                "In Settings you can download everything that you wrote, sign out everywhere, and delete your account."),
        ]
    }

    /// The date of the last change to the privacy text.
    package static let privacyDate = "2027-01-10T00:00:00.000Z"

    /// The language for apps, which do not get texts in the reader's language.
    package static let english = Language(
        code: "en", name: "English", separator: ",", plural: PluralForm.single, texts: [:])

    package static func html(_ paragraphs: [String]) -> HTML {
        paragraphs.map { "<p>\($0)</p>" }.joined()
    }
}
