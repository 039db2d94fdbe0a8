import RecordCoding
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
    /// Whether the mail server has refused this mail, and accepted the next one. Its refusals then pause nothing.
    package var isSetAside = false
    package var problem: MailProblem?
    /// The text in the body that stands for the code of a password link. The code is made when the mail is sent, so that it is never stored.
    package var placeholder: String?
    /// The link that stops such mails, sealed by `MailSeal`. Only releases before 0.6.0 have queued mails with one.
    package var stopLink: Value?
    /// The notification from which the mail is written when it is sent. The stored subject is only for the admins' list.
    package var news: NotificationID?
    package var isCancellation = false
    /// The event that the news is about.
    package var event: TupleID?
    /// Replaces the one notification, which is then the bundle's newest.
    package var bundle: MailBundle?

    package init(
        name: AccountName, number: UInt64 = UInt64.random(in: 0...UInt64(Int64.max)), address: String, subject: String,
        body: Value? = nil, time: WallTime
    ) {
        (self.name, self.number, self.address, self.subject, self.body, self.time) = (
            name, number, address, subject, body, time
        )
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

    package var fields: [Value] {
        let entries: KeyValuePairs<String, Value?> = [
            "address": .string(address), "subject": .string(subject), "body": body, "time": .time(time),
            "test": .bool(isTest), "attempts": .int(Int64(attempts)),
            "placeholder": placeholder.map { .string($0) }, "cause": problem.map { .string($0.cause) },
            "detail": problem.map { .string($0.detail) }, "stop": stopLink, "news": news.map { .id($0.tuple) },
            "cancellation": isCancellation ? .bool(true) : nil, "event": event.map { .id($0) }, "bundle": bundle?.value,
            "aside": isSetAside ? .bool(true) : nil,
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

        problem = MailProblem(entries)
        (event, isSetAside) = (entries["event"]?.tupleID, entries["aside"] == .bool(true))
        bundle = entries["bundle"]?.entries.flatMap { MailBundle($0) }
    }
}
