import BlogModel
import Foundation
import Glibc

/// A backup in the folder or bucket of a server.
package struct SavedBackup: Equatable, Sendable {
    /// Why a server made a backup. The raw value ends its name.
    package enum Kind: String, Sendable {
        case nightly = ".snapshot"
        /// An admin pressed the button.
        case byHand = "-by-hand.snapshot"
        /// The copy of the log needed it. It gets no trial.
        case extra = "-extra.snapshot"
    }

    package enum Trial: Sendable {
        case passed
        /// It has failed, is not over, or was never begun.
        case notPassed
        /// Releases before 0.7.0 recorded no result, and backups that people save have none.
        case unknown
    }

    package var name: String
    /// The time in its name. A wrong clock may have dated it.
    package var time: WallTime
    /// The size without the pictures.
    package var byteCount: Int
    package var trial: Trial

    package init(name: String, time: WallTime, byteCount: Int, trial: Trial = .unknown) {
        (self.name, self.time, self.byteCount, self.trial) = (name, time, byteCount, trial)
    }

    private static let (prefix, format) = ("starling-", "%Y-%m-%d-%H%M%S")

    /// Nil for a file that people named themselves.
    package var kind: Kind? { Self.time(ofName: name) == nil ? nil : Self.kind(ending: name) }

    private static func kind(ending name: String) -> Kind? {
        [Kind.byHand, .extra, .nightly].first { name.hasSuffix($0.rawValue) }
    }

    /// The name of a backup that a server makes at this time, in UTC.
    package static func name(at time: WallTime, _ kind: Kind = .nightly) -> String {
        var (seconds, parts) = (time_t(time.seconds), tm())
        gmtime_r(&seconds, &parts)
        var text = [CChar](repeating: 0, count: 32)
        let count = strftime(&text, text.count, format, &parts)
        let digits = String(decoding: text.prefix(count).map { UInt8(bitPattern: $0) }, as: UTF8.self)
        return prefix + digits + kind.rawValue
    }

    /// The time in such a name; nil for a file that people named themselves. Servers delete only their own backups.
    package static func time(ofName name: String) -> WallTime? {
        guard name.hasPrefix(prefix), let kind = kind(ending: name) else { return nil }
        let text = name.dropFirst(prefix.count).dropLast(kind.rawValue.count)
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
