extension Duration {
    var nanoseconds: Double {
        let (seconds, attoseconds) = components
        return Double(seconds) * 1e9 + Double(attoseconds) / 1e9
    }
}

struct Samples {
    private var values: [Double] = []

    mutating func add(_ duration: Duration) { values.append(duration.nanoseconds) }

    /// There must be a sample.
    var median: Double { values.sorted()[values.count / 2] }
}

struct Report {
    private var lines: [(String, Double)] = []

    mutating func add(_ name: String, _ value: Double) { lines.append((name, value)) }

    func print() {
        Swift.print("{")
        for (i, line) in lines.enumerated() {
            Swift.print(
                "  \(line.0.debugDescription): \((line.1 * 1_000).rounded() / 1_000)\(i == lines.count - 1 ? "" : ",")")
        }
        Swift.print("}")
    }
}
