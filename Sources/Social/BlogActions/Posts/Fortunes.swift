import BlogText

/// A file of the program `fortune`: quotations separated by lines that hold a single `%`. The file's name is the topic.
package struct FortuneFile: Equatable, Sendable {
    package var topic: String
    /// In the order of the file, without the newline at their end; empty ones are left out.
    package var quotations: [String]
    /// The places that had to be changed.
    package var problems: [Problem]

    package struct Problem: Equatable, Sendable, CustomStringConvertible {
        /// Counted from 1.
        package var line: Int
        package var reason: String
        package var description: String { "line \(line): \(reason)" }

        package init(line: Int, reason: String) {
            self.line = line
            self.reason = reason
        }
    }

    /// Whether a file name belongs to a file of quotations, and not to an index or to a link to another encoding.
    package static func isFortuneFile(_ name: String) -> Bool {
        !name.hasPrefix(".") && !name.hasSuffix(".dat") && !name.hasSuffix(".u8")
    }

    /// Reads any bytes, and reports what it had to change. Bytes that are not UTF-8 become U+FFFD. Old terminals underlined letters by
    /// backspaces: letters that are struck over each other become the one that the terminal showed last. Other control characters, which posts
    /// may not have, become their pictures from U+2400 on.
    package init(name: String, bytes: [UInt8]) {
        topic = name
        quotations = []
        problems = []
        var lines: [String] = []
        let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]
        let bytes = bytes.starts(with: byteOrderMark) ? bytes.dropFirst(byteOrderMark.count) : bytes[...]
        for (index, line) in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated() {
            let text = readable(line, number: index + 1)
            if text == "%" {
                finish(&lines)
            } else {
                lines.append(text)
            }
        }
        finish(&lines)
    }

    private mutating func finish(_ lines: inout [String]) {
        while lines.last?.isEmpty == true { lines.removeLast() }
        if lines.contains(where: { !$0.isEmpty }) { quotations.append(lines.joined(separator: "\n")) }
        lines.removeAll()
    }

    private mutating func readable(_ line: ArraySlice<UInt8>, number: Int) -> String {
        let line = line.last == UInt8(ascii: "\r") ? line.dropLast() : line
        let text: String
        if let valid = String(validating: line, as: UTF8.self) {
            text = valid
        } else {
            problems.append(Problem(line: number, reason: "bytes that are not UTF-8"))
            text = String(decoding: line, as: UTF8.self)
        }
        guard text.unicodeScalars.contains(where: { PostRules.isControl($0) && $0 != "\t" }) else { return text }
        problems.append(Problem(line: number, reason: "control characters"))
        return String(String.UnicodeScalarView(Self.struckOver(text.unicodeScalars).map(Self.picture)))
    }

    /// The line as a terminal shows it: after a backspace, the next character replaces the last one, unless it only underlines it.
    private static func struckOver(_ scalars: String.UnicodeScalarView) -> [Unicode.Scalar] {
        var line: [Unicode.Scalar] = []
        var offset = 0
        for scalar in scalars {
            if scalar == "\u{8}", offset > 0 {
                offset -= 1
            } else if offset < line.count {
                if scalar != "_" { line[offset] = scalar }
                offset += 1
            } else {
                line.append(scalar)
                offset += 1
            }
        }
        return line
    }

    private static func picture(_ scalar: Unicode.Scalar) -> Unicode.Scalar {
        guard PostRules.isControl(scalar), scalar != "\t" else { return scalar }
        return scalar.value < 0x20 ? Unicode.Scalar(0x2400 + scalar.value) ?? "\u{fffd}" : "\u{fffd}"
    }

    /// The messages to post under the topic, in order: each quotation, split where it is too long.
    package func messages(splitter: MessageSplitter = MessageSplitter()) -> [String] {
        quotations.flatMap { splitter.split($0) }
    }
}
