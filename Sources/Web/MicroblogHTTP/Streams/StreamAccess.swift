import Microblog

/// The right by which a stream was opened. Every stream asks for it before each write.
///
/// A stream's events come from the index, which applies the log in order. So if an event was written after the right ended, the index
/// knows of that end, too.
package struct StreamAccess: Sendable {
    private let microblog: Microblog
    private let user: SignedInUser?

    /// - Parameter user: nil for a visitor.
    package init(of user: SignedInUser?, to microblog: Microblog) async {
        (self.microblog, self.user) = (microblog, user)
        // The session may be so new that this server's index does not know it.
        if let user, !holds { _ = await microblog.sessions.isSignedIn(user) }
    }

    /// False once the user's session has ended or lost a role, and for a visitor once the site is closed.
    package var holds: Bool { user.map(microblog.sessions.keepsRights) ?? !microblog.access.isClosed }
}
