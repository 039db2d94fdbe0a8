import TupleSpace

/// A Swift type that can be a field of a tuple: `String`, `Int`, `Double`, `Bool`, `[UInt8]`, and `Value` for any of them.
///
/// An enumeration with raw values needs only the name of the protocol:
///
///     enum Kind: String, FieldValue { case resize, crop }
public protocol FieldValue: FieldPattern where Matched == Self {
    /// The type that `any(Self.self)` matches, or nil for any type.
    static var valueType: ValueType? { get }
    var fieldValue: Value { get }
    /// Returns nil if the value does not have this type.
    init?(fieldValue: Value)
}

extension FieldValue {
    public var templateField: TemplateField { .literal(fieldValue) }
}

extension FieldValue where Self: RawRepresentable, RawValue: FieldValue {
    public static var valueType: ValueType? { RawValue.valueType }
    public var fieldValue: Value { rawValue.fieldValue }

    public init?(fieldValue: Value) {
        guard let rawValue = RawValue(fieldValue: fieldValue) else { return nil }
        self.init(rawValue: rawValue)
    }
}

extension String: FieldValue {
    public typealias Matched = String
    public static var valueType: ValueType? { .string }
    public var fieldValue: Value { .string(self) }

    public init?(fieldValue: Value) {
        guard case .string(let text) = fieldValue else { return nil }
        self = text
    }
}

extension Int: FieldValue {
    public typealias Matched = Int
    public static var valueType: ValueType? { .int }
    public var fieldValue: Value { .int(Int64(self)) }

    /// Accepts a double without a fraction, too, because the literal 5 matches 5.0.
    public init?(fieldValue: Value) {
        switch fieldValue {
        case .int(let number): self.init(exactly: number)
        case .double(let number): self.init(exactly: number)
        default: return nil
        }
    }
}

extension Double: FieldValue {
    public typealias Matched = Double
    /// Includes integers, because other languages write 5 when they mean 5.0.
    public static var valueType: ValueType? { .number }
    public var fieldValue: Value { .double(self) }

    /// Rounds integers beyond 2^53.
    public init?(fieldValue: Value) {
        switch fieldValue {
        case .int(let number): self.init(number)
        case .double(let number): self = number
        default: return nil
        }
    }
}

extension Bool: FieldValue {
    public typealias Matched = Bool
    public static var valueType: ValueType? { .bool }
    public var fieldValue: Value { .bool(self) }

    public init?(fieldValue: Value) {
        guard case .bool(let truth) = fieldValue else { return nil }
        self = truth
    }
}

extension [UInt8]: FieldPattern, FieldValue {
    public typealias Matched = [UInt8]
    public static var valueType: ValueType? { .bytes }
    public var fieldValue: Value { .bytes(self) }

    public init?(fieldValue: Value) {
        guard case .bytes(let bytes) = fieldValue else { return nil }
        self = bytes
    }
}

/// Any value. Null, lists, maps and symbols have no Swift type of their own here.
extension Value: FieldValue {
    public typealias Matched = Value
    public static var valueType: ValueType? { nil }
    public var fieldValue: Value { self }

    public init?(fieldValue: Value) { self = fieldValue }
}
