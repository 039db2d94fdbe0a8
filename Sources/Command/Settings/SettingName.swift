/// Finds the setting that somebody probably meant.
enum SettingName {
    /// A question about the most similar name, such as "Did you mean log-level?". Without a similar one, a list of all names.
    static func hint(for name: String, among settings: [Setting]) -> String {
        let wanted = normal(name)
        let nearest = settings.map { (key: $0.key, distance: distance(wanted, normal($0.key))) }
            .min { $0.distance < $1.distance }
        // A short name with two other letters is another word.
        if let nearest, nearest.distance <= max(1, wanted.count / 4) { return "Did you mean \(nearest.key)?" }
        return "The settings are \(settings.map(\.key).joined(separator: ", "))."
    }

    private static func normal(_ name: String) -> [Character] {
        Array(name.lowercased().filter { $0 != "-" && $0 != "_" && $0 != " " })
    }

    /// The number of letters to insert, remove, replace or swap with their neighbour (optimal string alignment).
    static func distance(_ a: [Character], _ b: [Character]) -> Int {
        var rows = [Array(0...b.count)]
        for (i, letter) in a.enumerated() {
            var row = [i + 1]
            for (j, other) in b.enumerated() {
                var best = min(rows[i][j] + (letter == other ? 0 : 1), rows[i][j + 1] + 1, row[j] + 1)
                if i > 0, j > 0, letter == b[j - 1], other == a[i - 1] { best = min(best, rows[i - 1][j - 1] + 1) }
                row.append(best)
            }
            rows.append(row)
        }
        return rows[a.count][b.count]
    }
}
