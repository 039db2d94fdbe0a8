/// Joins the lines of an indented template, so that its layout adds nothing to a page.
///
/// A line break and its indentation vanish beside a tag, and are one space between words or attributes.
/// Partials and raw values count as tags. A section's own tags never get a space before them.
struct TemplateCondenser {
    private typealias Line = ArraySlice<UInt8>

    private static let space = UInt8(ascii: " ")
    private static let newline = UInt8(ascii: "\n")
    /// Keeps a space at the beginning or the end of a line.
    private static let keptSpace = "&#32;".utf8

    private var output: [UInt8] = []
    /// Whether the output ends with a word or an attribute, apart from the tags of sections.
    private var endsWithWord = false
    private var isInPre = false
    /// Whether the last HTML tag that began is the start tag of a `textarea`.
    private var isInTextArea = false

    static func condense(_ source: String) -> String {
        var condenser = TemplateCondenser()
        for line in Array(source.utf8).split(separator: newline, omittingEmptySubsequences: false) {
            condenser.add(line)
        }
        return String(decoding: condenser.output, as: UTF8.self)
    }

    private mutating func add(_ whole: Line) {
        var line = whole
        if isInPre {
            output.append(Self.newline)
        } else {
            line = line.drop(while: Self.isBlank)
            guard !line.isEmpty else { return }
            if isInTextArea, output.last == UInt8(ascii: ">") {
                // Browsers drop one line break here. Without ours, they would drop one that begins the value.
                output.append(Self.newline)
            } else if line.starts(with: Self.keptSpace) {
                line.removeFirst(Self.keptSpace.count)
                appendSpace()
            } else if endsWithWord, line.first != UInt8(ascii: "<"), Self.tagKind(line) ?? .escaped == .escaped {
                appendSpace()
            }
        }
        follow(line)
        guard !isInPre else { return output += line }
        while let last = line.last, Self.isBlank(last) { line.removeLast() }
        guard line.suffix(Self.keptSpace.count).elementsEqual(Self.keptSpace) else { return output += line }
        output += line.dropLast(Self.keptSpace.count)
        appendSpace()
    }

    private mutating func appendSpace() {
        output.append(Self.space)
        endsWithWord = false
    }

    /// Brings the state to the end of the line.
    private mutating func follow(_ line: Line) {
        var index = line.startIndex
        while index < line.endIndex {
            let byte = line[index]
            if byte == UInt8(ascii: "{"), let kind = Self.tagKind(line[index...]) {
                switch kind {
                case .escaped: endsWithWord = true
                case .raw, .partial, .parent, .block: endsWithWord = false
                case .section, .invertedSection, .end: break
                }
                let closing = line[index...].firstIndex(of: UInt8(ascii: "}")) ?? line.endIndex
                index = closing + (kind == .raw ? 3 : 2)
                continue
            }
            if byte == UInt8(ascii: "<") {
                let name = line[(index + 1)...].prefix { !Self.isBlank($0) && $0 != UInt8(ascii: ">") }
                isInTextArea = name.starts(with: "textarea".utf8)
                isInPre = isInPre ? !name.starts(with: "/pre".utf8) : name.starts(with: "pre".utf8)
            }
            if !Self.isBlank(byte) { endsWithWord = byte != UInt8(ascii: ">") }
            index += 1
        }
    }

    /// The kind of the Mustache tag with which the text begins, or nil if it begins with none.
    private static func tagKind(_ text: Line) -> TemplateTag.Kind? {
        guard text.starts(with: "{{".utf8), let sign = text.dropFirst(2).first else { return nil }
        return TemplateScanner.kinds[sign] ?? .escaped
    }

    private static func isBlank(_ byte: UInt8) -> Bool {
        byte == space || byte == UInt8(ascii: "\t") || byte == UInt8(ascii: "\r")
    }
}
