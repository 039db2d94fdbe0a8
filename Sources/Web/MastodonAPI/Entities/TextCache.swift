import HTTPServer
import Synchronization

/// Caches texts, each with the source from which it was made. A text is used again only for an equal source. So nothing has to be removed after a
/// change, and no reader gets a text that was made for another one.
///
/// The class is in the same module as its sources. The compiler could not specialize it for them across modules, and half of its time went into
/// looking up their types.
final class TextCache<Source: Equatable & Sendable>: Sendable {
    /// It is a class because sources are large. Lookups and growing tables would copy them.
    private final class Entry: Sendable {
        let source: Source
        let text: [UInt8]

        init(source: Source, text: [UInt8]) {
            self.source = source
            self.text = text
        }
    }

    /// If the texts need too much memory, the half that nobody used for the longest time is dropped.
    private struct Entries {
        var recent: [Int: Entry] = [:]
        var former: [Int: Entry] = [:]
        var bytes = 0

        /// - Returns: the dropped entries. There may be thousands, so the caller must free them after it has released the lock.
        mutating func keep(_ entry: Entry, at slot: Int, limit: Int) -> [Int: Entry] {
            recent[slot] = entry
            // The source takes about as much memory as the text.
            bytes += 2 * entry.text.count + 500
            guard bytes > limit / 2 else { return [:] }
            defer {
                former = recent
                recent = [:]
                bytes = 0
            }
            return former
        }
    }

    private let entries = Mutex(Entries())
    private let limit: Int

    /// - Parameter limit: the approximate memory limit.
    init(bytes limit: Int = GatewayLimits.cachedTextBytes) { self.limit = limit }

    /// - Parameters:
    ///   - id: the id of the subject, such as a post. The cache holds one text for each subject, origin and variant.
    ///   - variant: a part of the source that often differs between readers.
    ///   - source: everything on which `make` depends.
    func text(
        about id: UInt64, at origin: String, in variant: some Hashable = 0, of source: Source, _ make: () -> [UInt8]
    ) -> [UInt8] {
        var hasher = Hasher()
        hasher.combine(id)
        hasher.combine(origin)
        hasher.combine(variant)
        let slot = hasher.finalize()
        let known = entries.withLock { entries -> (text: [UInt8], gone: [Int: Entry])? in
            if let entry = entries.recent[slot], entry.source == source { return (entry.text, [:]) }
            guard let entry = entries.former[slot], entry.source == source else { return nil }
            return (entry.text, entries.keep(entry, at: slot, limit: limit))
        }
        if let known { return known.text }
        let text = make()
        _ = entries.withLock { $0.keep(Entry(source: source, text: text), at: slot, limit: limit) }
        return text
    }
}
