import Foundation

/// A value of XML-RPC, with the `<nil/>` extension.
indirect enum XMLRPCValue: Equatable, Sendable {
    case null
    case bool(Bool)
    case int(Int64)
    /// The number is finite.
    case double(Double)
    case string(String)
    case bytes([UInt8])
    case array([XMLRPCValue])
    /// The members are in the order of the document. No two have the same name.
    case structure([Member])

    struct Member: Equatable, Sendable {
        var name: String
        var value: XMLRPCValue
    }

    subscript(name: String) -> XMLRPCValue? {
        guard case .structure(let members) = self else { return nil }
        return members.first { $0.name == name }?.value
    }
}

// MARK: - Reading

extension XMLRPCValue {
    /// - Parameter element: a `value` element.
    init(_ element: XMLElement) throws(MalformedXML) {
        guard element.name == "value" else {
            throw MalformedXML(description: "a value is expected, and not \(element.name)")
        }
        guard let typed = element.children.first else {
            self = .string(element.text)
            return
        }
        guard element.children.count == 1 else {
            throw MalformedXML(description: "a value has \(element.children.count) types")
        }
        self = try Self.read(typed)
    }

    private static func read(_ element: XMLElement) throws(MalformedXML) -> XMLRPCValue {
        let text = element.text
        switch element.name {
        case "string": return .string(text)
        case "int", "i4", "i8", "i2", "i1", "ex:i8": return .int(try integer(text, element.name))
        case "boolean": return .bool(try boolean(text))
        case "double": return .double(try double(text))
        case "nil", "ex:nil": return .null
        case "base64":
            guard let data = Data(base64Encoded: text, options: .ignoreUnknownCharacters) else {
                throw MalformedXML(description: "base64 that cannot be read")
            }
            return .bytes(Array(data))
        case "array": return .array(try array(element))
        case "struct": return .structure(try members(element))
        default: throw MalformedXML(description: "values of type \(element.name) are not supported")
        }
    }

    private static func trimmed(_ text: String) -> String { text.trimmingCharacters(in: .whitespacesAndNewlines) }

    private static func integer(_ text: String, _ type: String) throws(MalformedXML) -> Int64 {
        let digits = trimmed(text)
        if let value = Int64(digits) { return value }
        let isWhole = digits.wholeMatch(of: /[+-]?[0-9]+/) != nil
        throw MalformedXML(
            description: isWhole ? "\(digits.prefix(40)) is beyond 64 bits" : "\"\(digits.prefix(40))\" is no \(type)")
    }

    private static func boolean(_ text: String) throws(MalformedXML) -> Bool {
        switch trimmed(text) {
        case "1", "true": return true
        case "0", "false": return false
        default: throw MalformedXML(description: "\"\(text.prefix(40))\" is not a boolean: 0 or 1")
        }
    }

    private static func double(_ text: String) throws(MalformedXML) -> Double {
        guard let value = Double(trimmed(text)) else {
            throw MalformedXML(description: "\"\(text.prefix(40))\" is not a double")
        }
        guard value.isFinite else { throw MalformedXML(description: "\(text.prefix(40)) is not finite") }
        return value
    }

    private static func array(_ element: XMLElement) throws(MalformedXML) -> [XMLRPCValue] {
        guard element.children.count == 1, let data = element.children.first, data.name == "data" else {
            throw MalformedXML(description: "an array has one data")
        }
        var values: [XMLRPCValue] = []
        for child in data.children { values.append(try XMLRPCValue(child)) }
        return values
    }

    private static func members(_ element: XMLElement) throws(MalformedXML) -> [Member] {
        var members: [Member] = []
        var names: Set<[UInt8]> = []
        for child in element.children {
            guard child.name == "member", let name = child.children.first(where: { $0.name == "name" })?.text,
                let value = child.children.first(where: { $0.name == "value" })
            else { throw MalformedXML(description: "a struct consists of members, each with a name and a value") }
            guard names.insert(Array(name.utf8)).inserted else {
                throw MalformedXML(description: "a struct has two members \(name.prefix(40))")
            }
            members.append(Member(name: name, value: try XMLRPCValue(value)))
        }
        return members
    }
}

// MARK: - Writing

extension XMLRPCValue {
    /// Writes the value as `<value>…</value>`.
    func write(to text: inout String) {
        text += "<value>"
        switch self {
        case .null: text += "<nil/>"
        case .bool(let value): text += value ? "<boolean>1</boolean>" : "<boolean>0</boolean>"
        case .int(let value):
            text += Int32(exactly: value) == nil ? "<i8>\(value)</i8>" : "<int>\(value)</int>"
        case .double(let value): text += "<double>\(value)</double>"
        case .string(let value): Self.write(value, to: &text)
        case .bytes(let bytes): text += "<base64>\(Data(bytes).base64EncodedString())</base64>"
        case .array(let values):
            text += "<array><data>"
            for value in values { value.write(to: &text) }
            text += "</data></array>"
        case .structure(let members):
            text += "<struct>"
            for member in members {
                text += "<member><name>"
                Self.escape(member.name, to: &text)
                text += "</name>"
                member.value.write(to: &text)
                text += "</member>"
            }
            text += "</struct>"
        }
        text += "</value>"
    }

    /// Writes a string. XML cannot contain most control characters, not even escaped. A string with one of them is sent
    /// as bytes, so that nothing is lost, and nobody can use such a character to make a response unreadable for others.
    private static func write(_ string: String, to text: inout String) {
        guard string.unicodeScalars.allSatisfy(isCarried) else {
            return text += "<base64>\(Data(string.utf8).base64EncodedString())</base64>"
        }
        text += "<string>"
        escape(string, to: &text)
        text += "</string>"
    }

    /// Whether XML 1.0 allows the character (`Char`).
    private static func isCarried(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0x9, 0xA, 0xD, 0x20...0xD7FF, 0xE000...0xFFFD, 0x10000...0x10FFFF: true
        default: false
        }
    }

    private static func escape(_ string: String, to text: inout String) {
        for scalar in string.unicodeScalars {
            switch scalar {
            case "&": text += "&amp;"
            case "<": text += "&lt;"
            case ">": text += "&gt;"
            // An unescaped carriage return would be read as a line feed.
            case "\r": text += "&#13;"
            default: text.unicodeScalars.append(scalar)
            }
        }
    }
}
