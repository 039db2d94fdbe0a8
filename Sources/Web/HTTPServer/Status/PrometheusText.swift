/// Prometheus' text format 0.0.4.
///
/// A busy server has thousands of lines. So the common part of several lines is made once, and text that needs no change is not searched by
/// characters.
package enum PrometheusText {
    package static let contentType = "text/plain; version=0.0.4; charset=utf-8"

    package static func render(_ families: [MetricFamily]) -> String {
        var text = ""
        for family in families {
            let name = identifier(family.name)
            text += "# HELP \(name) \(escape(family.help, quotes: false))\n# TYPE \(name) \(family.kind.rawValue)\n"
            for series in family.series {
                let pairs = series.labels.map { "\(identifier($0.name))=\"\(escape($0.value, quotes: true))\"" }
                    .joined(separator: ",")
                switch series.value {
                case .number(let value): add(name, pairs, value, to: &text)
                case .histogram(let histogram): add(name, pairs, histogram, to: &text)
                }
            }
        }
        return text
    }

    private static func add(
        _ name: String, _ pairs: String, _ histogram: MetricFamily.Histogram, to text: inout String
    ) {
        let bucket = "\(name)_bucket{\(pairs)\(pairs.isEmpty ? "" : ",")le=\""
        var total: UInt64 = 0
        for (index, count) in histogram.counts.enumerated() {
            total += count
            text += bucket
            text += index < histogram.bounds.count ? number(histogram.bounds[index]) : "+Inf"
            text += "\"} "
            text += String(total)
            text += "\n"
        }
        add(name + "_sum", pairs, histogram.sum, to: &text)
        add(name + "_count", pairs, Double(total), to: &text)
    }

    private static func add(_ name: String, _ pairs: String, _ value: Double, to text: inout String) {
        text += name
        if !pairs.isEmpty { text += "{\(pairs)}" }
        text += " \(number(value))\n"
    }

    private static func number(_ value: Double) -> String {
        if value.isNaN { return "NaN" }
        if value.isInfinite { return value < 0 ? "-Inf" : "+Inf" }
        if let whole = Int64(exactly: value) { return String(whole) }
        return value.description
    }

    private static func identifier(_ name: String) -> String {
        func isPlain(_ byte: UInt8, isFirst: Bool) -> Bool {
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "_"),
                UInt8(ascii: ":"):
                true
            case UInt8(ascii: "0")...UInt8(ascii: "9"): !isFirst
            default: false
            }
        }
        if name.utf8.enumerated().allSatisfy({ isPlain($1, isFirst: $0 == 0) }) { return name }
        return String(
            String.UnicodeScalarView(
                name.unicodeScalars.enumerated().map { index, scalar in
                    scalar.isASCII && isPlain(UInt8(scalar.value), isFirst: index == 0) ? scalar : "_"
                }))
    }

    private static func escape(_ text: String, quotes: Bool) -> String {
        let special = [UInt8(ascii: "\\"), UInt8(ascii: "\n"), UInt8(ascii: "\"")]
        if !text.utf8.contains(where: special.contains) { return text }
        var escaped = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\\": escaped += "\\\\"
            case "\n": escaped += "\\n"
            case "\"" where quotes: escaped += "\\\""
            default: escaped.unicodeScalars.append(scalar)
            }
        }
        return escaped
    }
}
