import RichText
import Microblog

/// The addresses of people and posts of this site, and the HTML of their texts. The pages define them, and archives in Mastodon's format contain them.
package struct SiteLinks: Sendable {
    package var person: @Sendable (AccountName) -> String
    package var post: @Sendable (_ id: String) -> String
    package var topic: @Sendable (String) -> String
    package var html: @Sendable (FormattedText) -> String

    package init(
        person: @escaping @Sendable (AccountName) -> String, post: @escaping @Sendable (_ id: String) -> String,
        topic: @escaping @Sendable (String) -> String, html: @escaping @Sendable (FormattedText) -> String
    ) {
        self.person = person
        self.post = post
        self.topic = topic
        self.html = html
    }
}
