import BlogModel
import Localization
import RichText

/// The content of a mail, before it is translated for its recipient.
package struct Letter: Sendable {
    /// The subject must have no arguments, so that nobody's text becomes a header.
    var subject: Phrase
    var paragraphs: [Phrase] = []
    /// A person's own words, such as a moderator's reason.
    var quote = ""
    /// The page of this site to which the mail links.
    var path: String?
    /// See `QueuedMail.placeholder`.
    var placeholder: String?
    /// The page that stops such mails.
    var stopPath: String?

    package init(
        subject: Phrase, paragraphs: [Phrase] = [], quote: String = "", path: String? = nil, placeholder: String? = nil,
        stopPath: String? = nil
    ) {
        self.subject = subject
        self.paragraphs = paragraphs
        self.quote = quote
        self.path = path
        self.placeholder = placeholder
        self.stopPath = stopPath
    }

    /// - Parameter site: the site's public address.
    func written(for mailbox: Mailbox, at site: String) -> (subject: String, body: String) {
        let say = mailbox.say
        let host = String(HTMLText.host(of: site) ?? "")
        let quoted = String(quote.unicodeScalars.prefix(BlogLimits.mailQuoteLength)).split(whereSeparator: \.isNewline)
        var parts = [say("Hello @\(mailbox.name),")]
        parts += (paragraphs.isEmpty ? [subject.sentence] : paragraphs).map { say($0) }
        if !quoted.isEmpty { parts.append(quoted.map { "> \($0)" }.joined(separator: "\n")) }
        if let path { parts.append(site + path) }
        parts.append("-- \n" + say("Your e-mail settings: \(site + Mailbox.settingsPath)"))
        if let stopPath { parts.append(say("Stop these mails:") + "\n" + site + stopPath) }
        return (subject.arguments.isEmpty ? "\(host): \(say(subject))" : host, parts.joined(separator: "\n\n"))
    }
}
