/// Somebody who reads, with the rights that their session may use. The index decides by this value, and never by an account's role.
///
/// Only a `SignedInUser` gives a reader the rights of staff. Code that has only a name, such as background work, reads as a member.
package struct Reader: Hashable, Sendable {
    package let name: AccountName
    /// Moderators and admins read suspended users, and users who block them.
    package let isStaff: Bool
    /// Apps of staff get notifications of reports without the scope `admin`, as on Mastodon.
    package let hearsOfReports: Bool
    package private(set) var isCustodian = false

    package static func member(_ name: AccountName) -> Reader {
        Reader(name: name, isStaff: false, hearsOfReports: false)
    }

    /// The site, when it handles a user's posts for moderators. It also reads the events that a group has kept from the user.
    package static func custodian(of name: AccountName) -> Reader {
        var reader = member(name)
        reader.isCustodian = true
        return reader
    }

    /// Finds the notifications that streams and push services may get. Push messages about reports also need `hearsOfReports(_:)`.
    package static func addressee(_ name: AccountName) -> Reader {
        Reader(name: name, isStaff: false, hearsOfReports: true)
    }

    fileprivate init(name: AccountName, isStaff: Bool, hearsOfReports: Bool) {
        self.name = name
        self.isStaff = isStaff
        self.hearsOfReports = hearsOfReports
    }
}

extension SignedInUser {
    package var reader: Reader {
        Reader(name: name, isStaff: role >= .moderator, hearsOfReports: account.isModerating && !lacksSecondFactor)
    }
}

extension Reader? {
    /// Nil for a visitor.
    package var name: AccountName? { self?.name }
}

extension Reader: ExpressibleByStringLiteral {
    package init(stringLiteral name: String) { self = .member(AccountName(name)) }
}
