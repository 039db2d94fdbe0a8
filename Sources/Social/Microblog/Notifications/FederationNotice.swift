import Localization
import TupleSpace

/// Something that federation did, or failed to do, and that a local user must know. It is a `PersonalRecord`, and appears
/// among the user's notifications.
package enum FederationNotice: Equatable, Sendable {
    /// A rule for an instance or account has ended follows of the user.
    case severed(target: String, rule: UInt64, followers: Int, followed: Int)
    /// A post has not reached an instance or account.
    case undelivered(target: String, post: UInt64)
    /// Remote posts that the user chose will expire, because the user's quota is full. Months have 30 days, and count from 1970.
    case overQuota(month: UInt64)

    static let lease = Timeout.milliseconds(366 * BlogIndex.State.day)

    init?(_ record: PersonalRecord) {
        guard record.values.count >= 2, let target = record.values[0].text.map({ String($0.prefix(400)) }),
            let id = record.values[1].id
        else { return nil }
        switch (record.kind, record.values.last) {
        case (.overQuota, _): self = .overQuota(month: id)
        case (.undelivered, _): self = .undelivered(target: target, post: id)
        case (.severed, .list(let counts)?) where counts.count == 2:
            self = .severed(
                target: target, rule: id, followers: Int(counts[0].int ?? 0), followed: Int(counts[1].int ?? 0))
        default: return nil
        }
    }

    func record(for name: AccountName) -> PersonalRecord {
        switch self {
        case .severed(let target, let rule, let followers, let followed):
            PersonalRecord(
                .severed, by: name,
                [.string(target), .id(rule), .list([.int(Int64(followers)), .int(Int64(followed))])])
        case .undelivered(let target, let post): PersonalRecord(.undelivered, by: name, [.string(target), .id(post)])
        case .overQuota(let month): PersonalRecord(.overQuota, by: name, [.string("chosen"), .id(month)])
        }
    }

    package var phrase: Phrase {
        switch self {
        case .severed(let target, _, let followers, let followed):
            Phrase(
                "This site has blocked \(target). Followers that you lose: \(String(followers)). Accounts that you can no longer follow: \(String(followed))."
            )
        case .undelivered(let target, _): Phrase("Your post has not reached \(target).")
        case .overQuota:
            Phrase(
                "Your space for posts from other instances is full. New ones that you like, boost or bookmark go after two weeks. Remove some likes or bookmarks, or ask an admin."
            )
        }
    }
}

extension BlogDatabase {
    /// Notifies a user, once for each rule, post or month.
    func tell(_ name: AccountName, _ notice: FederationNotice) async throws {
        let record = notice.record(for: name)
        let (space, same) = (record.kind.space, record.template(anyLast: record.values.count - 2))
        guard try await readAll(same, from: space).isEmpty else { return }
        try await commitUnlessChanged(
            BlogTransaction(
                [.absent(space: space, .init(same)), .write(record.fields, to: space, lease: FederationNotice.lease)],
                federating: .nothing))
    }
}

extension BlogIndex.State {
    mutating func change(_ notice: FederationNotice, _ id: UInt64, for name: AccountName, isPresent: Bool) {
        guard isPresent else { return retract(name, id) }
        switch notice {
        case .severed: notify(name, .init(id: id, kind: .severed, from: name))
        case .undelivered(_, let post): notify(name, .init(id: id, kind: .undelivered, from: name, post: post))
        // Apps and pages show only the notice's sentence, so it needs no kind of its own.
        case .overQuota: notify(name, .init(id: id, kind: .undelivered, from: name))
        }
    }
}

extension NotificationService {
    /// The content of a notification about federation; nil for other kinds.
    package func federationNotice(_ notification: BlogIndex.Notification) -> FederationNotice? {
        guard [.severed, .undelivered].contains(notification.kind),
            case .record(let record)? = index.read({ $0.facts[notification.id] })
        else { return nil }
        return FederationNotice(record)
    }
}
