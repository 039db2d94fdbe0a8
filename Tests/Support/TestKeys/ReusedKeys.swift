import Federation
import Synchronization
import Testing

/// Signing keys that all tests share, because each takes some tenths of a second to make.
package enum ReusedKeys {
    private static let state = Mutex((keys: [SigningKey?](), used: [Test.ID?: Int]()))

    /// Returns a replacement for `SigningKey.make`. It never gives the current test the same key twice, so that tests notice a new key.
    package static func maker() -> @Sendable () -> SigningKey? {
        let test = Test.current?.id
        return {
            let next = state.withLock { state in
                defer { state.used[test, default: 0] += 1 }
                return state.used[test, default: 0]
            }
            return key(next)
        }
    }

    /// The same for a test with many sites, which may all have the same keys.
    /// - Parameter first: the number of keys to skip.
    package static func maker(from first: Int) -> @Sendable () -> SigningKey? {
        let next = Atomic(first)
        return { key(next.add(1, ordering: .relaxed).oldValue) }
    }

    private static func key(_ number: Int) -> SigningKey? {
        state.withLock { state in
            while state.keys.count <= number { state.keys.append(SigningKey.make()) }
            return state.keys[number]
        }
    }
}
