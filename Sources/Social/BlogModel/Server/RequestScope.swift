import Semaphores
import Synchronization
import TupleSpace

/// Remembers what one request has done, because the index may advance or fall behind while the request runs.
package final class RequestScope: Sendable {
    package struct Facts {
        /// The session by which the index has identified the caller.
        package var session: TokenDigest?
        /// After a write, a refusal would wrongly tell the caller that nothing was done.
        package var hasWritten = false
        /// The user or address as which the request takes turns.
        package var caller = ""
        /// The estimated size of the posts that it has read.
        package var readBytes = 0
        /// Its turn to make a large response. See `ReadingTurns`.
        package var turn: FairSemaphore.Permit?
    }

    @TaskLocal private static var scope: RequestScope?

    /// Nil after the request, because tasks that it has started inherit the scope.
    private let facts = Mutex<Facts?>(Facts())

    /// Nil in background work.
    package static var current: Facts? { scope?.facts.withLock { $0 } }

    package static func run<Result>(_ request: () async throws -> Result) async rethrows -> Result {
        let new = RequestScope()
        defer { new.facts.withLock { $0.take() }?.turn?.release() }
        return try await $scope.withValue(new) { try await request() }
    }

    package static func note(caller: String) { scope?.facts.withLock { $0?.caller = caller } }

    package static func noteRead(bytes: Int) { scope?.facts.withLock { $0?.readBytes += bytes } }

    /// Waits for a turn, and keeps it until the request ends. Does nothing in background work, or if the request has a turn.
    package static func awaitTurn(at semaphore: FairSemaphore) async throws {
        guard let request = current, request.turn == nil else { return }
        let turn = try await semaphore.permit(for: request.caller)
        let isKept = scope?.facts.withLock { facts in
            guard facts != nil, facts?.turn == nil else { return false }
            facts?.turn = turn
            return true
        }
        if isKept != true { turn.release() }
    }

    package static func noteWrite() { scope?.facts.withLock { $0?.hasWritten = true } }

    package static func note(session: TokenDigest) {
        scope?.facts.withLock { if $0?.session == nil { $0?.session = session } }
    }
}
