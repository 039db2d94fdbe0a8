import Federation
import Localization
import Microblog
import TupleJSON

/// The members of an object in a file that people may have edited.
///
/// A reader asks for each member that it knows, and gets nil if that is missing, null or unreadable. This type notes
/// the unreadable values and the keys that nobody asked for, so that no reader can skip something in silence.
struct JSONFields {
    private var unasked: [JSON.Member] = []
    private var nestedUnknownKeys: [String] = []
    /// The values that could not be read, each with its key.
    private(set) var unreadable: [String] = []

    init(_ value: JSON) {
        guard case .object(let members) = value else {
            unreadable = [value.excerpt]
            return
        }
        unasked = members.map { .init(Self.key($0.name), $0.value) }
    }

    /// The usual spelling of a key: `Display name` is `display_name`.
    static func key(_ written: String) -> String {
        if written.utf8.allSatisfy({ $0 >= UInt8(ascii: "_") }) { return written }
        return String(written.trimmed.lowercased().map { $0 == " " || $0 == "-" ? "_" : $0 })
    }

    var unknownKeys: [String] { unasked.map(\.name) + nestedUnknownKeys }

    /// The value as it is written, which may be null.
    mutating func take(_ key: String) -> JSON? {
        guard let index = unasked.firstIndex(where: { $0.name == key }) else { return nil }
        let value = unasked.remove(at: index).value
        let others = unasked.filter { $0.name == key }.map(\.value)
        guard !others.isEmpty else { return value }
        // Neither of two spellings of a key wins. No reader accepts this object as a value.
        ignore(key)
        return [key: .array([value] + others)]
    }

    /// Accepts members that an import leaves out on purpose.
    mutating func ignore(_ keys: String...) { unasked.removeAll { keys.contains($0.name) } }

    /// - Parameter fallback: the result if the value is present, but unreadable.
    mutating func read<Value>(_ key: String, _ parse: (JSON) -> Value?, ifUnreadable fallback: Value? = nil) -> Value? {
        guard let written = take(key) else { return nil }
        if case .null = written { return nil }
        if let value = parse(written) { return value }
        unreadable.append("\(key): \(written.excerpt)")
        return fallback
    }

    mutating func text(_ key: String) -> String? { read(key, \.textOrDigits) }
    mutating func flag(_ key: String) -> Bool? { read(key, \.yesOrNo) }
    mutating func time(_ key: String) -> WallTime? {
        read(key) { $0.string.flatMap { WallTime(written: $0.trimmed.replacing(" ", with: "T")) } }
    }

    mutating func choice<Choice: RawRepresentable<String>>(_ key: String, ifUnreadable fallback: Choice? = nil)
        -> Choice?
    {
        read(key, { $0.choice() }, ifUnreadable: fallback)
    }

    /// A text without which the object means nothing.
    mutating func required(_ key: String) -> String {
        if let text = read(key, \.textOrDigits, ifUnreadable: "") { return text }
        unreadable.append("\(key): ?")
        return ""
    }

    /// A single value counts as a list of one.
    mutating func list<Element>(_ key: String, _ parse: (JSON) -> Element?) -> [Element] {
        (read(key) { $0.values } ?? []).compactMap { written in
            let element = parse(written)
            if element == nil { unreadable.append("\(key): \(written.excerpt)") }
            return element
        }
    }

    mutating func objects<Element>(_ key: String, _ parse: (inout JSONFields) -> Element) -> [Element] {
        (read(key) { $0.values } ?? []).map { written in
            var fields = JSONFields(written)
            let element = parse(&fields)
            unreadable += fields.unreadable.map { "\(key), \($0)" }
            nestedUnknownKeys += fields.unknownKeys.map { "\(key), \($0)" }
            return element
        }
    }
}

extension SkippedItems {
    /// Reads an entry of a file, and reports what was not understood.
    /// - Returns: nil if a value is unreadable. A guess would stay beside the right entry when the user imports the
    ///   corrected file.
    mutating func entry<Entry>(_ value: JSON, at place: String, _ parse: (inout JSONFields) -> Entry) -> Entry? {
        var fields = JSONFields(value)
        let entry = parse(&fields)
        return accepts(fields, at: place) ? entry : nil
    }

    /// Reports what was not understood in an entry, and returns whether all its values were readable.
    mutating func accepts(_ fields: JSONFields, at place: String) -> Bool {
        for key in fields.unknownKeys { add(unknown: "\(place), \(key)") }
        guard let first = fields.unreadable.first else { return true }
        add(Phrase("Entries with a missing or unreadable value"), "\(place), \(first)")
        return false
    }
}

extension JSON {
    /// The beginning of the value, for a report.
    var excerpt: String { String(decoding: bytes.prefix(200), as: UTF8.self).clipped(to: 40) }
    var textOrDigits: String? { string ?? integer.map { String($0) } }

    var yesOrNo: Bool? {
        if case .bool(let flag) = self { flag } else { textOrDigits.flatMap { SeparatedText.flag($0) } }
    }

    func choice<Choice: RawRepresentable<String>>() -> Choice? {
        string.flatMap { Choice(rawValue: $0) ?? Choice(rawValue: $0.trimmed.lowercased()) }
    }
}
