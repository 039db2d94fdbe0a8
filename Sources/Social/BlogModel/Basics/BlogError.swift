import Localization

/// A reason for people why the microblog did not do something.
package struct BlogError: Error, Equatable, Sendable, CustomStringConvertible {
    package enum Kind: Sendable {
        /// The request breaks a rule.
        case invalid
        case notFound
        /// Nobody is signed in, or the session has ended.
        case signedOut
        case notAllowed
        /// The object exists already, or has changed meanwhile.
        case conflict
        case tooMany
        /// The disks are full, or the user's share of them is.
        case noRoom
        /// The server is still preparing something that the request needs.
        case notReady
        /// A service outside the cluster does not work. People can only wait until an operator fixes it.
        case outOfOrder
    }

    package var kind: Kind
    /// The reason, in the reader's language.
    package var phrase: Phrase
    /// Whether the cause is a suspension that the person can appeal.
    package var canAppeal = false
    /// Lets a locked-out person who has just proved their identity appeal, and download their data.
    package var lockoutPass: String?
    /// Whether the pass also lets its owner delete the account.
    package var canDeleteAccount = false
    package var description: String { phrase.description }

    package init(_ kind: Kind, _ phrase: Phrase) {
        self.kind = kind
        self.phrase = phrase
    }

    package static let signedOut = BlogError(.signedOut, "You are signed out. Sign in and try again.")
    package static let wrongPassword = BlogError(.notAllowed, "The user name or the password is wrong.")
    package static func needs(_ role: Account.Role) -> BlogError {
        role == .admin
            ? BlogError(.notAllowed, "Only admins can do that.")
            : BlogError(.notAllowed, "Only moderators can do that.")
    }
    package static let reading = BlogError(
        .notReady, "This server has just started and is still loading. Try again in a moment.")
    package static let noPost = BlogError(.notFound, "There is no such post.")
    /// The words that clients know for a missing list, filter or similar record.
    package static let noRecord = BlogError(.notFound, "Record not found")
    package static let noAccount = BlogError(.notFound, "There is no such account.")
    package static let justChanged = BlogError(.conflict, "This has just been changed. Check it and try again.")
}

extension BlogError {
    package static func hasLeft(_ name: AccountName) -> BlogError {
        BlogError(.invalid, "@\(name) has left this site.")
    }
}
