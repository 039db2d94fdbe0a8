import Foundation
import ZoneInfo

/// A tz database in a temporary folder, so that no test depends on the version of the machine's.
package final class TestZones: Sendable {
    /// The machine's tables lack it, so the background work of a test's server leaves it alone.
    package static let name: String = "America/Springfield"

    package let folder: String = "\(NSTemporaryDirectory())/zones-\(UUID())"
    package let tables: ZoneTables

    package init(_ rule: String, version: String) throws {
        tables = ZoneTables(folder: folder)
        try FileManager.default.createDirectory(atPath: "\(folder)/America", withIntermediateDirectories: true)
        try update(rule, version: version)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// - Parameter rule: for the one zone, in the format of `TZ`, such as `PST8`.
    package func update(_ rule: String, version: String) throws {
        let counts: [UInt8] = [0, 0, 0, 1, 0, 0, 0, 1]
        let block: [UInt8] = Array([Array("TZif2".utf8), Self.zeros(31), counts, Self.zeros(7)].joined())
        try write(block + block + Array("\n\(rule)\n".utf8), to: Self.name)
        try write(Array("# version \(version)\nL \(Self.name) Canada/Pacific\n".utf8), to: "tzdata.zi")
    }

    package func write(_ bytes: [UInt8], to name: String) throws {
        try Data(bytes).write(to: URL(filePath: "\(folder)/\(name)"), options: .atomic)
    }

    private static func zeros(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }
}
