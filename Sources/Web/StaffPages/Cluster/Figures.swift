/// Formats numbers for people.
enum Figures {
    static let unknown = "–"

    static func count(_ value: UInt64?) -> String {
        guard let value else { return unknown }
        var text = ""
        for (index, digit) in String(value).reversed().enumerated() {
            if index > 0, index % 3 == 0 { text.append(",") }
            text.append(digit)
        }
        return String(text.reversed())
    }

    /// Shows two decimals below 10, one below 100, and otherwise none.
    static func milliseconds(_ value: Double) -> String {
        guard value.isFinite, value >= 0, value < 1e12 else { return unknown }
        let decimals = value < 9.995 ? 2 : value < 99.95 ? 1 : 0
        let scale: UInt64 = decimals == 2 ? 100 : decimals == 1 ? 10 : 1
        let scaled = UInt64((value * Double(scale)).rounded())
        guard decimals > 0 else { return count(scaled) }
        let fraction = String(scaled % scale)
        return "\(scaled / scale).\(String(repeating: "0", count: decimals - fraction.count))\(fraction)"
    }
}
