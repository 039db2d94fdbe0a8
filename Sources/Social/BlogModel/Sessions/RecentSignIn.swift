import RecordCoding
import TupleSpace

/// The newest proof of identity that an account's owner gave. It counts only while the password has the same salt.
package enum RecentSignIn {
    /// The digest is that of the browser's session, or of a suspended person's pass.
    package enum Column: Int, CaseIterable { case user, digest, salt }
    package static let layout = RecordLayout<Column>(
        "recent sign-in", in: BlogSpaces.credentials, limits: .servers(.tiny, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)

    package static func steps(toRecord name: AccountName, _ digest: TokenDigest, salt: [UInt8], for time: TimeSpan)
        -> [Transaction.Step]
    {
        let fields = layout.fields {
            switch $0 {
            case .user: .name(name)
            case .digest: .string(digest.text)
            case .salt: .bytes(salt)
            }
        }
        return [
            .remove(credential: layout.template([.user: .name(name)])),
            .write(fields, to: layout.space, lease: .lasting(time)),
        ]
    }
}
