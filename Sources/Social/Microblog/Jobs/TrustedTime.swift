import InputFiles
import TupleSpace
import WriteAheadLog

/// The time by which this server lets data expire. A site may have only one server, and the clocks of several may be wrong together.
///
/// It follows the cluster's clock, unless that jumps ahead by more than a day. Then it advances twice as fast as the monotonic clock until it has
/// caught up. A file carries it across restarts, so a long outage counts as a jump.
actor TrustedTime {
    nonisolated let clock: ClusterClock
    private let file: String?
    private let log: FailureLog
    /// The highest time that was trusted, and when it was last compared with the clock.
    private var last: (time: UInt64, instant: ContinuousClock.Instant)?
    private var saved: UInt64 = 0
    private var isLagging = false

    private static let believedMilliseconds: UInt64 = 86_400_000
    private static let savingMilliseconds: UInt64 = 600_000

    private struct ClockJump: Error, CustomStringConvertible {
        let hours: UInt64
        let file: String
        var description: String {
            "the time has jumped ahead by \(hours) hours, or this server was off for so long. Check the clock. Until this server has caught up, it "
                + "ends suspensions and deletes remote data late. If the clock is right, you may stop the server, delete \(file), and start it"
        }
    }

    /// - Parameter directory: the data directory; nil to remember nothing.
    init(_ clock: ClusterClock, directory: String?, log: FailureLog) {
        self.clock = clock
        self.log = log
        file = directory.map { "\($0)/trusted-time" }
    }

    /// Milliseconds since 1970; 0 while the time is unknown, so that nothing is old.
    func now(at instant: ContinuousClock.Instant = .now) async -> UInt64 {
        guard let now = clock.certainNow else { return min(clock.now, last?.time ?? 0) }
        if last == nil {
            do {
                let stored = try await blocking { [file] () throws in try file.flatMap(Self.read) }
                last = last ?? (stored ?? now, instant)
            } catch {
                log.record(error, failingTo: "read the trusted time")
            }
        }
        guard let former = last else { return 0 }
        let reached = former.time + 2 * UInt64(max(0, (instant - former.instant) / .milliseconds(1)))
        let hasJumped = now > reached + Self.believedMilliseconds
        if hasJumped, !isLagging {
            log.record(ClockJump(hours: (now - reached) / 3_600_000, file: file ?? ""), failingTo: "trust the clock")
        }
        isLagging = hasJumped
        // If a clock is behind for a while, its correction is no jump.
        let time = hasJumped ? reached : max(former.time, now)
        last = (time, max(instant, former.instant))
        await save(time)
        return min(time, now)
    }

    /// Nil if the file is missing or damaged.
    private static func read(_ file: String) throws -> UInt64? {
        do throws(FileSystemError) {
            let digits = try PosixFileSystem().open(file, .read).readRange(0, count: 16).prefix { $0 != 10 }
            return UInt64(String(decoding: digits, as: UTF8.self))
        } catch {
            guard error.code == .notFound else { throw error }
            return nil
        }
    }

    private func save(_ time: UInt64) async {
        guard let file, time >= saved + Self.savingMilliseconds else { return }
        saved = time
        do {
            try await blocking { () throws in try NewFile.replace(file, Array("\(time)\n".utf8), mode: 0o600) }
        } catch {
            log.record(error, failingTo: "save the trusted time")
        }
    }
}
