/// A tz database's version and names. A folder that somebody has made with `zic` has neither.
struct ZoneCatalogue: Sendable {
    static let (source, countries): (String, String) = ("tzdata.zi", "zone.tab")

    private(set) var version: String?
    /// One zone for each region of each country, sorted.
    private(set) var places: [String] = []
    /// Other names of zones, by their lower case. Debian 13 has no files for old ones such as `Asia/Calcutta`, but lists them. The database has
    /// dropped the first two, which release 0.4.0 accepted.
    private(set) var links: [String: (name: String, target: String)] = [
        "canada/east-saskatchewan": ("Canada/East-Saskatchewan", "America/Regina"),
        "us/pacific-new": ("US/Pacific-New", "America/Los_Angeles"),
    ]
    /// Whether all files that exist could be read.
    private(set) var isComplete: Bool = true

    init(_ folder: ZoneFolder) {
        for words in lines(of: Self.source, in: folder, beginningWith: { $0 == "#" || $0 == "L" }) {
            if words[0] == "L" { links[words[2].lowercased()] = (words[2], words[1]) }
            if words[1] == "version", Int(words[2].prefix(4)) != nil { version = String(words[2].prefix(32)) }
        }
        places = lines(of: Self.countries, in: folder, beginningWith: { $0 != "#" }).map { $0[2] }.sorted()
    }

    /// The words of the lines that have at least three.
    private mutating func lines(
        of name: String, in folder: ZoneFolder, beginningWith isWanted: (Unicode.Scalar) -> Bool
    )
        -> [[String]]
    {
        guard let bytes = folder.file(name)?.bytes else {
            if !folder.stamp(of: name).isEmpty { isComplete = false }
            return []
        }
        return bytes.split(separator: UInt8(ascii: "\n")).filter { isWanted(Unicode.Scalar($0[$0.startIndex])) }
            .map { $0.split { $0 <= UInt8(ascii: " ") }.map { String(decoding: $0, as: UTF8.self) } }
            .filter { $0.count >= 3 }
    }
}
