import BlogModel
/// The secret with which an account begins.
package enum NewSecret: Sendable {
    case password(String)
    /// The account has no password. The key lets the browser that creates it sign in: see `PasswordHash(unsetBy:)`.
    case none(key: String)

    /// The secret of the session that an approval opens. A form that is sent again gets the same one.
    var session: Secret { if case .none(let key) = self { Secret(following: key) } else { Secret() } }
}
