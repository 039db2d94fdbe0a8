import FileSystems
import Raft

/// Compares one folder at a time with the references, so that no list of all blobs is needed.
///
/// Folders in which blobs may be missing come first, because the server is not ready before. A slow round through all folders follows, at each
/// start and once a day. It finds blobs without references, and what the tallies cannot know: unfinished files, and changes by other programs.
struct BlobSurvey: Sendable {
    /// A step ends once it has handled this many files. Requests get their turn in between.
    private static let filesPerStep = 500
    private static let urgentFilesPerMillisecond = 400
    private static let slowFilesPerMillisecond = 1
    private static let retryMilliseconds: UInt64 = 1_000
    private static let betweenRoundsMilliseconds: UInt64 = 86_400_000

    private(set) var nextTime = MonotonicTime.zero
    /// The next folder of the slow round, and the number of folders that are left in it.
    private var next: UInt8 = 0
    private var left = 256
    /// Whether an operator has heard of a failure in this round.
    private var hasFailed = false

    /// Begins a whole round now.
    mutating func restart() { (nextTime, left) = (.zero, 256) }

    /// Does nothing before `nextTime`.
    mutating func step(
        _ directory: inout BlobDirectory<some FileSystem>, _ exchange: inout BlobExchange, onNotice: (String) -> Void
    ) {
        let now = exchange.now
        guard now >= nextTime else { return }
        // If the step ends early, the process has too many open files, or enough blobs to fetch for now.
        nextTime = now.advanced(byMilliseconds: Self.retryMilliseconds)
        var files = 0
        while files < Self.filesPerStep {
            if let folder = exchange.doubtful.keys.min() {
                guard exchange.hasRoomForMissing, let stored = list(folder, &directory, exchange, onNotice) else {
                    return
                }
                files += exchange.compare(folder, stored: stored)
            } else if directory.tallies.isMeasuring {
                files += directory.measure(upTo: Self.filesPerStep)
            } else if left > 0 {
                guard let stored = list(next, &directory, exchange, onNotice) else { return }
                files += exchange.compare(next, stored: stored)
                directory.tallies.beginMeasuring(stored, in: next)
                (next, left) = (next &+ 1, left - 1)
            } else {
                return endRound(&exchange)
            }
        }
        let pace = exchange.doubtful.isEmpty ? Self.slowFilesPerMillisecond : Self.urgentFilesPerMillisecond
        nextTime = now.advanced(byMilliseconds: UInt64(files / pace))
    }

    private mutating func endRound(_ exchange: inout BlobExchange) {
        let pause = exchange.hasMoreLoose ? exchange.settings.keptMilliseconds : Self.betweenRoundsMilliseconds
        (nextTime, left, hasFailed) = (exchange.now.advanced(byMilliseconds: pause), 256, false)
        exchange.hasMoreLoose = false
    }

    /// A folder that cannot be read counts as empty.
    /// - Returns: nil if another attempt may succeed.
    private mutating func list(
        _ folder: UInt8, _ directory: inout BlobDirectory<some FileSystem>, _ exchange: BlobExchange,
        _ onNotice: (String) -> Void
    ) -> [BlobID]? {
        do throws(FileSystemError) {
            return try directory.list(folder) { exchange.fetches[$0] != nil }
        } catch {
            if error.isTooManyOpen { return nil }
            if !hasFailed {
                onNotice("the picture files cannot be listed, so the needed ones are fetched again: \(error)")
            }
            hasFailed = true
            return []
        }
    }
}
