import Glibc

/// Breaks text into lines that fit a terminal.
struct Page {
    /// The width if the output goes to a file or a pipe.
    private static let usualColumns = 80
    /// A narrower page would leave no room for the descriptions in tables.
    private static let fewestColumns = 40
    /// The indentation of the descriptions in tables.
    private static let labelColumns = 26

    private let columns: Int

    init(columns: Int) { self.columns = max(columns, Self.fewestColumns) }

    /// The environment variable `COLUMNS` overrides the width of the terminal.
    static func terminalColumns() -> Int {
        if let columns = getenv("COLUMNS").flatMap({ Int(String(cString: $0)) }), columns > 0 { return columns }
        var window = winsize()
        guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &window) == 0, window.ws_col > 0 else { return usualColumns }
        return Int(window.ws_col)
    }

    func paragraphs(_ text: String) -> String { Self.wrap(text, to: columns).joined(separator: "\n") }

    /// A row of a table. The description begins in the next line if the label is too long.
    func row(_ label: String, _ description: String) -> String {
        let margin = String(repeating: " ", count: Self.labelColumns)
        let label = "  " + label
        let start = label.count < margin.count ? label + margin.dropFirst(label.count) : label + "\n" + margin
        return start + Self.wrap(description, to: columns - margin.count).joined(separator: "\n" + margin)
    }

    /// Breaks lines at spaces. The space or line break after a line counts toward its width. Words are never split.
    private static func wrap(_ text: String, to width: Int) -> [String] {
        var lines: [String] = []
        let paragraphs = text.split(separator: "\n", omittingEmptySubsequences: false)
        for (number, paragraph) in paragraphs.enumerated() {
            let words = paragraph.split(separator: " ", omittingEmptySubsequences: false)
            var line = String(words[0])
            for (position, word) in words.enumerated().dropFirst() {
                let endsText = number == paragraphs.count - 1 && position == words.count - 1
                if line.count + 1 + word.count + (endsText ? 0 : 1) <= width {
                    line += " " + word
                } else {
                    lines.append(line)
                    line = String(word)
                }
            }
            lines.append(line)
        }
        return lines
    }
}
