import ByteCoding
import Glibc
import Synchronization
import WebBasics

/// The machine's tz database. An update of its files takes effect at the next lookup. See docs/decisions/time-zones.md.
///
/// Any thread may use it. A lookup of a known zone costs three calls of `stat`.
package final class ZoneTables: Sendable {
    package enum Problem: Error, Equatable, CustomStringConvertible {
        case unknown(name: String)
        case noTables(folder: String)
        case damaged(file: String)

        package var description: String {
            switch self {
            case .unknown(let name): "the time zone '\(name.prefix(100))' is not known: write one such as Europe/Berlin"
            case .noTables(let folder): "this machine has no time zones in \(folder): install the package tzdata"
            case .damaged(let file): "\(file) is no valid file of a time zone: install the package tzdata again"
            }
        }
    }

    private struct Cache {
        let stamps: [[Int]]
        let catalogue: ZoneCatalogue
        /// By the names' lower case. The folder limits their number.
        var zones: [String: (rules: ZoneRules, file: String, stamp: [Int])] = [:]
    }

    package static let system = ZoneTables(
        folder: getenv("TZDIR").flatMap { $0.pointee == 0 ? nil : String(cString: $0) } ?? "/usr/share/zoneinfo")

    private static let nameBytes: Int = 64

    /// The zones that need no file, by their lower case. The database has dropped those of System V, which release 0.4.0 accepted.
    private static let builtIn: [String: ZoneRules] = {
        let fixed: [String] = ["AST4", "EST5", "CST6", "MST7", "PST8", "YST9", "HST10"]
        let changing: [String] = ["AST4ADT", "EST5EDT", "CST6CDT", "MST7MDT", "PST8PDT", "YST9YDT"]
        let retired: [ZoneRules] = (fixed + changing).map { name in
            let rule = YearlyRule(fixed.contains(name) ? name : name + ",M4.5.0,M10.5.0")
            return ZoneRules(name: "SystemV/\(name)", edition: nil, table: OffsetTable(first: 0, rule: rule))
        }
        let utc: [ZoneRules] = ["UTC", "GMT", "Etc/UTC"].map { .fixed($0, offset: 0) }
        return Dictionary(uniqueKeysWithValues: (utc + retired).map { ($0.name.lowercased(), $0) })
    }()

    private let folder: ZoneFolder
    private let cache = Mutex<Cache?>(nil)

    package init(folder: String) { self.folder = ZoneFolder(path: folder) }

    /// The zones to choose from, sorted, without UTC.
    package var names: [String] { withCache { $0.catalogue.places } }

    /// - Parameter name: a name of the tz database, in any case.
    package func zone(_ name: String) throws(Problem) -> ZoneRules {
        guard name.utf8.count <= Self.nameBytes else { throw .unknown(name: name) }
        let key = name.lowercased()
        if let rules = Self.builtIn[key] { return rules }
        return try withCache { cache throws(Problem) in
            if let known = cache.zones[key], known.stamp == folder.stamp(of: known.file) { return known.rules }
            let found = try read(name, cache.catalogue)
            cache.zones[key] = found
            return found.rules
        }
    }

    private func withCache<Result: Sendable, Failure>(_ body: (inout Cache) throws(Failure) -> Result) throws(Failure)
        -> Result
    {
        let stamps = [ZoneCatalogue.source, ZoneCatalogue.countries].map(folder.stamp)
        return try cache.withLock { stored throws(Failure) in
            if stored?.stamps != stamps { stored = nil }
            var cache = stored.take() ?? Cache(stamps: stamps, catalogue: ZoneCatalogue(folder))
            defer { if cache.catalogue.isComplete { stored = cache } }
            return try body(&cache)
        }
    }

    private func read(_ name: String, _ catalogue: ZoneCatalogue) throws(Problem)
        -> (rules: ZoneRules, file: String, stamp: [Int])
    {
        let link = catalogue.links[name.lowercased()]
        guard let path = folder.spelling(of: name) ?? link.flatMap({ folder.spelling(of: $0.target) }),
            case let stamp = folder.stamp(of: path), let file = folder.file(path)
        else {
            let hasTables = ["Europe", "America", "Asia"].contains { !folder.stamp(of: $0).isEmpty }
            throw hasTables ? .unknown(name: name) : .noTables(folder: folder.path)
        }
        guard let table = OffsetTable(file: file.bytes) else {
            // The top folder also has text files, such as `leapseconds`.
            throw path.contains("/") ? .damaged(file: "\(folder.path)/\(path)") : .unknown(name: name)
        }
        var hash = StableHash()
        file.bytes.withUnsafeBytes { hash.mix($0) }
        // A version that could not be read must not count as this year's.
        let year = catalogue.isComplete ? CivilDate(daysSince1970: max(0, file.modified) / 86_400_000).year : 0
        let edition = ZoneEdition(version: catalogue.version ?? "\(year)", modified: file.modified, digest: hash.value)
        return (ZoneRules(name: link?.name ?? path, edition: edition, table: table), path, stamp)
    }
}
