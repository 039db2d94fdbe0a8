import StarlingCollections

/// The part of the replicated log that is in memory, with its configurations.
///
/// The entries up to and including `base` are dropped, because a snapshot covers them. The term of `base` is still known. Payload arrays are shared
/// with the caller, and never copied.
struct Log: Sendable {
    /// The index before the first entry.
    private(set) var base: LogIndex
    private(set) var baseTerm: Term
    private var entries: Deque<Entry> = []
    /// Ascending by index, and never empty. The first is the one in force at `base`.
    private(set) var configurations: [PlacedConfiguration]

    /// Creates an empty log that begins after `base`.
    init(base: LogIndex, term: Term, configuration: Configuration, configurationIndex: LogIndex) {
        self.base = base
        baseTerm = term
        configurations = [PlacedConfiguration(index: configurationIndex, configuration: configuration)]
    }

    var first: LogIndex { base.next }
    var last: LogIndex { base + entries.count }
    var lastTerm: Term { entries.last?.term ?? baseTerm }

    /// The configuration in force. It applies from the moment it is appended, committed or not (dissertation 4.1).
    var latestConfiguration: PlacedConfiguration {
        configurations[configurations.count - 1]  // never empty
    }

    /// The term of an entry; nil if the entry is compacted away or does not exist yet.
    func term(at index: LogIndex) -> Term? {
        if index == base { return baseTerm }
        guard index > base, index <= last else { return nil }
        return entries[position(of: index)].term
    }

    func entry(at index: LogIndex) -> Entry? {
        guard index > base, index <= last else { return nil }
        return entries[position(of: index)]
    }

    /// The entries from `from` on whose payloads do not exceed `maximumBytes` together, but at least one if there is any. Skipping an entry for its
    /// size would leave a gap (scenario 25).
    func batch(from: LogIndex, through: LogIndex, maximumBytes: Int, skipsOversized: Bool = false) -> [Entry] {
        guard from > base, from <= through, from <= last else { return [] }
        let range = position(of: from)...position(of: min(through, last))
        var bytes = 0
        var end = range.lowerBound
        while end <= range.upperBound {
            bytes += entries[end].payload.count
            if bytes > maximumBytes, end > range.lowerBound { break }
            end += 1
        }
        if skipsOversized {
            return range.lazy.map { entries[$0] }.filter { $0.payload.count <= maximumBytes }
        }
        return Array(entries[range.lowerBound..<end])
    }

    /// The first index of a window that ends with `last` and has at most this many entries and bytes of payload.
    func firstIndex(endingWith last: LogIndex, entries: Int, bytes: Int) -> LogIndex {
        var first = last.next
        var (entriesLeft, bytesLeft) = (entries, bytes)
        while entriesLeft > 0, let entry = entry(at: first.previous), entry.payload.count <= bytesLeft {
            entriesLeft -= 1
            bytesLeft -= entry.payload.count
            first = entry.index
        }
        return first
    }

    /// - Precondition: `entry.index == last.next`, and the payload of a configuration entry can be decoded (checked when it arrived).
    mutating func append(_ entry: Entry) {
        entries.append(entry)
        guard entry.kind == .configuration else { return }
        guard let configuration = try? Configuration(decoding: entry.payload) else { return }
        configurations.append(PlacedConfiguration(index: entry.index, configuration: configuration))
    }

    /// Appends an entry from before a snapshot. The snapshot itself contains the configuration in force.
    mutating func appendWithoutConfiguration(_ entry: Entry) {
        entries.append(entry)
    }

    /// A log with the same configuration, but without entries.
    func rebased(to index: LogIndex, term: Term) -> Log {
        var result = self
        result.entries.removeAll()
        result.base = index
        result.baseTerm = term
        return result
    }

    /// Implements a mutation: takes the configuration at `base` for the newest.
    mutating func preferBaseConfiguration() {
        configurations.removeLast(configurations.count - 1)
    }

    /// Drops the entries from `from` on, with their configurations. So an uncommitted configuration that a new leader does not have is no longer in
    /// force (dissertation 4.1).
    mutating func truncate(from: LogIndex) {
        guard from > base, from <= last else { return }
        entries.removeLast(last - from + 1)
        while configurations.count > 1, latestConfiguration.index >= from { configurations.removeLast() }
    }

    /// Drops entries up to and including `index`, but keeps the configuration in force there (scenario 23).
    /// - Parameter losesConfiguration: a mutation that keeps an older configuration, not the one in force.
    mutating func compact(through index: LogIndex, losesConfiguration: Bool = false) {
        guard index > base, let term = term(at: index) else { return }
        entries.removeFirst(index - base)
        base = index
        baseTerm = term
        let kept = configurations.lastIndex { $0.index <= index } ?? 0
        if losesConfiguration {
            configurations.removeSubrange(min(1, kept)..<(kept == 0 ? 0 : kept + 1))
        } else {
            configurations.removeFirst(kept)
        }
    }

    /// Makes the log begin after a snapshot.
    /// - Parameter keepsTail: whether to keep the entries after the snapshot. Correct only if the log has the snapshot's last entry.
    mutating func restart(at snapshot: SnapshotMetadata, keepsTail: Bool) {
        let tail = keepsTail ? batch(from: snapshot.index.next, through: last, maximumBytes: .max) : []
        self = Log(
            base: snapshot.index, term: snapshot.term, configuration: snapshot.configuration,
            configurationIndex: snapshot.configurationIndex)
        for entry in tail { append(entry) }
    }

    /// The last index up to `index` whose term is at most `term`; `base.previous` if the log has none. Terms never descend along the log (Raft paper,
    /// figure 3: log matching), so a binary search finds it.
    func lastIndex(notAfter index: LogIndex, termAtMost term: Term) -> LogIndex {
        guard index >= base, baseTerm <= term else { return min(index, base.previous) }
        var low = 0  // an offset from `base`, whose term is always at most `term`
        var high = min(index, last) - base
        while low < high {
            let middle = low + (high - low + 1) / 2
            if entries[middle - 1].term <= term { low = middle } else { high = middle - 1 }
        }
        return base + low
    }

    /// The configuration that is in force at `index`, which is at least `base`.
    func configuration(at index: LogIndex) -> PlacedConfiguration {
        configurations.last { $0.index <= index } ?? configurations[0]  // never empty
    }

    private func position(of index: LogIndex) -> Int { index - base - 1 }
}
