import Foundation

extension TimeZone {
    /// The names of three letters in the tz database. ICU knows more, such as IST, but they are ambiguous, and Python does not know them.
    private static let abbreviations: Set<String> = [
        "CET", "EET", "EST", "GMT", "HST", "MET", "MST", "PRC", "ROC", "ROK", "UCT", "UTC", "WET",
    ]

    /// The spellings of names, by their upper case. Servers look up zones on the replica's thread, so the folder is read only once.
    private static let spellings: [String: String] = {
        // Foundation does not list aliases such as `US/Eastern`. Without the tz database, only their exact spelling works.
        let installed = (try? FileManager.default.subpathsOfDirectory(atPath: "/usr/share/zoneinfo")) ?? []
        return Dictionary((knownTimeZoneIdentifiers + installed).map { ($0.uppercased(), $0) }) { first, _ in first }
    }()

    /// Reads a name of the tz database in any case, or a fixed offset such as `+05:30` or `UTC-3`. The clients of all languages accept the same.
    init?(ofSchedule name: String) {
        let upper = name.uppercased()
        if let offset = upper.wholeMatch(of: /(?:UTC|GMT)?([+-])([0-9]{1,2})(?::?([0-5][0-9]))?/) {
            guard let hours = Int(offset.2), hours <= 14, let minutes = Int(offset.3 ?? "0") else { return nil }
            self.init(secondsFromGMT: (offset.1 == "-" ? -60 : 60) * (hours * 60 + minutes))
            return
        }
        guard !name.isEmpty, upper.count != 3 || Self.abbreviations.contains(upper) else { return nil }
        if let zone = TimeZone(identifier: name) {
            self = zone
            return
        }
        guard let zone = TimeZone(identifier: Self.spellings[upper] ?? upper) else { return nil }
        self = zone
    }
}
