/// Says which of two machines has the newer rules for a zone. A stored time names the edition that it follows, and no older one may change it.
package struct ZoneEdition: Hashable, Comparable, Sendable {
    /// The version of the tz database, such as `2026f`. For tables without a version, the year in which the zone's file was modified.
    let version: String
    /// When the zone's file was modified, in ms since 1970. This orders files that somebody has compiled or patched.
    let modified: Int
    /// A hash of the file.
    let digest: UInt64

    /// The stored form.
    package var text: String { "\(version) \(modified) \(String(digest, radix: 16))" }

    package static func < (a: Self, b: Self) -> Bool {
        (a.version, a.modified, a.digest) < (b.version, b.modified, b.digest)
    }

    /// Whether a machine with this edition may change a time that follows the other one.
    package func mayCorrect(_ other: ZoneEdition?) -> Bool { other.map { $0 <= self || $0.digest == digest } ?? true }

    /// The edition to store with a changed time. It never descends, so no two servers undo each other's changes.
    package func orNewer(_ other: ZoneEdition?) -> ZoneEdition { max(self, other ?? self) }
}

extension ZoneEdition {
    package init?(text: String) {
        guard text.utf8.count <= 80, case let parts = text.split(separator: " "), parts.count == 3,
            let modified = Int(parts[1]), let digest = UInt64(parts[2], radix: 16)
        else { return nil }
        self.init(version: String(parts[0]), modified: modified, digest: digest)
    }
}
