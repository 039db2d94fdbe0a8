/// The description of a parameter in the help. A string literal can stand for it.
public struct ArgumentHelp: Sendable, ExpressibleByStringInterpolation {
    public enum Visibility: Sendable {
        case `default`
        /// The parameter is accepted, but never shown or suggested.
        case hidden
    }

    let abstract: String
    let valueName: String?
    let visibility: Visibility

    /// - Parameter valueName: the word in angle brackets, as in `--plan <file>`. By default, it is the parameter's name.
    public init(_ abstract: String, valueName: String? = nil, visibility: Visibility = .default) {
        self.abstract = abstract
        self.valueName = valueName
        self.visibility = visibility
    }

    public init(stringLiteral abstract: String) { self.init(abstract) }
}
