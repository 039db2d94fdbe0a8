import Foundation
import NIOCore
import Synchronization

/// Makes the responses with many tuples one after another. Together they would keep all processors busy, and each write
/// would wait several times.
final class LargeReads: Sendable {
    private struct State {
        var running: Set<UInt64> = []
        var waiting = CircularBuffer<(turn: UInt64, continuation: CheckedContinuation<Void, Never>)>()
        var lastTurn: UInt64 = 0
    }

    /// Responses with at most this many tuples need no turn.
    static let smallCount = 100
    /// A read that takes longer waits for the cluster, and keeps nobody waiting.
    private static let longestTurn = Duration.milliseconds(100)

    private let places: Int
    private let state = Mutex(State())

    /// - Parameter places: half of the processors by default, so that the others are free for writes.
    init(places: Int = max(1, ProcessInfo.processInfo.activeProcessorCount / 2)) { self.places = places }

    func run<Answer>(_ read: () async throws -> Answer) async throws -> Answer {
        let turn = await begin()
        let timer = Task {
            try await Task.sleep(for: Self.longestTurn)
            end(turn)
        }
        defer {
            timer.cancel()
            end(turn)
        }
        return try await read()
    }

    private func begin() async -> UInt64 {
        let turn = state.withLock { state in
            state.lastTurn += 1
            return state.lastTurn
        }
        await withCheckedContinuation { continuation in
            let isFree = state.withLock { state in
                guard state.running.count < places else {
                    state.waiting.append((turn, continuation))
                    return false
                }
                state.running.insert(turn)
                return true
            }
            if isFree { continuation.resume() }
        }
        return turn
    }

    /// Does nothing if the turn has ended already.
    private func end(_ turn: UInt64) {
        let next = state.withLock { state -> CheckedContinuation<Void, Never>? in
            guard state.running.remove(turn) != nil, let next = state.waiting.popFirst() else { return nil }
            state.running.insert(next.turn)
            return next.continuation
        }
        next?.resume()
    }
}
