/// A value that one word of a command line can express.
public protocol ExpressibleByArgument: Sendable {
    /// Returns nil if the word is invalid.
    init?(argument: String)

    /// The word that the help shows if this value is a default.
    var defaultValueDescription: String { get }

    /// Every valid word, for the help and for completions. The list is empty if there are too many.
    static var allValueStrings: [String] { get }
}

extension ExpressibleByArgument {
    public var defaultValueDescription: String { String(describing: self) }
    public static var allValueStrings: [String] { [] }
}

extension ExpressibleByArgument where Self: RawRepresentable, RawValue == String {
    public init?(argument: String) { self.init(rawValue: argument) }
    public var defaultValueDescription: String { rawValue }
}

extension ExpressibleByArgument where Self: CaseIterable {
    public static var allValueStrings: [String] { allCases.map(\.defaultValueDescription) }
}

extension ExpressibleByArgument where Self: Numeric & LosslessStringConvertible {
    public init?(argument: String) { self.init(argument) }
}

extension Int: ExpressibleByArgument {}
extension UInt16: ExpressibleByArgument {}
extension UInt32: ExpressibleByArgument {}
extension UInt64: ExpressibleByArgument {}
extension Double: ExpressibleByArgument {}

extension String: ExpressibleByArgument {
    public init?(argument: String) { self = argument }
}
