/// A JSON text as a value. It keeps what most readers of RFC 8259 lose: whether a number was written as an integer, and the order of members. Members
/// are unique by their UTF-8 bytes.
package enum JSON: Sendable {
    case null
    case bool(Bool)
    /// A number that was written without fraction and exponent.
    case int(Int64)
    /// A finite number that was written with a fraction or an exponent.
    case double(Double)
    case string(String)
    case array([JSON])
    case object([Member])

    package struct Member: Sendable {
        package var name: String
        package var value: JSON
        /// The member as finished JSON text. If set, it replaces the name and the value.
        let written: [UInt8]?

        package init(_ name: String, _ value: JSON) {
            self.name = name
            self.value = value
            written = nil
        }

        /// One or more members as finished JSON text, such as `"a":1,"b":2`, for answers that are made again and again.
        package init(written: [UInt8]) {
            name = ""
            value = .null
            self.written = written
        }
    }

    /// The value of a number without a fraction, however it is written. Do not use this for values of tuples, where 1 and 1.0 are different.
    package var integer: Int64? {
        switch self {
        case .int(let value): value
        case .double(let value): Int64(exactly: value)
        default: nil
        }
    }

    /// The name of this kind of value in messages.
    package var kind: String {
        switch self {
        case .null: "null"
        case .bool: "a boolean"
        case .int: "an integer"
        case .double: "a number with fraction or exponent"
        case .string: "a string"
        case .array: "an array"
        case .object: "an object"
        }
    }
}

/// The reason why bytes are not a JSON text that we accept. Lines and columns count from 1. Columns count bytes.
package struct MalformedJSON: Error, Equatable, CustomStringConvertible {
    package var reason: String
    package var line: Int
    package var column: Int

    package var description: String { "malformed JSON at line \(line), column \(column): \(reason)" }
}
