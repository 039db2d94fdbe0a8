import Glibc

/// The lock of an index. One thread at a time runs under it, but a reader steps aside while it waits for the disk. Other readers then continue.
/// Writers wait until it has finished, so every reader sees the index at one position.
// The mutex guards all variables.
final class IndexLock: @unchecked Sendable {
    private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
    private let condition = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)
    @exclusivity(unchecked) private var isReading = false
    @exclusivity(unchecked) private var readersAside = 0
    @exclusivity(unchecked) private var waitingWriters = 0

    /// The jobs of `writingSoon`.
    @exclusivity(unchecked) private var postponed: [@Sendable () -> Void] = []
    /// When the first of all waiting writers came.
    private var writersWaitSince = ContinuousClock.now

    /// For so long, new readers may overtake a writer. Without a limit, slow readers could take turns for ever.
    private static let patience = Duration.milliseconds(100)

    init() {
        var attributes = pthread_mutexattr_t()
        pthread_mutexattr_init(&attributes)
        // The lock is mostly held for microseconds, so a thread spins for a moment before it sleeps.
        pthread_mutexattr_settype(&attributes, Int32(PTHREAD_MUTEX_ADAPTIVE_NP))
        pthread_mutex_init(mutex, &attributes)
        pthread_mutexattr_destroy(&attributes)
        pthread_cond_init(condition, nil)
    }

    deinit {
        pthread_cond_destroy(condition)
        pthread_mutex_destroy(mutex)
        condition.deallocate()
        mutex.deallocate()
    }

    private var hasWriters: Bool { waitingWriters > 0 || !postponed.isEmpty }

    func reading<Result>(_ body: () -> Result) -> Result {
        pthread_mutex_lock(mutex)
        while hasWriters, readersAside == 0 || .now - writersWaitSince > Self.patience {
            pthread_cond_wait(condition, mutex)
        }
        isReading = true
        defer {
            isReading = false
            if readersAside == 0, !postponed.isEmpty {
                for job in postponed { job() }
                postponed = []
                pthread_cond_broadcast(condition)
            }
            pthread_mutex_unlock(mutex)
        }
        return body()
    }

    func writing<Result>(_ body: () -> Result) -> Result {
        pthread_mutex_lock(mutex)
        defer { pthread_mutex_unlock(mutex) }
        if readersAside > 0 {
            if !hasWriters { writersWaitSince = .now }
            waitingWriters += 1
            while readersAside > 0 { pthread_cond_wait(condition, mutex) }
            waitingWriters -= 1
            pthread_cond_broadcast(condition)
        }
        return body()
    }

    /// Like `writing`, but does not block its thread. If readers wait for the disk, the last of them runs the body.
    func writingSoon<Result: Sendable>(_ body: @escaping @Sendable () -> Result) async -> Result {
        await withCheckedContinuation { continuation in
            pthread_mutex_lock(mutex)
            guard readersAside > 0 else {
                let result = body()
                pthread_mutex_unlock(mutex)
                return continuation.resume(returning: result)
            }
            if !hasWriters { writersWaitSince = .now }
            postponed.append { continuation.resume(returning: body()) }
            pthread_mutex_unlock(mutex)
        }
    }

    /// Runs slow work that does not touch the index. The caller must hold the lock. A writer keeps it, because its change is half done.
    func steppingAside<Result>(_ body: () -> Result) -> Result {
        guard isReading else { return body() }
        isReading = false
        readersAside += 1
        pthread_mutex_unlock(mutex)
        defer {
            pthread_mutex_lock(mutex)
            readersAside -= 1
            isReading = true
            if readersAside == 0, waitingWriters > 0 { pthread_cond_broadcast(condition) }
        }
        return body()
    }
}
