/// The sender of a request, as far as known when it arrives.
package struct Caller: Sendable {
    /// The name under which the caller's open requests are counted; nil if they are not counted.
    package var name: String?
    /// The number of requests that the caller may still send in the next minutes.
    package var allowance: RequestLimits.Allowance?
    /// Nil if the caller sends no credentials.
    package var identity: (any CallerIdentity)?
    /// The digest of a program's token, for the log.
    package var token: String?

    package init(
        name: String? = nil, allowance: RequestLimits.Allowance? = nil, identity: (any CallerIdentity)? = nil,
        token: String? = nil
    ) {
        self.name = name
        self.allowance = allowance
        self.identity = identity
        self.token = token
    }
}

/// A user, an app, or whoever else the modules above know.
package protocol CallerIdentity: Sendable {
    /// The user's name for the log; nil if this is no user.
    var userName: String? { get }
}
