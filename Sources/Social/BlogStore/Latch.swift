import Synchronization

/// A flag that stays set once it is set.
package final class Latch: Sendable {
    private let isSet = Mutex(false)

    package init() {}

    package var value: Bool { isSet.withLock { $0 } }
    package func set() { isSet.withLock { $0 = true } }
}
