import RecordCoding
import TupleSpace

/// One mail that counts against a `MailQueue.Quota`, until its lease ends.
package enum UsedMailQuota {
    package enum Column: Int, CaseIterable { case user, kind, number }
    package static let layout = RecordLayout<Column>(
        "mail quota", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .fromBackup)

    package static func fields(user: Value, kind: Value, number: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .user: user
            case .kind: kind
            case .number: number
            }
        }
    }
}

/// The newest report about which a moderator got a mail, or an id with the time of a person's last `MailBundle` of a kind.
package enum MailMarker {
    package enum Column: Int, CaseIterable { case user, kind, newest }
    package static let layout = RecordLayout<Column>(
        "mail marker", in: BlogSpaces.credentials, limits: .servers(.tiny, .onePer("account and kind")),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .fromBackup)

    package static func steps(toSet kind: String, of name: AccountName, to newest: TupleID) -> [Transaction.Step] {
        let fields = layout.fields {
            switch $0 {
            case .user: .name(name)
            case .kind: .string(kind)
            case .newest: .id(newest)
            }
        }
        return [
            .remove(credential: layout.template([.user: .name(name), .kind: .string(kind)])),
            .write(fields, to: layout.space),
        ]
    }
}

/// The name or address that somebody entered to get a password link, sealed by `MailSeal`.
package enum PasswordRequest {
    package enum Column: Int, CaseIterable { case sealed }
    package static let layout = RecordLayout<Column>(
        "password request", in: BlogSpaces.credentials,
        limits: .servers(.large, .atMost(BlogLimits.waitingMails, per: "site")), onAccountDeletion: .unaffected,
        afterRestore: .dropped)

    package static func fields(sealed: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .sealed: sealed
            }
        }
    }
}

/// Marks when mail was turned on, or all servers could mail news. Older news is not mailed.
package enum NewsMailStart {
    package static let layout = RecordLayout<NoColumns>(
        "news mail start", in: BlogSpaces.credentials, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static var written: Transaction.Step { .write(layout.fields(), to: layout.space) }
}

/// Whether mails contain the texts of posts. A new site stores `on`. Sites of earlier releases have no such tuple, which means `off`.
package enum MailTexts: String, CaseIterable, Sendable {
    case on, off

    package static let layout = RecordLayout<ChoiceColumn>(
        "mail texts", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .replacedFromLatestState)

    package var fields: [Value] { Self.layout.fields(choice: .string(rawValue)) }
    package var written: Transaction.Step { .write(fields, to: BlogSpaces.settings) }
}
