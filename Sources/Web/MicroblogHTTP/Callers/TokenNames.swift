import Synchronization
import TupleSpace

/// Remembers under which name each token's requests are counted, so that a request to `/v1` waits neither for the index nor for a read.
final class TokenNames: Sendable {
    /// About 2 MB.
    private static let limit = 10_000
    /// Short, so that a revoked key cannot use up its owner's requests.
    private static let lifetime = Duration.seconds(5)

    private let names = Mutex<[TokenDigest: (name: String, end: ContinuousClock.Instant)]>([:])

    subscript(digest: TokenDigest) -> String? {
        names.withLock { $0[digest] }.flatMap { $0.end > .now ? $0.name : nil }
    }

    func set(_ name: String, for digest: TokenDigest) {
        names.withLock { names in
            if names.count >= Self.limit { names.removeAll() }
            names[digest] = (name, .now + Self.lifetime)
        }
    }
}
