internal import CCurl
import Synchronization
import StarlingThreads

/// Runs the transfers of one client on one thread, and keeps their connections for later transfers.
///
/// Clients do not share a pool, because a reused connection would skip the second client's checks. The thread starts with the first transfer. It ends, and
/// closes all connections, when it has been idle for `idleSeconds`.
final class TransferPool: Sendable {
    /// The maximum number of connections that stay open. The one that was idle longest is closed first.
    private static let keptConnections = 1_000
    /// The time after which an idle connection is no longer used.
    private static let idleSeconds = 30
    /// libcurl 8.21 can miss a wake-up, so no wait is longer than this.
    private static let waitMilliseconds: Int32 = 1_000

    private struct Job {
        let transfer: Transfer
        let continuation: CheckedContinuation<Transfer.Outcome, Never>
    }

    /// libcurl's pool. It is `Sendable` because other threads only wake it, and only under the lock that its thread takes before closing it.
    private struct Handle: @unchecked Sendable {
        let pointer: OpaquePointer
    }

    private struct State {
        var queued: [Job] = []
        var hasCancellations = false
        var hasThread = false
        var isClosed = false
        var handle: Handle?
    }

    private let state = Mutex(State())

    /// Returns when libcurl no longer uses the transfer. After a cancellation, that takes less than a millisecond.
    func run(_ transfer: Transfer) async -> Transfer.Outcome {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let needsThread = change { state in
                    state.queued.append(Job(transfer: transfer, continuation: continuation))
                    return !exchange(&state.hasThread, with: true)
                }
                guard needsThread else { return }
                do {
                    try spawnThread(named: "outgoing-http") { self.work() }
                } catch {
                    failQueued(with: TransferFailure(.connection, "this process cannot start another thread"))
                }
            }
        } onCancel: {
            transfer.isCancelled.store(true, ordering: .sequentiallyConsistent)
            change { $0.hasCancellations = true }
        }
    }

    /// Lets the thread end as soon as it has no transfers.
    func close() { change { $0.isClosed = true } }

    /// Changes the state, and makes the thread look at it.
    private func change<Value: Sendable>(_ body: (inout State) -> Value) -> Value {
        state.withLock { state in
            defer { if let handle = state.handle { starling_http_wake(handle.pointer) } }
            return body(&state)
        }
    }

    /// Ends the jobs that no thread will run. The next transfer tries again.
    private func failQueued(with failure: TransferFailure) {
        let jobs = state.withLock { state in
            state.hasThread = false
            return exchange(&state.queued, with: [])
        }
        for job in jobs { job.continuation.resume(returning: .failure(failure)) }
    }

    // MARK: - The thread

    private func work() {
        var code: Int32 = 0
        guard let pool = starling_http_open(Self.keptConnections, Self.idleSeconds, &code) else {
            return failQueued(with: TransferFailure(startCode: Int(code)))
        }
        defer { starling_http_close(pool) }
        let handle = Handle(pointer: pool)
        state.withLock { $0.handle = handle }
        var running: [OpaquePointer: Job] = [:]
        var lastUse = ContinuousClock.now
        while true {
            takeOrders(pool, &running)
            let isInUse = !running.isEmpty
            // libcurl may have work without a transfer: newer versions finish a TLS shutdown later. Until then, each wait would return at once.
            advance(pool, &running)
            if isInUse { lastUse = .now }
            if running.isEmpty, retire(isIdle: .now - lastUse >= .seconds(Self.idleSeconds)) { return }
            starling_http_wait(pool, Self.waitMilliseconds)
        }
    }

    /// Starts the queued transfers, and removes the cancelled ones.
    private func takeOrders(_ pool: OpaquePointer, _ running: inout [OpaquePointer: Job]) {
        let (jobs, hasCancellations) = state.withLock {
            (exchange(&$0.queued, with: []), exchange(&$0.hasCancellations, with: false))
        }
        for job in jobs {
            do throws(TransferFailure) {
                if job.transfer.isCancelled.load(ordering: .sequentiallyConsistent) { throw .cancelled }
                running[try job.transfer.add(to: pool)] = job
            } catch {
                job.continuation.resume(returning: .failure(error))
            }
        }
        guard hasCancellations else { return }
        for (handle, job) in running where job.transfer.isCancelled.load(ordering: .sequentiallyConsistent) {
            starling_http_remove(handle)
            running[handle] = nil
            job.continuation.resume(returning: .failure(.cancelled))
        }
    }

    private func advance(_ pool: OpaquePointer, _ running: inout [OpaquePointer: Job]) {
        let isSound = starling_http_advance(pool)
        var result = starling_http_result()
        while let handle = starling_http_next_finished(pool, &result) {
            starling_http_remove(handle)
            guard let job = running.removeValue(forKey: handle) else { continue }
            job.continuation.resume(returning: job.transfer.outcome(of: result))
        }
        guard !isSound else { return }
        for (handle, job) in exchange(&running, with: [:]) {
            starling_http_remove(handle)
            job.continuation.resume(returning: .failure(TransferFailure(.response, "libcurl failed on this machine")))
        }
    }

    /// Returns whether the thread must end. Then the next transfer starts a new thread.
    private func retire(isIdle: Bool) -> Bool {
        state.withLock { state in
            guard state.queued.isEmpty, isIdle || state.isClosed else { return false }
            state.handle = nil
            state.hasThread = false
            return true
        }
    }
}
