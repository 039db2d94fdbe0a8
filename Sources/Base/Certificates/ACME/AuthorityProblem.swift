/// The reason why an authority issues no certificate: a sentence for people.
public struct AuthorityProblem: Error, Equatable, Sendable, CustomStringConvertible {
    public var description: String
    /// The time that the authority wants to pass before the next attempt.
    public var pause: Duration?
    /// The names that the authority refuses; empty if it names none.
    var refusedNames: [String] = []
    /// Whether the names are the reason, and not the authority or the account.
    var isOfNames = false

    public init(_ description: String, pause: Duration? = nil) {
        self.description = description
        self.pause = pause
    }
}
