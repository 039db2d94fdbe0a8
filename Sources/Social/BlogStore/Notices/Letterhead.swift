import BlogModel
import Localization
import RichText

/// What all mails of a site have in common.
package struct Letterhead: Sendable {
    private static let subjectLength = 200

    /// The site's public address.
    package let site: String
    /// The address from which mails come.
    package let sender: String

    package init(site: String, sender: String) { (self.site, self.sender) = (site, sender) }

    var host: String { String(HTMLText.host(of: site) ?? "") }

    /// The sender's name. A server without a majority may not know the site's.
    package func name(of site: Site) -> String { site.name == Site.defaultName ? host : site.name }

    /// - Parameters:
    ///   - subject: may contain a member's text.
    ///   - stopPath: for news, the page that stops such mails.
    package func mail(_ subject: String, _ paragraphs: [String], _ say: Language, stopPath: String? = nil)
        -> WrittenMail
    {
        var footer = [
            "-- ",
            stopPath == nil
                ? say("A reply to this mail goes to \(sender).")
                : say("A reply to this mail goes to \(sender). To answer the author, open the link."),
            say("Your e-mail settings: \(site + Mailbox.settingsPath)"),
        ]
        if let stopPath { footer += [say("Stop these mails:"), site + stopPath] }
        return WrittenMail(
            subject: Self.lines(of: subject, upTo: Self.subjectLength).filter { !$0.isEmpty }.joined(separator: " "),
            body: (paragraphs + [footer.joined(separator: "\n")]).joined(separator: "\n\n"),
            stopLink: stopPath.map { site + $0 })
    }

    /// The lines of somebody's text. None ends with a space, so that none can begin the footer.
    package static func lines(of text: String, upTo limit: Int = BlogLimits.mailQuoteLength) -> [String] {
        let kept = String(text.unicodeScalars.prefix(limit))
        return (kept.utf8.count < text.utf8.count ? kept + "…" : kept)
            .split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
            .map { String($0.reversed().drop(while: \.isWhitespace).reversed()) }
    }
}

/// A mail in its recipient's language.
package struct WrittenMail: Sendable {
    package let subject: String
    package let body: String
    package let stopLink: String?

    package init(subject: String, body: String, stopLink: String?) {
        (self.subject, self.body, self.stopLink) = (subject, body, stopLink)
    }
}
