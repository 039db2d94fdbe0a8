/// The reason why a provider cannot be used, or why a sign-in failed.
package struct OpenIDFailure: Error, Equatable, Sendable, CustomStringConvertible {
    package enum Cause: Sendable {
        /// The provider does not answer, or reports a fault of its own. It may work later.
        case unreachable
        /// The provider's certificate is not trusted, or is for another name.
        case certificate
        /// The code is used, expired or unknown. A new sign-in may work.
        case refusedCode
        /// The provider refuses the client's ID or secret.
        case refusedClient
        case invalidToken
        case invalidResponse
    }

    /// The maximum number of Unicode scalars that a detail quotes from one text of the provider.
    static let quoteLimit = 200

    package let cause: Cause
    /// English text for operators. It contains no token, code or secret.
    package let detail: String

    package init(_ cause: Cause, _ detail: String) {
        self.cause = cause
        self.detail = detail
    }

    package var description: String { detail }

    /// Makes a text of the provider safe for logs and terminals.
    static func quote(_ text: String?) -> String {
        guard let text else { return "nothing" }
        let scalars = text.unicodeScalars.filter {
            ![.control, .format, .lineSeparator, .paragraphSeparator].contains($0.properties.generalCategory)
        }
        return "\"\(String(scalars.prefix(quoteLimit)))\(scalars.count > quoteLimit ? "…" : "")\""
    }
}
