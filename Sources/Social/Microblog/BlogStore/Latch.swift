import Synchronization

/// A flag that stays set once it is set.
final class Latch: Sendable {
    private let isSet = Mutex(false)
    var value: Bool { isSet.withLock { $0 } }
    func set() { isSet.withLock { $0 = true } }
}
