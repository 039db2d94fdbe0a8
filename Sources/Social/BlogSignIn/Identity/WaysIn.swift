import BlogModel

/// The ways by which an account's owner can prove their identity.
package struct WaysIn: Sendable {
    package var hasPassword = false
    package var hasPasskey = false
    /// A confirmed address that signs in.
    package var address: String?
    package var hasProvider = false

    /// The ways that remain if the site accepts only its provider.
    package var onlyProvider: WaysIn { WaysIn(hasProvider: hasProvider) }

    /// If so, the browser in which the account was created is its only key.
    package var isEmpty: Bool { !hasPassword && !hasPasskey && address == nil && !hasProvider }
}
