import Queues
import Synchronization
import TupleSpace

/// Limits the number of calls in any period of a given length, over all machines:
///
///     let limiter = client.limiter("mail", calls: 10, in: .seconds(60))
///     if try await limiter.wait(timeout: .seconds(5)) { … }
///
/// There is a tuple for each permitted call. A caller takes one and writes it again for later, atomically. A limiter's first call makes its
/// rate that of the name.
public struct RateLimiter: Sendable {
    /// The rate that the name has, once this limiter has set it.
    private final class Current: Sendable {
        let rate = Mutex<LimiterTuples.Rate?>(nil)
    }

    private let tuples: LimiterTuples
    private let calls: Int
    private let time: Duration
    private let current = Current()
    private static let maximumCalls = 900

    init(_ name: String, calls: Int, in time: Duration, of store: any TupleStore) {
        tuples = LimiterTuples(name: name, store: store)
        self.calls = calls
        self.time = time
    }

    /// Waits until a call is permitted.
    /// - Returns: false if no call was permitted in time.
    public func wait(timeout: Timeout = .forever) async throws(Failure) -> Bool {
        guard (1...Self.maximumCalls).contains(calls), time > .zero else {
            throw Failure(
                .malformed,
                "a limiter allows 1 to \(Self.maximumCalls) calls in a positive time, not \(calls) in \(time)")
        }
        return try await Outage.outlasted(by: timeout) { () async throws(Failure) in try await permit(within: timeout) }
    }

    private func permit(within timeout: Timeout) async throws(Failure) -> Bool {
        let began = ContinuousClock.now
        if try await take(timeout: .none, sweeps: true) == true { return true }
        while true {
            let (rate, isSet) = rate
            let settled = try await tuples.settle(rate, replacing: !isSet)
            current.rate.withLock { $0 = settled }
            var left = timeout
            if case .milliseconds(let all) = timeout {
                left = .milliseconds(all - min(all, (.now - began).wholeMilliseconds))
            }
            if let isPermitted = try await take(timeout: left) { return isPermitted }
        }
    }

    private var rate: (LimiterTuples.Rate, isSet: Bool) {
        current.rate.withLock { ($0 ?? .init(calls: calls, seconds: time / .seconds(1)), $0 != nil) }
    }

    /// - Returns: nil if the rate has yet to be set or a debt to be paid, and after a sweep.
    private func take(timeout: Timeout, sweeps: Bool = false) async throws(Failure) -> Bool? {
        let (rate, isSet) = rate
        switch try await tuples.usePermit(rate, isSet: isSet, timeout: timeout, sweeps: sweeps) {
        case .failed: return nil
        case .noMatch: return false
        case .done(let results):
            if case .found(let limit, _) = results[1] { current.rate.withLock { $0 = .init(limit.tuple) } }
            return true
        }
    }
}

extension TupleStore {
    /// A limiter that permits so many calls in any period of the given length. This sends no request.
    public func limiter(_ name: String, calls: Int, in time: Duration) -> RateLimiter {
        RateLimiter(name, calls: calls, in: time, of: self)
    }
}
