import StarlingCollections
import Synchronization
import TupleSpace

/// Stands for an origin in the keys of caches, so that a response hashes its text once and not for each entity.
struct HashedOrigin: Hashable, Sendable {
    /// The seed is random, so nobody can choose two origins with the same hash.
    let hash: UInt64

    init(_ origin: String) { hash = UInt64(truncatingIfNeeded: origin.hashValue) }
}

/// Caches texts, each with the source from which it was made. A text is used again only for an equal source. So nothing has to be removed after a
/// change, and no reader gets a text that was made for another one.
///
/// The class is in the same module as its sources. The compiler could not specialize it for them across modules, and half of its time went into
/// looking up their types.
final class TextCache<Source: Equatable & Sendable>: Sendable {
    private struct Key: Hashable {
        var id: TupleID
        var origin: HashedOrigin
        var variant: UInt32

        func hash(into hasher: inout Hasher) { hasher.combine(id.rawValue ^ origin.hash ^ UInt64(variant) << 32) }
    }

    /// It is a class because sources are large. Lookups and growing tables would copy them.
    private final class Entry: Sendable {
        let source: Source
        let text: [UInt8]

        init(source: Source, text: [UInt8]) {
            self.source = source
            self.text = text
        }
    }

    private let entries: Mutex<ByteCache<Key, Entry>>

    /// - Parameter limit: the approximate memory limit.
    init(bytes limit: Int) { entries = Mutex(ByteCache(limit: limit)) }

    /// - Parameters:
    ///   - id: the id of the subject, such as a post. The cache holds one text for each subject, origin and variant.
    ///   - variant: a part of the source that often differs between readers.
    ///   - source: everything on which `make` depends.
    func text(
        about id: TupleID, at origin: HashedOrigin, in variant: UInt32 = 0, of source: Source, _ make: () -> [UInt8]
    ) -> [UInt8] {
        let slot = Key(id: id, origin: origin, variant: variant)
        if let known = entries.withLock({ $0.value(for: slot) }), known.source == source { return known.text }
        let text = make()
        // The source takes about as much memory as the text.
        _ = entries.withLock { $0.set(Entry(source: source, text: text), for: slot, bytes: 2 * text.count + 500) }
        return text
    }
}
