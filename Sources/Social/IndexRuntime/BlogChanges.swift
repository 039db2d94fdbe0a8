import BlogModel
import StarlingCollections
import Synchronization
import TupleSpace

/// Passes changes to all listeners at this server.
package final class BlogChanges: Sendable {
    package typealias Interest = @Sendable (BlogChange) -> Bool

    private struct Listener {
        var source: BoundedStream<[BlogChange]>.Source
        var wants: Interest
    }

    private let listeners = Mutex<[UInt64: Listener]>([:])
    private let lastNumber = Mutex<UInt64>(0)

    package init() {}

    /// The number of unread batches after which a listener is cut off.
    private static let unheard = 1_024

    /// The same for the size of these batches. All listeners share their memory.
    static let unheardBytes = 16 << 20

    /// - Parameter tupleBytes: the size of the tuples that the changes may contain.
    package func publish(_ changes: [BlogChange], tupleBytes: Int = 0) {
        guard !changes.isEmpty else { return }
        var bytes = tupleBytes + changes.count * MemoryLayout<BlogChange>.stride
        for case .removed(_, _, .only(let readers)) in changes {
            bytes += readers.capacity * MemoryLayout<AccountName>.stride
        }
        for listener in listeners.withLock({ Array($0.values) }) where changes.contains(where: listener.wants) {
            listener.source.send(changes, bytes: bytes)
        }
    }

    /// Ends all streams, because there are changes that they will not get.
    package func interrupt() {
        for listener in listeners.withLock({ Array($0.values) }) { listener.source.finish() }
    }

    /// Streams all changes until the task is cancelled, or until it has missed some.
    /// - Parameter wants: a batch without any such change does not wake the listener. It must be quick, and must not read the index.
    package func listen(for wants: @escaping Interest = { _ in true }) -> BoundedStream<[BlogChange]> {
        let number = lastNumber.withLock { last in
            last += 1
            return last
        }
        let stream = BoundedStream<[BlogChange]>(count: Self.unheard, bytes: Self.unheardBytes) { [weak self] in
            self?.listeners.withLock { $0[number] = nil }
        }
        listeners.withLock { $0[number] = Listener(source: stream.source, wants: wants) }
        return stream
    }
}

extension Sequence<Event> {
    /// The size of the tuples, and about that of the steps that have written them.
    package var estimatedBytes: Int { reduce(0) { $1.tuple.tuple.fields.reduce($0 + 32) { $0 + $1.encodedByteCount } } }
}
