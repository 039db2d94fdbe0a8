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
            state.withLock { state in
                let next = state.used[test, default: 0]
                state.used[test] = next + 1
                if next == state.keys.count { state.keys.append(SigningKey.make()) }
                return state.keys[next]
            }
        }
    }
}
