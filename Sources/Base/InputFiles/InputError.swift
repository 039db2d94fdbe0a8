/// The reason why a file or other input cannot be used: the place, the problem, and what to do.
public struct InputError: Error, Equatable, Sendable, CustomStringConvertible {
    /// A file and the place in it, an option, or the certificate's owner.
    public var place: String
    public var problem: String

    public init(_ place: String, _ problem: String) {
        self.place = place.inOneLine
        self.problem = problem
    }

    public var description: String { "\(place): \(problem)" }
}

extension String {
    /// The text in one line, for messages. A line end in a file's name could fake a line of our output.
    package var inOneLine: String {
        split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).joined(separator: "\\u000a")
    }
}
