import Dispatch
import Glibc
import StarlingThreads
import Synchronization

/// Writes a log's lines on its own thread, so that no other thread waits if nobody reads them.
final class LogWriter: Sendable {
    private struct State {
        var waiting: [String] = []
        /// The size of the lines that are not written yet, including those that the thread has taken.
        var bytes = 0
        var dropped = 0
        /// When the thread last began or finished a line.
        var movedAt = ContinuousClock.now
        var onLoss: @Sendable (Int) -> Void = { _ in }
    }

    /// Writes to standard output.
    static let shared = LogWriter { Terminal.line($0) }

    private let state = Mutex(State())
    private let available = DispatchSemaphore(value: 0)
    private let maximumBytes: Int
    private let write: @Sendable (String) -> Void
    private let hasThread = Atomic(true)

    /// - Parameter maximumBytes: of the lines that wait. Further lines are dropped.
    init(maximumBytes: Int = 1 << 20, write: @escaping @Sendable (String) -> Void) {
        (self.maximumBytes, self.write) = (maximumBytes, write)
        do { try spawnThread(named: "log") { self.run() } } catch { hasThread.store(false, ordering: .relaxed) }
    }

    func add(_ line: String) {
        // A process that cannot start a thread must still be able to say so.
        guard hasThread.load(ordering: .relaxed) else { return write(line) }
        let isFirst = state.withLock { state in
            guard state.bytes < maximumBytes else {
                state.dropped += 1
                return false
            }
            if state.bytes == 0 { state.movedAt = .now }
            state.bytes += line.utf8.count + 1
            state.waiting.append(line)
            return state.waiting.count == 1
        }
        if isFirst { available.signal() }
    }

    /// - Parameter tell: gets the number of dropped lines, once the log is read again.
    func onLoss(_ tell: @escaping @Sendable (Int) -> Void) { state.withLock { $0.onLoss = tell } }

    var droppedLines: Int { state.withLock { $0.dropped } }

    /// Whether a line has waited for its reader for this long.
    func isBlocked(for time: Duration = .seconds(10)) -> Bool {
        state.withLock { $0.bytes > 0 && .now - $0.movedAt >= time }
    }

    /// Waits until all lines are written, but for two seconds at most. Call this before the process ends.
    func flush() {
        for _ in 0..<2_000 where state.withLock({ $0.bytes > 0 }) { usleep(1_000) }
    }

    private func run() {
        var told = 0
        while true {
            available.wait()
            for line in state.withLock({ exchange(&$0.waiting, with: []) }) {
                write(line)
                state.withLock { ($0.bytes, $0.movedAt) = ($0.bytes - line.utf8.count - 1, .now) }
            }
            let (dropped, tell) = state.withLock { ($0.dropped, $0.onLoss) }
            if dropped > told { tell(dropped - told) }
            told = dropped
        }
    }
}
