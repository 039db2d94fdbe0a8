import RecordCoding
import TupleSpace

/// The `PasswordHash` of an account's password.
package enum PasswordRecord {
    package enum Column: Int, CaseIterable { case key, rounds, blockSize, parallelism, salt, hash }
    package static let layout = RecordLayout<Column>(
        "scrypt", at: 1, in: BlogSpaces.credentials, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .removeByKey(in: .key),
        afterRestore: .fromLatestState)
}

/// A link for choosing a new password. A mailed link names its owner as its maker.
package enum PasswordLink {
    package enum Column: Int, CaseIterable { case digest, user, maker }
    package static let layout = RecordLayout<Column>(
        "choose", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .dropped)

    /// Ends a mailed link, which names its owner as its maker. An admin's link stays, so that strangers cannot end it by asking for a mail.
    package static func removal(mailedTo name: AccountName) -> Transaction.Step {
        .remove(credential: layout.template([.user: .name(name), .maker: .name(name)]))
    }

    package static func fields(digest: Value, user: Value, maker: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .digest: digest
            case .user: user
            case .maker: maker
            }
        }
    }
}

/// Lets an operator download a person's data.
package enum DataTicket {
    package enum Column: Int, CaseIterable { case digest, user, maker }
    package static let layout = RecordLayout<Column>(
        "data", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .dropped
    )

    package static func fields(digest: Value, user: Value, maker: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .digest: digest
            case .user: user
            case .maker: maker
            }
        }
    }
}

/// Proves that somebody has just entered the password with this salt, and may go on to the second factor. It is random, because a proof that is
/// computed from stored data could be computed from a backup.
package enum PendingSignInRecord {
    enum Column: Int, CaseIterable { case digest, user, salt }
    static let layout = RecordLayout<Column>(
        "pending sign-in", in: BlogSpaces.credentials, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]),
        afterRestore: .dropped)

    package static func fields(digest: Value, user: Value, salt: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .digest: digest
            case .user: user
            case .salt: salt
            }
        }
    }
}

extension Transaction.Step {
    package static func remove(credential template: Template) -> Transaction.Step {
        .takeIfAny(space: BlogSpaces.credentials, .init(template))
    }
}
