import BlogModel
import Localization
import RichText

/// The content of a mail, before it is translated for its recipient.
package struct Letter: Sendable {
    /// The subject must have no arguments, so that nobody's text becomes a header by mistake.
    var subject: Phrase
    package var paragraphs: [Phrase] = []
    /// A person's own words, such as a moderator's reason.
    package var quote = ""
    /// The page of this site to which the mail links.
    var path: String?
    /// See `QueuedMail.placeholder`.
    var placeholder: String?
    /// The page that stops such mails.
    package var stopPath: String?
    /// Replaces the subject. It may contain a member's text.
    package var headline: String?
    /// The page where the recipient answers an event.
    package var answerPath: String?
    /// Digits that people can type instead of opening the link.
    package var code: (label: Phrase, digits: String)?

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
    package func written(for mailbox: Mailbox, at site: String) -> WrittenMail {
        let say = mailbox.say
        let host = String(HTMLText.host(of: site) ?? "")
        let quoted = Self.lines(of: quote, upTo: BlogLimits.mailQuoteLength)
        var parts = [say("Hello @\(mailbox.name),")]
        parts += (paragraphs.isEmpty ? [subject.sentence] : paragraphs).map { say($0) }
        if quoted.contains(where: { !$0.isEmpty }) {
            parts.append(quoted.map { $0.isEmpty ? ">" : "> \($0)" }.joined(separator: "\n"))
        }
        if let answerPath { parts.append(say("Answer without signing in:") + "\n" + site + answerPath) }
        if let path { parts.append(site + path) }
        if let code { parts.append(say(code.label) + "\n" + code.digits) }
        parts.append("-- \n" + say("Your e-mail settings: \(site + Mailbox.settingsPath)"))
        if let stopPath { parts.append(say("Stop these mails:") + "\n" + site + stopPath) }
        let title =
            headline.map { Self.lines(of: $0, upTo: Self.headlineLength).filter { !$0.isEmpty }.joined(separator: " ") }
            ?? (subject.arguments.isEmpty ? say(subject) : nil)
        return WrittenMail(
            subject: title.map { "\(host): \($0)" } ?? host, body: parts.joined(separator: "\n\n"),
            stopLink: stopPath.map { site + $0 })
    }

    private static let headlineLength = 200

    private static func lines(of text: String, upTo limit: Int) -> [Substring] {
        let kept = String(text.unicodeScalars.prefix(limit))
        return (kept.utf8.count < text.utf8.count ? kept + "…" : kept).split(
            omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    }
}

/// A letter in its recipient's language.
package struct WrittenMail: Sendable {
    package let subject: String
    package let body: String
    package let stopLink: String?

    package init(subject: String, body: String, stopLink: String?) {
        (self.subject, self.body, self.stopLink) = (subject, body, stopLink)
    }
}
