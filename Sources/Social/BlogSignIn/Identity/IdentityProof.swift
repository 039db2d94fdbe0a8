import BlogModel
import TupleSpace

/// Proves that somebody owns an account: they have just signed in, by any of its ways. Sensitive actions take one, and only this module makes them.
package struct IdentityProof: Sendable {
    package let account: Account
    /// The account's `PasswordRecord`, which it has even without a password.
    let password: [Value]

    /// Differs for each password that the account has had.
    var salt: [UInt8] { PasswordHash(password)?.salt ?? [] }

    /// Fails if the password has changed since. Every transaction that relies on the proof must include this step.
    package var step: Transaction.Step { .read(space: BlogSpaces.credentials, .init(exactly: password)) }
}
