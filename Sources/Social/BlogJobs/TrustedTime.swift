import BlogModel
import FileSystems
import InputFiles
import PluralNouns
import StarlingThreads

/// The time by which this server deletes expired data. A site may have only one server, and the clocks of several may be wrong together.
///
/// It follows the cluster's clock, unless that jumps ahead by more than a day. Then it advances twice as fast as the monotonic clock until it has
/// caught up. A file carries it across restarts, so a long outage counts as a jump.
package actor TrustedTime {
    nonisolated let clock: BlogClock
    private let file: String?
    private let log: FailureLog
    /// The highest time that was trusted, and when it was last compared with the clock.
    private var last: (time: WallTime, instant: ContinuousClock.Instant)?
    private var saved: WallTime = .epoch
    private var isLagging = false

    private static let believedJump = TimeSpan.days(1)
    private static let saveInterval = TimeSpan.minutes(10)

    private struct ClockJump: Error, CustomStringConvertible {
        let hours: UInt64
        let file: String
        var description: String {
            "the time has jumped ahead by \(hours, "hour"), or this server was off for so long. Check the clock. Until this server has caught up, it "
                + "deletes expired data late. If the clock is right, you may stop the server, delete \(file), and start it"
        }
    }

    /// - Parameter directory: the data directory; nil to remember nothing.
    package init(_ clock: BlogClock, directory: String?, log: FailureLog) {
        self.clock = clock
        self.log = log
        file = directory.map { "\($0)/trusted-time" }
    }

    /// The trusted time; `epoch` while it is unknown, so that nothing is old.
    func now(at instant: ContinuousClock.Instant = .now) async -> WallTime {
        guard let now = clock.certainNow else { return min(clock.now, last?.time ?? .epoch) }
        if last == nil {
            do {
                let stored = try await blocking { [file] () throws in try file.flatMap(Self.read) }
                last = last ?? (stored ?? now, instant)
            } catch {
                log.record(error, failingTo: "read the trusted time")
            }
        }
        guard let former = last else { return .epoch }
        let reached = former.time + TimeSpan(instant - former.instant) * 2
        let hasJumped = now > reached + Self.believedJump
        if hasJumped, !isLagging {
            log.record(ClockJump(hours: now.since(reached).wholeHours, file: file ?? ""), failingTo: "trust the clock")
        }
        isLagging = hasJumped
        // If a clock is behind for a while, its correction is no jump.
        let time = hasJumped ? reached : max(former.time, now)
        last = (time, max(instant, former.instant))
        await save(time)
        return min(time, now)
    }

    /// Nil if the file is missing or damaged.
    private static func read(_ file: String) throws -> WallTime? {
        do throws(FileSystemError) {
            let digits = try PosixFileSystem().open(file, .read).readRange(0, count: 16).prefix { $0 != 10 }
            return WallTime(digits: String(decoding: digits, as: UTF8.self))
        } catch {
            guard error.code == .notFound else { throw error }
            return nil
        }
    }

    private func save(_ time: WallTime) async {
        guard let file, time >= saved + Self.saveInterval else { return }
        saved = time
        do {
            try await blocking { () throws in try NewFile.replace(file, Array("\(time)\n".utf8), mode: 0o600) }
        } catch {
            log.record(error, failingTo: "save the trusted time")
        }
    }
}
