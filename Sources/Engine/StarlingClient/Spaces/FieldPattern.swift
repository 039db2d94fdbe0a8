import TupleSpace

/// A field of a template, and the Swift type of the values that it matches.
///
/// | in a template | matches | result |
/// | --- | --- | --- |
/// | `"resize"`, `5`, `kind` | an equal value | its own type |
/// | `.any` | anything | `Value` |
/// | `.any(Int.self)` | any int | `Int` |
/// | `1...5`, `"a"..<"m"` | numbers or strings in the range | the type of the bounds |
/// | `.prefix("img/")` | strings with this prefix | `String` |
/// | `.regex("^[a-z]+$")` | strings that contain a match | `String` |
public protocol FieldPattern: Sendable {
    associatedtype Matched: FieldValue
    var templateField: TemplateField { get }
}

/// The pattern of `any` and `any(_:)`.
public struct AnyField<Matched: FieldValue>: FieldPattern {
    public var templateField: TemplateField { Matched.valueType.map { .type($0) } ?? .any }
}

/// The pattern of `prefix(_:)` and `regex(_:)`.
public struct TextPattern: FieldPattern {
    public typealias Matched = String
    public let templateField: TemplateField
}

extension FieldPattern where Self == AnyField<Value> {
    /// Matches any value.
    public static var any: Self { AnyField() }
}

extension FieldPattern {
    /// Matches any value of a type.
    public static func any<T>(_ type: T.Type) -> Self where Self == AnyField<T> { AnyField() }
}

extension FieldPattern where Self == TextPattern {
    /// Matches strings that begin with this prefix. The comparison uses the bytes of their UTF-8.
    public static func prefix(_ prefix: String) -> Self { TextPattern(templateField: .prefix(prefix)) }

    /// Matches strings that contain a match of the regular expression. The syntax is RE2's, without Unicode classes and case folding. The expression
    /// may have `Limits.regexBytes` bytes. An invalid one fails with `invalid-template` when it is used.
    public static func regex(_ expression: String) -> Self { TextPattern(templateField: .regex(expression)) }
}

/// A bound of a range in a template: a number or a string. Strings are compared by the bytes of their UTF-8.
///
/// The tuplespace compares integers with doubles. So a range of `Int` also matches a double in the range, and a double with a fraction does not
/// fit into an `Int`. If a field can be either, use a range of `Double`.
public protocol RangeBound: FieldValue, Comparable {}

extension Int: RangeBound {}
extension Double: RangeBound {}
extension String: RangeBound {}

extension ClosedRange: FieldPattern where Bound: RangeBound {
    public typealias Matched = Bound
    public var templateField: TemplateField {
        .range(lower: lowerBound.fieldValue, upper: upperBound.fieldValue, open: false)
    }
}

extension Range: FieldPattern where Bound: RangeBound {
    public typealias Matched = Bound
    public var templateField: TemplateField {
        .range(lower: lowerBound.fieldValue, upper: upperBound.fieldValue, open: true)
    }
}
