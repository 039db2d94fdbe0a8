import BlogModel
import Foundation
import Glibc

/// A backup in the folder or bucket of a server.
package struct SavedBackup: Equatable, Sendable {
    package var name: String
    package var time: WallTime
    /// The size without the pictures.
    package var byteCount: Int

    package init(name: String, time: WallTime, byteCount: Int) {
        self.name = name
        self.time = time
        self.byteCount = byteCount
    }

    private static let (prefix, suffix, format) = ("starling-", ".snapshot", "%Y-%m-%d-%H%M%S")
    private static let extraSuffix = "-extra.snapshot"

    /// Whether a server made it because the copy of the log needed one. Such backups never take the place of the others.
    package var isExtra: Bool { name.hasSuffix(Self.extraSuffix) }

    /// The name of a backup that a server makes at this time, in UTC.
    package static func name(at time: WallTime, isExtra: Bool = false) -> String {
        var (seconds, parts) = (time_t(time.seconds), tm())
        gmtime_r(&seconds, &parts)
        var text = [CChar](repeating: 0, count: 32)
        let count = strftime(&text, text.count, format, &parts)
        let digits = String(decoding: text.prefix(count).map { UInt8(bitPattern: $0) }, as: UTF8.self)
        return prefix + digits + (isExtra ? extraSuffix : suffix)
    }

    /// The time in such a name; nil for a file that people named themselves. Servers delete only their own backups.
    package static func time(ofName name: String) -> WallTime? {
        guard name.hasPrefix(prefix), name.hasSuffix(suffix) else { return nil }
        let text = name.dropFirst(prefix.count).dropLast((name.hasSuffix(extraSuffix) ? extraSuffix : suffix).count)
        let numbers = text.split(separator: "-").compactMap { Int32($0) }
        guard numbers.count == 4, text.utf8.count == "2026-12-21-030000".utf8.count else { return nil }
        var parts = tm()
        parts.tm_year = numbers[0] - 1_900
        parts.tm_mon = numbers[1] - 1
        parts.tm_mday = numbers[2]
        parts.tm_hour = numbers[3] / 10_000
        parts.tm_min = numbers[3] / 100 % 100
        parts.tm_sec = numbers[3] % 100
        return WallTime(seconds: UInt64(max(0, timegm(&parts))))
    }
}
