import HTTPServer
import HTTPTypes

/// Decides whose password is checked next. A check takes some seconds of one thread, so people wait in a line for each address, and the addresses
/// take turns. So a few people who try all the time do not hold up others for long.
actor PasswordTurns {
    private struct Waiting {
        var number: UInt64
        var turn: CheckedContinuation<Void, any Error>
    }

    private let atOnce: Int
    private let share: Int
    private let limit: Int
    private(set) var running = 0
    private var last: UInt64 = 0
    private var lines: [String: [Waiting]] = [:]
    /// The addresses that have a line, each once. The next one is at the front.
    private var order: [String] = []

    /// - Parameter atOnce: two, so that the next check is ready when one ends.
    init(
        atOnce: Int = 2, share: Int = GatewayLimits.waitingSignIns, limit: Int = GatewayLimits.waitingSignInsInAll
    ) {
        (self.atOnce, self.share, self.limit) = (atOnce, share, limit)
    }

    var waiting: Int { lines.values.reduce(0) { $0 + $1.count } }

    /// - Throws: 429 if too many people wait already, `CancellationError` if the task is cancelled before its turn; otherwise the closure's error.
    func take<T: Sendable>(_ who: String, _ body: @Sendable () async throws -> T) async throws -> T {
        if running < atOnce { running += 1 } else { try await wait(who) }
        defer { next() }
        return try await body()
    }

    private func wait(_ who: String) async throws {
        guard lines[who, default: []].count < share, waiting < limit else {
            throw APIError(
                .tooManyRequests, "too-many",
                "Many people sign in at this moment: \(share) from one address may wait. Try again in a minute.",
                headers: [.retryAfter: "60"])
        }
        last += 1
        let number = last
        try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { (turn: CheckedContinuation<Void, any Error>) in
                guard !Task.isCancelled else { return turn.resume(throwing: CancellationError()) }
                if lines[who, default: []].isEmpty { order.append(who) }
                lines[who, default: []].append(Waiting(number: number, turn: turn))
            }
        } onCancel: {
            Task { await self.giveUp(who, number) }
        }
    }

    private func giveUp(_ who: String, _ number: UInt64) {
        guard let place = lines[who]?.firstIndex(where: { $0.number == number }),
            let waiting = lines[who]?.remove(at: place)
        else { return }
        if lines[who]?.isEmpty == true {
            lines[who] = nil
            order.removeAll { $0 == who }
        }
        waiting.turn.resume(throwing: CancellationError())
    }

    /// Hands the place of a finished check to the next one in line.
    private func next() {
        guard let who = order.first, let waiting = lines[who]?.removeFirst() else {
            running -= 1
            return
        }
        order.removeFirst()
        if lines[who]?.isEmpty == true { lines[who] = nil } else { order.append(who) }
        waiting.turn.resume()
    }
}
