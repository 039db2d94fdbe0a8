import BlogModel
import Localization

/// The content of a mail about an account or the site, before it is translated for its recipient.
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

    /// Replaces the subject. It may contain a member's text.
    package var headline: String?

    /// Digits that people can type instead of opening the link.
    package var code: (label: Phrase, digits: String)?

    package init(
        subject: Phrase, paragraphs: [Phrase] = [], quote: String = "", path: String? = nil, placeholder: String? = nil
    ) {
        self.subject = subject
        self.paragraphs = paragraphs
        self.quote = quote
        self.path = path
        self.placeholder = placeholder

    }

    package func written(for mailbox: Mailbox, _ head: Letterhead) -> WrittenMail {
        let say = mailbox.say
        let quoted = Letterhead.lines(of: quote)
        var parts = [say("Hello @\(mailbox.name),")]
        parts += (paragraphs.isEmpty ? [subject.sentence] : paragraphs).map { say($0) }
        if quoted.contains(where: { !$0.isEmpty }) {
            parts.append(quoted.map { $0.isEmpty ? ">" : "> \($0)" }.joined(separator: "\n"))
        }
        if let path { parts.append(head.site + path) }
        if let code { parts.append(say(code.label) + "\n" + code.digits) }
        return head.mail(headline ?? (subject.arguments.isEmpty ? say(subject) : head.host), parts, say)
    }
}
