import Synchronization
import TupleSpace

/// Remembers what one request has done, because the index may advance or fall behind while the request runs.
package final class RequestScope: Sendable {
    struct Facts {
        /// The session by which the index has identified the caller.
        var session: TokenDigest?
        /// After a write, a refusal would wrongly tell the caller that nothing was done.
        var hasWritten = false
    }

    @TaskLocal private static var scope: RequestScope?

    /// Nil after the request, because tasks that it has started inherit the scope.
    private let facts = Mutex<Facts?>(Facts())

    /// Nil in background work.
    static var current: Facts? { scope?.facts.withLock { $0 } }

    package static func run<Result>(_ request: () async throws -> Result) async rethrows -> Result {
        let new = RequestScope()
        defer { new.facts.withLock { $0 = nil } }
        return try await $scope.withValue(new) { try await request() }
    }

    static func noteWrite() { scope?.facts.withLock { $0?.hasWritten = true } }

    static func note(session: TokenDigest) {
        scope?.facts.withLock { if $0?.session == nil { $0?.session = session } }
    }
}
