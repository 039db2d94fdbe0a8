import HTMLTemplates
import MicroblogHTTP
import Localization

/// A line chart with one value for each of the last seconds, and a summary for the table beside it.
struct TrendChart: Encodable, Sendable {
    let title: String
    let unit: String
    let svg: HTML
    let rows: [BarChart.Row]

    private static let width = 300.0
    private static let height = 70.0

    /// Returns nil if fewer than two seconds have a value.
    /// - Parameter values: the oldest first, and nil for seconds without a measurement.
    init?(_ title: String, unit: String, _ values: [Double?], _ say: Language, format: (Double) -> String) {
        let known = values.compactMap { $0 }.filter(\.isFinite)
        guard known.count > 1, let maximum = known.max() else { return nil }
        self.title = title
        self.unit = unit
        rows = [
            .init(name: say("Now"), value: (values.last ?? nil).map(format) ?? Figures.unknown),
            .init(name: say("On average"), value: format(known.reduce(0, +) / Double(known.count))),
            .init(name: say("At most"), value: format(maximum)),
        ]
        let step = Self.width / Double(max(1, values.count - 1))
        // A missing value ends a line. A single value between two gaps appears as a dot, because lines have round ends.
        var lines: [[String]] = [[]]
        for (index, value) in values.enumerated() {
            guard let value, value.isFinite else {
                if !lines[lines.count - 1].isEmpty { lines.append([]) }
                continue
            }
            let y = Self.height - 4 - (maximum > 0 ? max(0, value / maximum) : 0) * (Self.height - 10)
            lines[lines.count - 1].append("\(Self.short(Double(index) * step)) \(Self.short(y))")
        }
        let path = lines.filter { !$0.isEmpty }.map { "M" + $0.joined(separator: "L") + ($0.count == 1 ? "h0" : "") }
        let figures = rows.map { "\($0.name) \($0.value) \(unit)" }.joined(separator: ", ")
        let label = say("\(title), the last \(values.count) seconds: \(figures)")
        svg = """
            <svg viewBox="-3 0 \(Int(Self.width) + 6) \(Int(Self.height))" role="img" aria-label="\(label)">\
            <path class="track" d="M0 \(Int(Self.height) - 3)H\(Int(Self.width))"/><path class="trend" d="\(path.joined())"/></svg>
            """
    }

    private static func short(_ value: Double) -> Double { (value * 10).rounded() / 10 }
}
