import BlogText
import Localization
import RecordCoding
import TupleSpace

/// A person's e-mail address. A confirmed one is kept as `("mailbox", name, address in lower case, map)` in the credentials.
package struct Mailbox: Equatable, Sendable {
    enum Column: Int, CaseIterable { case user, address, map }
    static let layout = RecordLayout<Column>(
        "mailbox", in: BlogSpaces.credentials, limits: .servers(.small, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .fromLatestState)
    enum UnconfirmedColumn: Int, CaseIterable { case user, digest, map }
    static let unconfirmedLayout = RecordLayout<UnconfirmedColumn>(
        "new mailbox", in: BlogSpaces.credentials, limits: .servers(.small, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .replacedFromLatestState)
    enum ApplicantColumn: Int, CaseIterable { case key, address, language }
    static let applicantLayout = RecordLayout<ApplicantColumn>(
        "sign-up mailbox", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
        onAccountDeletion: .keep(because: "an applicant has no account yet"), afterRestore: .dropped)

    package var name: AccountName
    package var address: String
    /// The code of the mails' language.
    package var language: String
    /// Whether a moderator or admin hears of reports and other work that waits.
    package var getsStaffMail = true
    /// Whether the person gets news: see `MailPace`.
    package var getsMissedMail = true
    /// False until somebody who holds the account has used the link or the code. The address may be mistyped, and its reader a stranger.
    package var signsIn = true
    /// Whether the mail server has said that this unconfirmed address does not exist.
    package var isDead = false
    /// A part of the signature of links that answer events. A new one ends the links in all earlier mails.
    package var linkSeed: String?

    package init(of name: AccountName, address: String, language: String) {
        self.name = name
        self.address = address
        self.language = language
    }

    package init?(_ fields: [Value]) {
        let (row, unconfirmed) = (Self.layout.row(fields), Self.unconfirmedLayout.row(fields))
        guard let name = (row?[.user] ?? unconfirmed?[.user])?.name,
            let entries = (row?[.map] ?? unconfirmed?[.map])?.entries,
            let address = entries["address"]?.text
        else { return nil }
        self.init(of: name, address: address, language: entries["language"]?.text ?? "")
        getsStaffMail = entries["staff"] != .bool(false)
        getsMissedMail = entries["missed"] == .bool(true)
        signsIn = entries["signs in"] != .bool(false)
        isDead = entries["dead"] == .bool(true)
        linkSeed = entries["seed"]?.text
    }

    package var say: Language { Languages.named(language) ?? Languages.english }

    private func map(isDead: Bool = false) -> Value {
        .map([
            "address": .string(address), "language": .string(language), "staff": .bool(getsStaffMail),
            "missed": getsMissedMail ? .bool(true) : nil, "signs in": signsIn ? nil : .bool(false),
            "dead": isDead ? .bool(true) : nil, "seed": linkSeed.map(Value.string),
        ])
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .address: .string(address.lowercased())
            case .map: map()
            }
        }
    }

    /// Replaces the stored tuple of the same address. News from before the new tuple is not mailed.
    package var stepsToStore: [Transaction.Step] {
        [
            .take(space: BlogSpaces.credentials, .init(Self.template(of: name, address: address))),
            .write(fields, to: BlogSpaces.credentials),
        ]
    }

    package static func template(of name: AccountName? = nil, address: String? = nil) -> Template {
        layout.template([.user: name.map { .name($0) }, .address: address.map { .string($0.lowercased()) }])
    }

    /// The tuple of an address that waits for its confirmation.
    package func fields(confirmedBy code: Secret, isDead: Bool = false) -> [Value] {
        Self.unconfirmedLayout.fields {
            switch $0 {
            case .user: .name(name)
            case .digest: .string(code.digest.text)
            case .map: map(isDead: isDead)
            }
        }
    }

    package static func unconfirmed(of name: AccountName? = nil, code: String? = nil) -> Template {
        unconfirmedLayout.template([
            .user: name.map { .name($0) }, .digest: code.map { .string(Secret.digest($0).text) },
        ])
    }

    /// The digest of the link that confirms the address in this tuple.
    package static func linkDigest(ofUnconfirmed fields: [Value]) -> String? {
        unconfirmedLayout.row(fields)?[.digest].text
    }

    /// The tuple of an address whose owner waits for approval.
    package var fieldsOfApplicant: [Value] {
        Self.applicantLayout.fields {
            switch $0 {
            case .key: .string(name.key)
            case .address: .string(address)
            case .language: .string(language)
            }
        }
    }

    package init?(ofApplicant name: AccountName, _ fields: [Value]) {
        guard let row = Self.applicantLayout.row(fields), let address = row[.address].text else { return nil }
        self.init(of: name, address: address, language: row[.language].text ?? "")
    }

    package static func template(ofApplicant name: AccountName) -> Template {
        applicantLayout.template([.key: .string(name.key)])
    }

    /// The page of a person's e-mail settings.
    package static let settingsPath = "/account/email"
}
