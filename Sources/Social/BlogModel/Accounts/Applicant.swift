import RecordCoding
import TupleSpace

/// Somebody whose sign-up waits for approval: `("sign-up", key, map)` in `BlogSpaces.reports`. There is no account
/// until then, so no list, search or remote instance can show one.
package struct Applicant: Sendable, Identifiable {
    package var id = TupleID.zero
    package var name: AccountName
    package var displayName = ""
    package var reason = ""
    /// The session that the approval opens for the app in which the person signed up, or for their browser if they have no password.
    package var session: SessionRecord?
    /// The address from the sign-up form. It is stored apart, because moderators must not see it.
    package var mailbox: Mailbox?

    package init(name: AccountName, displayName: String = "", reason: String) {
        self.name = name
        self.displayName = displayName
        self.reason = reason
    }

    /// The future account, with the applicant's id.
    package var account: Account {
        var account = Account(id: id, name: name)
        account.profile.displayName = displayName
        return account
    }

    package enum Column: Int, CaseIterable { case key, map }
    package static let layout = RecordLayout<Column>(
        "sign-up", in: BlogSpaces.reports, limits: .servers(.large, .atMost(BlogLimits.applicants, per: "site")),
        onAccountDeletion: .keep(because: "an applicant has no account yet"),
        afterRestore: .ifInLatestState)
    package enum PasswordColumn: Int, CaseIterable { case key, hash }
    package static let passwordLayout = RecordLayout<PasswordColumn>(
        "sign-up", in: BlogSpaces.credentials, limits: .servers(.small, .atMost(BlogLimits.applicants, per: "site")),
        onAccountDeletion: .keep(because: "an applicant has no account yet"),
        afterRestore: .ifInLatestState)

    /// Finds the applicant in `BlogSpaces.reports`, and their password in `BlogSpaces.credentials`.
    package static func template(named name: AccountName?) -> Template {
        layout.template([.key: name.map { .string($0.key) }])
    }

    package init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let entries = row[.map].entries,
            let name = entries["name"]?.name
        else { return nil }
        self.init(name: name, displayName: entries["display name"]?.text ?? "", reason: entries["reason"]?.text ?? "")
        id = stored.id
        if case .list(let list)? = entries["session"] {
            session = SessionRecord(StoredTuple(id: id, tuple: Tuple(list)))
        }
    }

    package var fields: [Value] {
        let map = Value.map([
            "name": .name(name), "display name": .string(displayName), "reason": .string(reason),
            "session": session.map { .list($0.fields) },
        ])
        return Self.layout.fields {
            switch $0 {
            case .key: .string(name.key)
            case .map: map
            }
        }
    }

    package func credential(_ hash: PasswordHash) -> [Value] {
        Self.passwordLayout.fields {
            switch $0 {
            case .key: .string(name.key)
            case .hash: .list(hash.fieldsAfterKey)
            }
        }
    }
}
