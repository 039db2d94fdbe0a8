/// An SVG picture that is drawn from top to bottom.
struct Canvas {
    static let width = 920
    /// The average width of a bold letter in a box.
    private static let letter = 8

    /// The lifelines, which are drawn below all other elements.
    private var lifelines: [String] = []
    private var elements: [String] = []
    /// The height of the next element.
    var y = 0

    // MARK: - Elements

    mutating func lifeline(x: Int, from start: Int, to end: Int, isUp: Bool) {
        lifelines.append("<path class=\"\(isUp ? "life" : "down")\" d=\"M\(x) \(start)V\(end)\"/>")
    }

    private mutating func line(_ x1: Int, _ y1: Int, _ x2: Int, _ y2: Int, style: String) {
        elements.append("<path class=\"\(style)\" d=\"M\(x1) \(y1)L\(x2) \(y2)\"/>")
    }

    mutating func arrow(from start: Int, to end: Int, style: String) {
        let back = start < end ? -7 : 7
        let tip = end + (start < end ? -1 : 1)
        elements.append("<path class=\"\(style)\" d=\"M\(start) \(y)H\(tip)m\(back) -5l\(-back) 5l\(back) 5\"/>")
    }

    /// Draws a broken line that ends in a cross before it reaches its end.
    mutating func lostArrow(from start: Int, to end: Int, style: String) {
        let stop = end + (start < end ? -20 : 20)
        line(start, y, stop, y, style: "\(style) lost")
        elements.append("<path class=\"\(style)\" d=\"M\(stop - 5) \(y - 5)l10 10m0 -10l-10 10\"/>")
    }

    /// Draws text in a box around this position.
    mutating func box(_ label: String, x: Int, style: String, boxStyle: String) {
        let width = label.count * Self.letter + 20
        elements.append(
            "<rect class=\"\(boxStyle)\" x=\"\(x - width / 2)\" y=\"\(y - 12)\" width=\"\(width)\" height=\"24\" rx=\"5\"/>"
        )
        write(label, x: x, y: y + 5, style: style, anchor: "middle")
    }

    /// - Parameter y: the baseline of the text. Nil means the current height.
    mutating func write(_ text: String, x: Int, y: Int? = nil, style: String, anchor: String = "start") {
        elements.append(
            "<text class=\"\(style)\" x=\"\(x)\" y=\"\(y ?? self.y)\" text-anchor=\"\(anchor)\">\(Self.escape(text))</text>"
        )
    }

    // MARK: - The picture

    func picture(title: String) -> String {
        let height = y + 12
        return """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 \(Self.width) \(height)" width="\(Self.width)" \
            height="\(height)" role="img">
            <title>\(Self.escape(title))</title>
            \(Self.style)
            <rect class="paper" width="\(Self.width)" height="\(height)" rx="8"/>
            \((lifelines + elements).joined(separator: "\n"))
            </svg>

            """
    }

    /// The picture has its own white background, so that it fits light and dark pages.
    private static let style = """
        <style>
        text { font: 13px system-ui, "Segoe UI", "Helvetica Neue", Arial, sans-serif; fill: #1f2430 }
        path { fill: none; stroke: #1f2430; stroke-width: 1.5 }
        .paper { fill: #ffffff }
        .title { font-size: 18px; font-weight: 600 }
        .design { font-size: 15px; font-weight: 600 }
        .strong { font-weight: 600 }
        .number { fill: #68707f; font-size: 12px }
        .life { stroke: #c3c8d1 }
        .down { stroke: #c3c8d1; stroke-width: 2; stroke-dasharray: 1 7; stroke-linecap: round }
        .box { fill: #eef1f5; stroke: #c3c8d1 }
        .label { paint-order: stroke; stroke: #ffffff; stroke-width: 5; stroke-linejoin: round }
        .lost { stroke-dasharray: 6 4 }
        path.wrong, rect.wrong { stroke: #b3261e; stroke-width: 2.5 }
        text.wrong { fill: #b3261e; font-weight: 700 }
        @media (prefers-color-scheme: dark) {
        text { fill: #e6e9ef }
        path { stroke: #e6e9ef }
        .paper { fill: #15181e }
        .number { fill: #9aa3b2 }
        .life, .down { stroke: #474e5a }
        .box { fill: #262b34; stroke: #474e5a }
        .label { stroke: #15181e }
        path.wrong, rect.wrong { stroke: #ff9d8f }
        text.wrong { fill: #ff9d8f }
        }
        </style>
        """

    private static func escape(_ text: String) -> String {
        text.reduce(into: "") { result, character in
            switch character {
            case "&": result += "&amp;"
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            default: result.append(character)
            }
        }
    }
}
