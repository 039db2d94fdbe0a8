import Synchronization
import TupleSpace

/// A lock with one holder at a time, on any machine. Programs in other languages can use the same lock.
///
///     try await client.lock("db", holder: "host-1").use { token in … }
///
/// The holder writes `("lock", name, holder)` into the space `locks`, and renews the lease of this tuple until it releases the lock. So the lock is
/// free soon after its holder's death. Waiting programs do not get the lock in any particular order.
public struct LeasedLock: Sendable {
    private let space: Space
    public let name: String
    /// A name of the holder that others can see.
    public let holder: String
    public let lease: Duration
    private let ends = Ends()

    init(_ name: String, of store: any TupleStore, holder: String, lease: Duration) {
        space = store.space("locks")
        self.name = name
        self.holder = holder
        self.lease = lease
    }

    /// Holds the lock while the closure runs. If the lock is lost, or may be, the closure's task is cancelled, and this function
    /// throws ``LockLost`` when the closure returns. A release that meets an outage throws nothing: the lock is then free when its lease ends.
    ///
    /// A former holder may continue late, without knowing that it has lost the lock. So pass the token to the resource that the lock protects, and
    /// let the resource refuse a token that is lower than an earlier one.
    /// - Returns: the result of the closure, or nil if the lock was not free before the timeout.
    @discardableResult
    public func use<Result: Sendable>(
        timeout: Timeout = .forever, _ work: @escaping @Sendable (_ token: TupleID) async throws -> Result
    ) async throws -> Result? {
        guard let token = try await acquire(timeout: timeout) else { return nil }
        let working = Task { try await work(token) }
        let keeping = Task { if await keep(token) { working.cancel() } }
        let result = await withTaskCancellationHandler {
            await working.result
        } onCancel: {
            working.cancel()
        }
        keeping.cancel()
        let isLost = await !release(token)
        do {
            let value = try result.get()
            if !isLost { return value }
        } catch is CancellationError where isLost {
            // The loss has cancelled the closure, and says more.
        }
        throw LockLost(name: name)
    }

    /// Whether the lock is certainly still held with a token that ``use(timeout:_:)`` of this lock has given to its closure. Check it before each
    /// step that needs the lock. After the machine has slept, this is false at once, while the closure's task is cancelled a moment later.
    public func isHeld(with token: TupleID) -> Bool { ends[token] != nil }

    // MARK: Without a closure

    /// Acquires the lock without running a closure.
    /// - Returns: the fencing token, or nil if the lock was not free in time.
    package func acquire(timeout: Timeout) async throws -> TupleID? {
        var deadline: ContinuousClock.Instant?
        if case .milliseconds(let time) = timeout { deadline = .now + .milliseconds(Int64(clamping: time)) }
        while true {
            try Task.checkCancellation()
            do {
                let (token, events) = try await Outage.outlasted(by: timeout) { () async throws(Failure) in
                    try await attempt()
                }
                if let token { return token }
                if let deadline, deadline <= .now { return nil }
                try await Self.untilFree(events, deadline)
            } catch let failure as Failure where failure.code == .positionGone || failure == .expiredUnanswered {
                // A restore or a long outage ends positions and sessions. The pause spares a server that ends the next one, too.
                try await Task.sleep(for: Self.pauseAfterFailure)
            }
        }
    }

    private static let pauseAfterFailure = Duration.milliseconds(200)

    /// Takes the lock if it is free.
    private func attempt() async throws(Failure) -> (token: TupleID?, laterEvents: EventStream) {
        let template = TypedTemplate("lock", name, .any(String.self)).template
        // Subscribe before the attempt, so that no release can be missed.
        let events = try await space.store.events(matching: template, in: space.name, after: nil)
        let end = ContinuousClock.now + lease
        let written = try await space.write(
            "lock", name, holder, lease: Timeout(lease), ifAbsent: "lock", name, .any(String.self))
        guard let token = written?.id else { return (nil, events) }
        guard .now < end else {
            // The answer came so late that another program may have the lock.
            _ = try? await space.remove(token)
            return (nil, events)
        }
        ends.begin(token, until: end)
        return (token, events)
    }

    private static func untilFree(_ events: EventStream, _ deadline: ContinuousClock.Instant?) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                for try await batch in events {
                    if batch.events.contains(where: { $0.kind == .take || $0.kind == .expire }) { return }
                }
            }
            if let deadline { group.addTask { try await Task.sleep(until: deadline) } }
            defer { group.cancelAll() }
            _ = try await group.next()
        }
    }

    /// Renews the lease again and again.
    /// - Returns: true as soon as the lock is lost, or may be; false if the task was cancelled before.
    package func keep(_ token: TupleID) async -> Bool {
        // Each renewal moves the end of the lease. So look again when the former end has come.
        let waiting = Task { while let end = ends[token] { try await Task.sleep(until: end) } }
        // Renewals need a task of their own, because one may get no answer for longer than the lease.
        let renewing = Task {
            while let end = ends[token] {
                // Renew when a third of the lease is over. After a late answer, that is at once.
                try await Task.sleep(until: end - lease * 2 / 3)
                let began = ContinuousClock.now
                guard let isPresent = try? await space.renew(token, lease: Timeout(lease)) else {
                    // A refusal may come at once, and again.
                    try await Task.sleep(for: min(lease / 10, .seconds(1)))
                    continue
                }
                guard isPresent else {
                    ends.remove(token)
                    return waiting.cancel()
                }
                ends.extend(token, until: began + lease)
            }
        }
        await withTaskCancellationHandler {
            _ = await waiting.result
        } onCancel: {
            waiting.cancel()
        }
        renewing.cancel()
        return !isHeld(with: token)
    }

    /// Releases the lock. If the cluster does not answer, the lock is free when its lease ends.
    /// - Parameters:
    ///   - token: the token of the holder.
    ///   - rest: how long nobody else may have the lock yet.
    /// - Returns: whether the lock was certainly held until now.
    @discardableResult
    package func release(_ token: TupleID, keeping rest: Duration = .zero) async -> Bool {
        let end = ends[token]
        ends.remove(token)
        guard let end else { return false }
        // Only the cluster knows whether somebody has removed the tuple since the last renewal.
        let wasThere = try? await rest > .zero ? space.renew(token, lease: Timeout(rest)) : space.remove(token)
        // The lease may have ended while the release was on its way.
        return wasThere != false || end <= .now
    }
}

/// The times until which tokens certainly have the lock. Their clock goes on while the machine sleeps, as the cluster's does.
private final class Ends: Sendable {
    private let instants = Mutex<[TupleID: ContinuousClock.Instant]>([:])

    /// Nil if another program may have the lock. It stays nil then, because the holder may have been told.
    subscript(token: TupleID) -> ContinuousClock.Instant? {
        instants.withLock { instants in instants[token].flatMap { .now < $0 ? $0 : nil } }
    }

    func begin(_ token: TupleID, until end: ContinuousClock.Instant) { instants.withLock { $0[token] = end } }

    /// Has no effect if the answer to the renewal came after the end.
    func extend(_ token: TupleID, until end: ContinuousClock.Instant) {
        instants.withLock { if let old = $0[token], .now < old { $0[token] = end } }
    }

    func remove(_ token: TupleID) { instants.withLock { $0[token] = nil } }
}

/// The error of a closure during which somebody else may have had the lock.
public struct LockLost: Error, CustomStringConvertible {
    /// The name of the lock.
    public let name: String
    public var description: String {
        "another program may have had the lock \(name) before the work was done"
    }
}

extension TupleStore {
    /// A lock. This sends no request.
    /// - Parameters:
    ///   - name: programs with the same name share the lock.
    ///   - holder: a name that others can see.
    ///   - lease: how long the lock stays taken after its holder's death.
    public func lock(_ name: String, holder: String, lease: Duration = .seconds(10)) -> LeasedLock {
        LeasedLock(name, of: self, holder: holder, lease: lease)
    }

    /// A lock that elects a leader: its holder is the leader. The fencing token is the term.
    public func election(_ name: String, candidate: String, lease: Duration = .seconds(10)) -> LeasedLock {
        lock("leader of \(name)", holder: candidate, lease: lease)
    }
}

extension Timeout {
    fileprivate init(_ duration: Duration) { self = .seconds(duration / .seconds(1)) }
}
