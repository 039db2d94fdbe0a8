import TupleJSON

extension JSON {
    /// Nil unless the bytes are a JSON object.
    init?(object bytes: [UInt8]) {
        guard let json = try? JSONParser.parse(bytes), case .object = json else { return nil }
        self = json
    }

    var asString: String? { if case .string(let text) = self { text } else { nil } }

    /// The elements of an array, or else the value itself.
    var asList: [JSON] { if case .array(let elements) = self { elements } else { [self] } }

    /// A time in seconds since 1970. It may have a fraction (RFC 7519, section 2).
    var asSeconds: UInt64? {
        switch self {
        case .int(let seconds): UInt64(exactly: seconds)
        case .double(let seconds): UInt64(exactly: seconds.rounded(.down))
        default: nil
        }
    }

    /// Compares bytes, because Swift's `==` takes different spellings of a letter as equal.
    func isString(_ text: String) -> Bool { asString?.utf8.elementsEqual(text.utf8) ?? false }

    func strings(_ name: String) -> [String] { self[name]?.asList.compactMap(\.asString) ?? [] }
}
