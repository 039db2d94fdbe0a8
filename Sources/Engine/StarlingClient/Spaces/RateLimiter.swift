import Queues
import TupleSpace

/// Limits the number of calls in any period of a given length, over all machines:
///
///     let limiter = client.limiter("mail", calls: 10, in: .seconds(60))
///     if try await limiter.wait(timeout: .seconds(5)) { … }
///
/// There is a tuple for each permitted call. A caller takes one and writes it again for later, atomically. A different number of
/// calls or period makes a separate limiter.
public struct RateLimiter: Sendable {
    private let store: any TupleStore
    private let name: String
    private let calls: Int
    private let time: Duration
    private static let space = "limits"
    private static let mostCalls = 900

    init(_ name: String, calls: Int, in time: Duration, of store: any TupleStore) {
        (self.name, self.calls, self.time, self.store) = (name, calls, time, store)
    }

    private func tuple(_ kind: String) -> Tuple {
        Tuple([.string(kind), .string(name), .int(Int64(calls)), .double(time / .seconds(1))])
    }

    /// Waits until a call is permitted.
    /// - Returns: false if no call was permitted in time.
    public func wait(timeout: Timeout = .forever) async throws(Failure) -> Bool {
        guard (1...Self.mostCalls).contains(calls), time > .zero else {
            throw Failure(
                .malformed, "a limiter allows 1 to \(Self.mostCalls) calls in a positive time, not \(calls) in \(time)")
        }
        if try await take(timeout: .none) { return true }
        try await begin()
        return try await take(timeout: timeout)
    }

    private func take(timeout: Timeout) async throws(Failure) -> Bool {
        let permit = tuple("permit")
        let template = Transaction.TemplateExpression(permit.fields.map { .plain(.literal($0)) })
        let again = Transaction.Step.writeHidden(
            space: Self.space, .init(permit), lease: .forever, until: .after(milliseconds: time.wholeMilliseconds))
        let take = Transaction([.init(.take(space: Self.space, template), [again])], timeout: timeout)
        return try await store.run(take).done != nil
    }

    /// Writes the tuples for the permitted calls, unless they exist.
    private func begin() async throws(Failure) {
        let limit = tuple("limit")
        let template = Transaction.TemplateExpression(limit.fields.map { .plain(.literal($0)) })
        let permit = Transaction.Step.write(space: Self.space, .init(tuple("permit")), lease: .forever)
        let write = Transaction.Step.write(space: Self.space, .init(limit), lease: .forever)
        _ = try await store.run(
            Transaction([
                .init(.read(space: Self.space, template)),
                .init(.always, [write] + Array(repeating: permit, count: calls)),
            ]))
    }
}

extension TupleStore {
    /// A limiter that permits so many calls in any period of the given length. This sends no request.
    public func limiter(_ name: String, calls: Int, in time: Duration) -> RateLimiter {
        RateLimiter(name, calls: calls, in: time, of: self)
    }
}
