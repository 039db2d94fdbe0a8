import BlogText

/// Finds the setting that somebody probably meant.
enum SettingName {
    /// A question about the most similar name, such as "Did you mean log-level?". Without a similar one, a list of all names.
    static func hint(for name: String, among settings: [Setting]) -> String {
        let wanted = normal(name)
        let nearest = settings.map { (key: $0.key, distance: TypingErrors.count(wanted, normal($0.key))) }
            .min { $0.distance < $1.distance }
        // A short name with two other letters is another word.
        if let nearest, nearest.distance <= max(1, wanted.count / 4) { return "Did you mean \(nearest.key)?" }
        return "The settings are \(settings.map(\.key).joined(separator: ", "))."
    }

    private static func normal(_ name: String) -> [Character] {
        Array(name.lowercased().filter { $0 != "-" && $0 != "_" && $0 != " " })
    }
}
