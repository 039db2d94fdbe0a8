/// How users spell an option or flag. An empty list derives the name from the property: `logLevel` becomes `--log-level`.
///
/// Usage lines show the last name, so the long one belongs there.
public struct NameSpecification: Sendable, ExpressibleByArrayLiteral {
    /// Each spelling as it is typed, such as `-v` or `--verbose`.
    let names: [String]

    public init(arrayLiteral parts: NameSpecification...) { names = parts.flatMap(\.names) }

    private init(name: String) { names = [name] }

    public static func customLong(_ name: String) -> Self { Self(name: "--" + name) }

    /// - Parameter letter: neither a digit, which would begin a negative number, nor the `h` of the help.
    public static func customShort(_ letter: Character) -> Self { Self(name: "-\(letter)") }
}

extension StringProtocol {
    /// The identifier in lower case, with a hyphen wherever a capital follows another kind of character.
    var kebabCased: String {
        zip(" " + self, self).enumerated().map { offset, pair in
            let beginsWord = offset > 0 && pair.1.isUppercase && !pair.0.isUppercase
            return (beginsWord ? "-" : "") + pair.1.lowercased()
        }.joined()
    }

    var withoutLeadingDashes: String { String(drop { $0 == "-" }) }
}
