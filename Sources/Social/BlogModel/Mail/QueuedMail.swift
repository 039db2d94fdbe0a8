import Localization
import RecordCoding
import SMTP
import TupleSpace

/// A mail that waits, or was given up. Kept as `("mail", "news mail" or "failed mail", name, number, map)` in the credentials.
package struct QueuedMail: Equatable, Sendable {
    enum Column: Int, CaseIterable { case user, number, map }
    static let layout = RecordLayout<Column>(
        "mail", in: BlogSpaces.credentials, limits: .servers(.full, .atMost(BlogLimits.waitingMails, per: "site")),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .custom("becomes a `failed mail`, unless the whole log was replayed"))
    /// News has its own queue, so that it takes no room from password links.
    static let newsLayout = RecordLayout<Column>(
        "news mail", in: BlogSpaces.credentials,
        limits: .servers(.small, .atMost(BlogLimits.waitingNewsMails, per: "site")),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .custom("becomes a `failed mail`, unless the whole log was replayed"))
    static let failedLayout = RecordLayout<Column>(
        "failed mail", in: BlogSpaces.credentials,
        limits: .servers(.full, .atMost(BlogLimits.failedMails, per: "site")),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .fromBackup)

    /// The account for which the mail is.
    package var name: AccountName
    package var number = UInt64.random(in: 0...UInt64(Int64.max))
    package var address: String
    package var subject: String
    /// The text, sealed by `MailSeal`; nil for news, and if the mail was given up.
    package var body: Value?
    /// When the mail was queued.
    package var time: WallTime
    /// An admin waits for the result, so there is only one attempt.
    package var isTest = false
    package var attempts = 0
    /// The time of the next attempt, unless the settings change before.
    package var due: WallTime = .epoch
    /// The id of the settings with which the last attempt failed.
    package var settings: TupleID = .zero
    package var problem: MailProblem?
    /// The text in the body that stands for the code of a password link. The code is made when the mail is sent, so that it is never stored.
    package var placeholder: String?
    /// The link that stops such mails, sealed by `MailSeal`.
    package var stopLink: Value?
    /// The notification from which the mail is written when it is sent. The stored subject is only for the admins' list.
    package var news: NotificationID?
    package var isCancellation = false

    package init(
        name: AccountName, number: UInt64 = UInt64.random(in: 0...UInt64(Int64.max)), address: String, subject: String,
        body: Value? = nil, time: WallTime, isTest: Bool = false, attempts: Int = 0, due: WallTime = .epoch,
        settings: TupleID = .zero, problem: MailProblem? = nil, placeholder: String? = nil
    ) {
        self.name = name
        self.number = number
        self.address = address
        self.subject = subject
        self.body = body
        self.time = time
        self.isTest = isTest
        self.attempts = attempts
        self.due = due
        self.settings = settings
        self.problem = problem
        self.placeholder = placeholder
    }

    /// The text that stands for the link's `SignInCode`.
    package static func digits(for placeholder: String) -> String { "digits-\(placeholder)" }

    package static func waiting(_ number: UInt64? = nil) -> Template {
        layout.template([.number: number.map { .unsigned($0) }])
    }
    package static let waitingNews = newsLayout.template()
    package static func failed(_ number: UInt64? = nil) -> Template {
        failedLayout.template([.number: number.map { .unsigned($0) }])
    }

    /// Finds this mail while it waits.
    package var template: Template {
        (news == nil ? Self.layout : Self.newsLayout).template([.user: .name(name), .number: .unsigned(number)])
    }

    /// - Parameter current: the id of the site's mail settings.
    package func isDue(at now: WallTime, settings current: TupleID) -> Bool { due <= now || settings < current }

    package var fields: [Value] {
        let entries: KeyValuePairs<String, Value?> = [
            "address": .string(address), "subject": .string(subject), "body": body, "time": .time(time),
            "test": .bool(isTest), "attempts": .int(Int64(attempts)), "due": .time(due), "settings": .id(settings),
            "placeholder": placeholder.map { .string($0) }, "cause": problem.map { .string($0.cause) },
            "detail": problem.map { .string($0.detail) }, "stop": stopLink, "news": news.map { .id($0.tuple) },
            "cancellation": isCancellation ? .bool(true) : nil,
        ]
        return (news != nil ? Self.newsLayout : body == nil ? Self.failedLayout : Self.layout).fields {
            switch $0 {
            case .user: .name(name)
            case .number: .unsigned(number)
            case .map: .map(entries)
            }
        }
    }
}

extension QueuedMail {
    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields) ?? Self.newsLayout.row(fields) ?? Self.failedLayout.row(fields),
            let name = row[.user].name,
            let number = row[.number].unsigned, let entries = row[.map].entries
        else { return nil }
        self.init(
            name: name, number: number, address: entries["address"]?.text ?? "",
            subject: entries["subject"]?.text ?? "",
            body: entries["body"], time: entries["time"]?.time ?? .epoch)
        isTest = entries["test"] == .bool(true)
        placeholder = entries["placeholder"]?.text
        stopLink = entries["stop"]
        news = entries["news"]?.notificationID
        isCancellation = entries["cancellation"] == .bool(true)
        attempts = entries["attempts"]?.int ?? 0
        due = entries["due"]?.time ?? .epoch
        settings = entries["settings"]?.tupleID ?? .zero
        problem = entries["cause"]?.text.map { MailProblem(cause: $0, detail: entries["detail"]?.text ?? "") }
    }
}

/// Why a mail was not sent.
package struct MailProblem: Equatable, Sendable {
    /// An `SMTPFailure.Cause`, or one of those below.
    var cause: String
    var detail = ""

    package init(cause: String, detail: String = "") {
        self.cause = cause
        self.detail = detail
    }

    package static let queueFull = MailProblem(cause: "queue-full")
    package static let turnedOff = MailProblem(cause: "turned-off")
    package static let restored = MailProblem(cause: "restored")

    /// The problem and its remedy, with the mail server's own words.
    package var phrase: Phrase { detail.isEmpty ? advice : "\(advice) (\(detail))" }

    /// The same for logs, which must not contain addresses.
    package var error: BlogError { BlogError(.outOfOrder, advice) }

    private var advice: Phrase {
        switch SMTPFailure.Cause(rawValue: cause) {
        case .noLibrary: Phrase("A server of this site lacks libcurl. Install the package libcurl4 on all of them.")
        case .connection: Phrase("The mail server does not answer. Check its name, its port and the firewall.")
        case .encryption: Phrase("The mail server does not offer this encryption at this port.")
        case .certificate: Phrase("The mail server’s certificate is not trusted. Check its name, or add its authority.")
        case .login: Phrase("The mail server needs another user name or password.")
        case nil where self == .queueFull: Phrase("Too many mails are waiting. Try again later.")
        case nil where self == .turnedOff: Phrase("This site sends no e-mail.")
        case nil where self == .restored: Phrase("This mail was in a restored backup, and may have been sent before.")
        case .refused, .other, nil: Phrase("The mail server has not accepted the mail.")
        }
    }
}
