import Localization

/// The number of sessions and tokens that were ended.
package struct Revocation: Equatable, Sendable, CustomStringConvertible {
    /// Browsers, applications and keys for programs.
    package var sessions = 0
    /// Tokens without a session, such as those that operators make by `starling admin token create`.
    package var tokens = 0
    /// The further things that a recovery has ended.
    package var others: Set<AccountCredential.Kind> = []

    package init(sessions: Int = 0, tokens: Int = 0) {
        self.sessions = sessions
        self.tokens = tokens
    }

    /// Whether no session and no token has ended.
    package var isNothing: Bool { sessions == 0 && tokens == 0 }
    /// One sentence for each of the `others` that the account's owner may miss.
    package var notices: [Phrase] {
        AccountCredential.Kind.allCases.filter(others.contains).compactMap(\.noticeOfEnd).reduce(into: []) {
            if !$0.contains($1) { $0.append($1) }
        }
    }
    /// For example `2 sign-ins and 1 token`.
    package var description: String {
        [(sessions, "sign-in"), (tokens, "token")].filter { $0.0 > 0 }
            .map { "\($0.0) \($0.1)\($0.0 == 1 ? "" : "s")" }.joined(separator: " and ")
    }
}
