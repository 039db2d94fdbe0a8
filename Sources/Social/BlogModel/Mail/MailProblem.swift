import Localization
import SMTP
import TupleSpace

/// Why a mail was not sent.
package struct MailProblem: Equatable, Sendable {
    /// An `SMTPFailure.Cause`, or one of those below.
    var cause: String
    package private(set) var detail = ""

    package init(cause: String, detail: String = "") {
        self.cause = cause
        self.detail = detail
    }

    package init(_ failure: SMTPFailure) { self.init(cause: failure.cause.rawValue, detail: failure.detail) }

    init?(_ entries: [Value.MapEntry]) {
        guard let cause = entries["cause"]?.text else { return nil }
        self.init(cause: cause, detail: entries["detail"]?.text ?? "")
    }

    package static let queueFull = MailProblem(cause: "queue-full")
    package static let turnedOff = MailProblem(cause: "turned-off")
    package static let restored = MailProblem(cause: "restored")
    package static let tooLate = MailProblem(cause: "too-late")

    package var isOfRecipient: Bool { cause == SMTPFailure.Cause.recipient.rawValue }
    package var isPermanent: Bool { SMTPFailure(.other, detail).isPermanent }

    /// The problem and its remedy, with the mail server's own words.
    package var phrase: Phrase { detail.isEmpty ? advice : "\(advice) (\(detail))" }

    /// The same for logs, which must not contain addresses.
    package var error: BlogError { BlogError(.outOfOrder, advice) }

    package var detailWithoutAddresses: String {
        detail.split(separator: " ").map { $0.contains("@") ? "…" : $0 }.joined(separator: " ")
    }

    package var advice: Phrase {
        switch SMTPFailure.Cause(rawValue: cause) {
        case .noLibrary: Phrase("A server of this site lacks libcurl. Install the package libcurl4 on all of them.")
        case .connection: Phrase("The mail server does not answer. Check its name, its port and the firewall.")
        case .encryption: Phrase("The mail server does not offer this encryption at this port.")
        case .certificate: Phrase("The mail server’s certificate is not trusted. Check its name, or add its authority.")
        case .login:
            Phrase(
                "The mail server needs another user name or password. Many providers want an app password, which you create in the mailbox’s settings."
            )
        case .sender:
            Phrase(
                "The mail server refuses the sender. Use the mailbox’s own address, and look there for a message from the provider."
            )
        case .deadAddress: Phrase("The recipient’s address does not exist.")
        case .recipient, .content, .other:
            Phrase(
                "The mail server has not accepted the mail. If you have reached a sending limit, wait. If the provider has blocked the mailbox, look there for its message."
            )
        case nil where self == .queueFull: Phrase("Too many mails are waiting. Try again later.")
        case nil where self == .turnedOff: Phrase("This site sends no e-mail.")
        case nil where self == .restored: Phrase("This mail was in a restored backup, and may have been sent before.")
        case nil where self == .tooLate: Phrase("This mail has waited until it was of no use.")
        case .refused, nil: Phrase("The mail server has not accepted the mail.")
        }
    }
}
