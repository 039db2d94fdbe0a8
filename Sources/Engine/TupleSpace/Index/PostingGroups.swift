/// Groups ids by their keys, with a counting sort. The ids of a key keep their order.
struct PostingGroups: Sendable {
    struct Entry: BitwiseCopyable, Sendable {
        var key: UInt64
        var id: UInt64
    }

    /// Each key's place in `keys`, plus one.
    private var numbers = KeyTable()
    private var keys: ContiguousArray<UInt64> = []

    /// Inserts entries into an index. Each key gets all its ids at once.
    /// - Parameter entries: their keys are overwritten.
    mutating func move(_ entries: UnsafeMutableBufferPointer<Entry>, to index: inout PostingIndex) {
        guard !entries.isEmpty else { return }
        replaceKeysByGroups(in: entries)
        withUnsafeTemporaryAllocation(of: Int.self, capacity: keys.count + 1) { places in
            withUnsafeTemporaryAllocation(of: UInt64.self, capacity: entries.count) { ids in
                Self.sort(entries, into: ids, places)
                for (group, key) in keys.enumerated() {
                    let start = group == 0 ? 0 : places[group - 1]
                    index.insert(key, contentsOf: UnsafeBufferPointer(rebasing: ids[start..<places[group]]))
                }
            }
        }
        numbers.removeAll()
        keys.removeAll(keepingCapacity: true)
    }

    private mutating func replaceKeysByGroups(in entries: UnsafeMutableBufferPointer<Entry>) {
        for position in entries.indices {
            let key = entries[position].key
            var group = numbers[key]
            if group == 0 {
                keys.append(key)
                group = UInt64(keys.count)
                numbers.set(key, group)
            }
            entries[position].key = group - 1
        }
    }

    /// - Parameter places: has one element for each group, and one more. It receives the end of each group in `ids`.
    private static func sort(
        _ entries: UnsafeMutableBufferPointer<Entry>, into ids: UnsafeMutableBufferPointer<UInt64>,
        _ places: UnsafeMutableBufferPointer<Int>
    ) {
        places.initialize(repeating: 0)
        for entry in entries { places[Int(entry.key) + 1] += 1 }
        for group in 1..<places.count { places[group] += places[group - 1] }
        for entry in entries {
            ids.initializeElement(at: places[Int(entry.key)], to: entry.id)
            places[Int(entry.key)] += 1
        }
    }
}
