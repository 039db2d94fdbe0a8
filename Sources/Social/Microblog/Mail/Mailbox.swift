import Localization
import TupleSpace

/// A person's e-mail address. A confirmed one is kept as `("mailbox", name, address in lower case, map)` in the credentials.
package struct Mailbox: Equatable, Sendable {
    package var name: AccountName
    package var address: String
    /// The code of the mails' language.
    package var language: String
    /// Whether a moderator or admin hears of reports and other work that waits.
    package var getsStaffMail = true

    package init(of name: AccountName, address: String, language: String) {
        (self.name, self.address, self.language) = (name, address, language)
    }

    init?(_ fields: [Value]) {
        guard fields.count == 4, let name = fields[1].name, let entries = fields[3].entries,
            let address = entries["address"]?.text
        else { return nil }
        self.init(of: name, address: address, language: entries["language"]?.text ?? "")
        getsStaffMail = entries["staff"] != .bool(false)
    }

    var say: Language { Languages.named(language) ?? Languages.english }

    private var map: Value {
        .map(["address": .string(address), "language": .string(language), "staff": .bool(getsStaffMail)])
    }

    var fields: [Value] { [.string("mailbox"), .name(name), .string(address.lowercased()), map] }

    static func template(of name: AccountName? = nil, address: String? = nil) -> Template {
        .strings("mailbox", name?.text, address?.lowercased(), nil)
    }

    /// The tuple of an address that waits for its confirmation.
    func fields(confirmedBy code: Secret) -> [Value] {
        [.string("new mailbox"), .name(name), .string(code.digest.text), map]
    }

    static func unconfirmed(of name: AccountName? = nil, code: String? = nil) -> Template {
        .strings("new mailbox", name?.text, code.map { Secret.digest($0).text }, nil)
    }
}
