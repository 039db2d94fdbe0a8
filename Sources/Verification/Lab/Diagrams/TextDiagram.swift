/// A sequence diagram made of characters, with a column for each place and a row for each step. `!` marks a
/// problem, and `x` a message that does not arrive.
struct TextDiagram {
    private(set) var lines: [String] = []

    private static let margin = 6
    private let lane: Int
    private let count: Int
    private var isUp: [Bool]

    init(_ story: Story) {
        count = story.places.count
        lane = min(28, (Narration.width - Self.margin) / count)
        isUp = story.places.map { _ in true }
        var titles = Self.blank(Narration.width)
        for (number, place) in story.places.enumerated() { write(place, around: center(number), in: &titles) }
        lines.append(Self.text(titles))
        for (number, step) in zip(1..., story.steps) { lines.append(row(step, number)) }
    }

    private func center(_ place: Int) -> Int { Self.margin + lane * place + lane / 2 }

    private mutating func row(_ step: Step, _ number: Int) -> String {
        var row = Self.blank(Narration.width)
        if case .start(let place) = step.shape { isUp[place] = true }
        for place in 0..<count { row[center(place)] = isUp[place] ? "│" : "┊" }
        if step.isTrouble { row[0] = "!" }
        put(Narration.right("\(number)", 3), at: 1, in: &row)
        switch step.shape {
        case .message(let from, let to): draw(step.label, from, to, end: nil, in: &row)
        case .lost(let from, let to): draw(step.label, from, [to], end: "x", in: &row)
        case .note(let place), .start(let place): write("[\(step.label)]", around: center(place), in: &row)
        case .stop(let place):
            write("[\(step.label)]", around: center(place), in: &row)
            isUp[place] = false
        }
        return Self.text(row)
    }

    /// Draws a line from the sender to the farthest receivers, with a head at each receiver, and the label on the longer side.
    private func draw(_ label: String, _ from: Int, _ to: [Int], end: Character?, in row: inout [Character]) {
        let places = to + [from]
        let left = center(places.min() ?? from)
        let right = center(places.max() ?? from)
        for column in left...right where row[column] == " " { row[column] = "─" }
        for place in to {
            let column = center(place) + (place > from ? -1 : 1)
            row[column] = end ?? (place > from ? ">" : "<")
        }
        // Write the label next to the sender, where no lifeline crosses it.
        let next = to.max { abs($0 - from) < abs($1 - from) } ?? from
        let middle = (center(from) + center(from + (next > from ? 1 : -1))) / 2
        write(" \(label) ", around: middle, in: &row)
    }

    /// Writes text around a column, but moves it if it would leave the row.
    private func write(_ text: String, around column: Int, in row: inout [Character]) {
        put(text, at: min(max(Self.margin, column - text.count / 2), Narration.width - text.count), in: &row)
    }

    private func put(_ text: String, at column: Int, in row: inout [Character]) {
        for (offset, character) in text.enumerated() where row.indices.contains(column + offset) {
            row[column + offset] = character
        }
    }

    private static func blank(_ width: Int) -> [Character] { Array(repeating: " ", count: width) }

    private static func text(_ row: [Character]) -> String {
        String(row[..<((row.lastIndex { $0 != " " } ?? -1) + 1)])
    }
}
