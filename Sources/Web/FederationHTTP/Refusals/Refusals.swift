import Federation
import Microblog
import Synchronization
import TupleSpace

/// Counts the activities that this instance refuses from others, and those that others refuse from it. Admins see these
/// counts.
final class Refusals: Sendable {
    private struct Key: Hashable {
        var host: String
        var reason: RefusalReason
    }

    private struct Count {
        var count: Int
        var latest: WallTime
    }

    /// The time between two writes. An idle cluster writes nothing.
    private let pause: Duration
    /// Names of hosts that are remembered until the next write. Forged requests can name any number of hosts.
    private static let limit = 500

    private let federationAdmin: FederationAdmin
    private let log: FailureLog
    private let clock: BlogClock
    private let counts = Mutex<[Key: Count]>([:])
    private let signals: AsyncStream<Void>
    private let source: AsyncStream<Void>.Continuation

    init(_ microblog: Microblog, pause: Duration) {
        federationAdmin = microblog.federationAdmin
        clock = microblog.clock
        self.pause = pause
        log = microblog.log
        (signals, source) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    /// - Parameter host: the other instance, as the request says; empty if it does not say.
    func note(_ host: String, _ reason: RefusalReason, count: Int = 1, at time: WallTime? = nil) {
        let time = time ?? clock.now
        counts.withLock { counts in
            var key = Key(host: host, reason: reason)
            if counts[key] == nil, counts.count >= Self.limit || !Self.isName(host) { key.host = "" }
            let former = counts[key] ?? Count(count: 0, latest: .epoch)
            counts[key] = Count(count: former.count + count, latest: max(former.latest, time))
        }
        source.yield()
    }

    private static func isName(_ host: String) -> Bool {
        host.utf8.count <= 253 && host.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-:".contains($0)) }
    }

    /// Writes the counts, at most once a minute, until the task is cancelled.
    func run() async {
        for await _ in signals {
            await write()
            guard (try? await Task.sleep(for: pause)) != nil else { return }
        }
    }

    private func write() async {
        let taken = counts.withLock { counts in
            defer { counts = [:] }
            return counts
        }
        let records = taken.map { key, count in
            RefusalRecord(
                host: key.host, reason: key.reason.rawValue, count: count.count, latest: count.latest.milliseconds)
        }
        guard !records.isEmpty else { return }
        if await log.attempt(to: "record refused requests", { try await federationAdmin.add(records) }) != nil {
            return
        }
        // The cluster may have no leader now.
        for (key, count) in taken { note(key.host, key.reason, count: count.count, at: count.latest) }
    }
}
