/// English nouns after numbers, for the command line and the log. Pages use `Localization` instead.
package enum Plural {
    /// - Parameter plural: nil if it is the singular with an "s".
    package static func form(for count: some BinaryInteger, _ singular: String, _ plural: String? = nil) -> String {
        count == 1 ? singular : plural ?? singular + "s"
    }
}

extension DefaultStringInterpolation {
    /// `"\(count, "tuple")"` is "1 tuple" or "2 tuples". A verb can be part of both forms: `"\(count, "job waits", "jobs wait")"`.
    package mutating func appendInterpolation(_ count: some BinaryInteger, _ singular: String, _ plural: String? = nil)
    {
        appendLiteral(String(count) + " " + Plural.form(for: count, singular, plural))
    }
}
