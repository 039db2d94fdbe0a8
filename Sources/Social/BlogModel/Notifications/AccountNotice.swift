import Localization
import TupleSpace

/// Something that the site did, or failed to do, to a member's account or posts. It is a `PersonalRecord`, and appears among the member's
/// notifications. `BlogDatabase.tell` is the one way to send it.
package enum AccountNotice: Equatable, Sendable {
    /// A rule for an instance or account has ended follows of the user.
    case severed(target: String, rule: TupleID, followers: Int, followed: Int)
    /// A post has not reached an instance or account.
    case undelivered(target: String, post: TupleID)
    /// Remote posts that the user chose will expire, because the user's quota is full. Months have 30 days, and count from 1970.
    case overQuota(month: UInt64)
    /// Notices with the same event and key are shown once.
    case event(AccountEvent, key: UInt64, detail: Phrase?)

    package static let lease = Timeout.lasting(.days(366))
    /// The characters that are shown of a stored text.
    private static let textLimit = 400

    package init?(_ record: PersonalRecord) {
        func text(_ column: OwnedColumn) -> String? { record[column].text.map { $0.clipped(to: Self.textLimit) } }
        switch record.kind {
        case .overQuota:
            guard text(.quota) != nil, let month = record[.month].unsigned else { return nil }
            self = .overQuota(month: month)
        case .notice:
            guard let event = text(.event).flatMap(AccountEvent.init), let key = record[.key].unsigned else {
                return nil
            }
            self = .event(event, key: key, detail: Phrase(stored: record[.detail]))
        case .undelivered:
            guard let target = text(.target), let post = record[.post].tupleID else { return nil }
            self = .undelivered(target: target, post: post)
        case .severed:
            guard let target = text(.target), let rule = record[.rule].tupleID,
                case .list(let counts) = record[.counts],
                counts.count == 2
            else { return nil }
            self = .severed(
                target: target, rule: rule, followers: Int(counts[0].int ?? 0), followed: Int(counts[1].int ?? 0))
        default: return nil
        }
    }

    package func record(for name: AccountName) -> PersonalRecord {
        switch self {
        case .severed(let target, let rule, let followers, let followed):
            PersonalRecord.severed(
                by: name, target: .string(target), rule: .id(rule),
                counts: .list([.int(Int64(followers)), .int(Int64(followed))]))
        case .undelivered(let target, let post):
            PersonalRecord.undelivered(by: name, target: .string(target), post: .id(post))
        case .event(let event, let key, let detail):
            PersonalRecord.notice(
                by: name, event: .string(event.rawValue), key: .unsigned(key), detail: detail?.stored ?? .null)
        case .overQuota(let month):
            PersonalRecord.overQuota(by: name, quota: .string("chosen"), month: .unsigned(month))
        }
    }

    /// Whether the notice tells an admin of the site's health.
    private var concernsSite: Bool {
        switch self {
        case .event(let event, _, _): event == .siteProblem || event == .problemSolved
        case .severed, .undelivered, .overQuota: false
        }
    }

    /// Replaces the title of the notification's kind.
    package var title: Phrase? { concernsSite ? Phrase("Your site") : nil }
    /// The page that says more, if there is one.
    package var path: String? {
        if case .event(.deadAddress, _, _) = self { return Mailbox.settingsPath }
        return concernsSite ? "/admin" : nil
    }

    package var phrase: Phrase {
        switch self {
        case .severed(let target, _, let followers, let followed):
            Phrase(
                "This site has blocked \(target). Followers that you lose: \(String(followers)). Accounts that you can no longer follow: \(String(followed))."
            )
        case .undelivered(let target, _): Phrase("Your post has not reached \(target).")
        case .event(let event, _, let detail): event.phrase(detail ?? Phrase(verbatim: ""))
        case .overQuota:
            Phrase(
                "Your space for posts from other instances is full. New ones that you like, boost or bookmark go after two weeks. Remove some likes or bookmarks, or ask an admin."
            )
        }
    }
}
